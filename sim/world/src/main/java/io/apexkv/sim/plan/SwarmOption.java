package io.apexkv.sim.plan;

/** An option for swarm testing. Each seed enables each option independently at random. */
public enum SwarmOption {
  /** Some of the kernel's batch sizes and budgets are tiny. */
  TINY_KNOBS(70),
  /** A rolling upgrade to a program of the next level, under load. */
  UPGRADE(15),
  /** Servers join, leave and fail permanently. */
  MEMBERSHIP(15),
  /** A majority of the servers fails permanently, and the rest recover with {@code refound}. */
  LOST_MAJORITY(10),
  /** Gossip, even without membership changes. */
  GOSSIP(12),
  /** Transactions and times to live. */
  TRANSACTIONS(30),
  /** A random subset of the {@linkplain ExtraWorkload extra workloads}. */
  SOME_ACTIVITIES(75),
  /** All extra workloads. */
  EVERY_ACTIVITY(25),
  /** Quorum keyspaces. */
  KEYSPACES(18),
  /** Memory fills up: writes are rejected, and restarted nodes must fit their data again. */
  FULL_MEMORY(7),
  /** The memory of some servers is smaller for a while, and only theirs runs full. */
  UNEVEN_MEMORY(8),
  /** The log fills up: writes are rejected until the next snapshot, while reads continue. */
  SMALL_LOG(10),
  /** Clients choose colliding keys that fill one page of a hash table. */
  CHOSEN_KEYS(4),
  /** Entries are acknowledged before they are durable. */
  UNSAFE(12),
  /** Clients send at the seed's full rate. Otherwise they are rate-limited, to save time. */
  RUSH(5),
  /** Sectors and files are corrupted. */
  DAMAGE(35),
  /** Disks have a fixed size, and run full. */
  SMALL_DISKS(10),
  /** Memtables are flushed to SSTables. */
  TABLES(75),
  /** Leaders answer reads under a lease. */
  READ_LEASES(30),
  /** MVCC keyspaces. */
  HISTORY(20),
  /** Probes check the cost of requests. */
  COST(15),
  /** An operator gives up keys that have no intact copy. */
  SALVAGE(15),
  /** Transactions across partitions, if the plan has several groups. */
  CROSS_PARTITION(30),
  /** The founders start as those of a real new cluster. */
  NEW_CLUSTER(35);

  private final int percent;

  SwarmOption(int percent) {
    this.percent = percent;
  }

  /** The percentage of seeds that enable this option. */
  public int percent() {
    return percent;
  }
}
