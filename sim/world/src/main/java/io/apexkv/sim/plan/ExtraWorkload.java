package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.event.Luck;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Optional client workloads of a simulation plan. The first five require transactions. */
public enum ExtraWorkload {
  /** Clients acquire leases and locks. */
  LOCKS,
  /** Clients scan keys under concurrent writes. */
  SCANS,
  /** Clients watch keys. */
  WATCHES,
  /** Clients send long transactions and set WATCH marks, as the Redis port does. */
  HIDDEN_KEYS,
  /** Clients send the clauses that only the Redis port uses. */
  REDIS_CLAUSES,
  /** Half of the plain reads ask to be served by any replica. */
  REPLICA_READS,
  /** Clients query node status, and close sessions. */
  INSPECTIONS,
  /** Some clients have limited permissions, which an admin changes. */
  USERS,
  /** Clients use MVCC keyspaces. A separate {@link SwarmOption} enables this. */
  HISTORY,
  /** Probes check the cost of requests. A separate {@link SwarmOption} enables this. */
  COST,
  /** An operator salvages lost keys. A separate {@link SwarmOption} enables this. */
  SALVAGE,
  /** Transactions span partitions. A separate {@link SwarmOption} enables this. */
  CROSS_PARTITION,
  /** A client runs atomic scans beside a writer. Its feature adds this to some plans. */
  ATOMIC_SCANS,
  /** Clients count all keys beside cross-partition transactions. */
  COUNTS,
  /** The second quorum keyspace is sloppy, and leaves a server free to keep hints. */
  HINTS,
  /** Ordered requests ask for receipts, and count as returned with them. */
  RECEIPTS,
  /** The clients of watches and locks reach one node at a time, as through a forwarded port. */
  ONE_PORT,
  /** Clients slow down once a run is expensive. Every seed has this. */
  COST_BUDGET,
  /**
   * The other workloads also send their uncommon requests. Every seed has this. A scenario without
   * it keeps the requests with which it was found.
   */
  UNCOMMON_REQUESTS,
  /** Leases have keys in several partitions. It comes with {@link #CROSS_PARTITION}. */
  LEASES_ACROSS,
  /**
   * The founders start at the oldest level, and their first map raises it and allows
   * cross-partition transactions. A separate {@link SwarmOption} enables this.
   */
  NEW_CLUSTER,
  /** Clients send pipelines. Its feature adds this to some plans. */
  PIPELINES;

  /** The default for a scenario that names no workloads. */
  public static final List<ExtraWorkload> USUAL = List.of(LOCKS, SCANS, WATCHES, HIDDEN_KEYS);

  /** The workloads that have no {@link SwarmOption} of their own. */
  public static final List<ExtraWorkload> DRAWN = List.copyOf(EnumSet.range(LOCKS, USERS));

  private static final int RECEIPTS_SECTION = 870;

  /** Picks the workloads for a seed. */
  static List<ExtraWorkload> of(SwarmConfig swarm, Prng prng) {
    List<ExtraWorkload> drawn = new ArrayList<>();
    for (ExtraWorkload activity : DRAWN) {
      // Reads at replicas take the place of reads at leaders, in which more can go wrong.
      boolean isOn = prng.chance(1, activity == REPLICA_READS ? 8 : 2);
      if (swarm.has(SwarmOption.EVERY_ACTIVITY)
          || (isOn && swarm.has(SwarmOption.SOME_ACTIVITIES))) {
        drawn.add(activity);
      }
    }
    List<ExtraWorkload> all = new ArrayList<>(swarm.overrides().clients().orElse(drawn));
    all.addAll(List.of(COST_BUDGET, UNCOMMON_REQUESTS));
    if (Planner.section(new Luck(swarm.seed()), RECEIPTS_SECTION).chance(1, 2)) {
      all.add(RECEIPTS);
    }
    if (swarm.has(SwarmOption.NEW_CLUSTER)) {
      all.add(NEW_CLUSTER);
    }
    Profile profile = swarm.overrides().profile();
    if ((profile == Profile.QUORUM || profile == Profile.QUORUM_MOVES) && prng.chance(3, 4)) {
      all.add(HINTS);
    }
    return all;
  }

  boolean needsTransactions() {
    return compareTo(REDIS_CLAUSES) <= 0;
  }
}
