package io.apexkv.sim.plan;

/** What a seed may have or lack. Each is drawn by itself, so seeds have all kinds of subsets. */
public enum Ingredient {
  /** The cluster rises as a new one does. Others are held back, as before an upgrade. */
  LEVEL_2(80),
  /** It rises only under load, when its founders have restarted one after another. */
  UPGRADE(15),
  /** Servers join, leave and die for good. */
  MEMBERSHIP(15),
  /** A majority of the servers dies for good, and the others are refounded. */
  LOST_MAJORITY(10),
  /** Gossip, also if no server comes or goes. */
  GOSSIP(12),
  /** Transactions and times to live. */
  TRANSACTIONS(30),
  /** Some {@linkplain ExtraWork activities}. */
  SOME_ACTIVITIES(75),
  /** All of them. */
  EVERY_ACTIVITY(25),
  /** Quorum keyspaces. */
  KEYSPACES(18),
  /** Memory runs full: writes are refused, and restarted nodes must find room again. */
  FULL_MEMORY(7),
  /** The memory of some servers is smaller for a while, and only theirs runs full. */
  UNEVEN_MEMORY(8),
  /** The log runs full: until the next snapshot writes are refused, and reads go on. */
  SMALL_LOG(10),
  /** Clients choose their keys to fill one page of a table. */
  CHOSEN_KEYS(4),
  /** Entries count before they are on disk. */
  UNSAFE(12),
  /**
   * Clients ask as fast as the seed has drawn it. Without this they keep to a rate, to save time.
   */
  RUSH(5),
  /** Sectors and files go bad. */
  DAMAGE(35),
  /** Disks have a fixed size, and run full. */
  SMALL_DISKS(10),
  /** Keys leave memory for tables. */
  TABLES(75),
  /** Leaders answer reads under a lease. */
  READ_LEASES(30),
  /** Keyspaces with history. */
  HISTORY(20),
  /** Some of the kernel's batch sizes and budgets are tiny. */
  TINY_KNOBS(70);

  private final int percent;

  Ingredient(int percent) {
    this.percent = percent;
  }

  /** How many of a hundred seeds draw it. */
  int percent() {
    return percent;
  }
}
