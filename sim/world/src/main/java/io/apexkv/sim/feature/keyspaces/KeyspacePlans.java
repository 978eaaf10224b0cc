package io.apexkv.sim.feature.keyspaces;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import io.apexkv.sim.plan.Workload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Adapts a simulation plan's workload, limits and faults to quorum keyspaces. */
final class KeyspacePlans {

  /** The map with two keyspaces that move fits into a value of this length. */
  private static final int MIN_VALUE_BYTES = 4096;

  /** The minimum memory can't hold the hash tables and keys of the map and the local group. */
  private static final int EXTRA_CHUNKS = 4;

  /** A small memory replays its log slowly: without snapshots, that took 12 s in seed 6. */
  private static final long MAX_KEPT_LOG_BYTES = 1 << 20;

  /** Multiplies the think time of the other clients. */
  private static final int THINK_TIME_FACTOR = 8;

  /** Roughly the time that moving copies takes. */
  private static final long MIN_PARTITION_NANOS = 1_000_000_000L;

  private KeyspacePlans() {}

  static Plan addTo(Plan usual) {
    int clients = 3 + (int) Planner.section(usual, 31).below(3);
    Workload workload = usual.workload().withKeyspaceClients(clients).slower(THINK_TIME_FACTOR);
    return withStaleCoordinator(usual)
        .with(withCapacity(usual.cluster()), workload)
        .withPhases(usual.safetyNanos(), usual.livenessNanos() / 2);
  }

  /**
   * In half of the plans with membership changes, partitions a founder during a change. When the
   * partition heals, the founder coordinates requests with a stale cluster map.
   */
  private static Plan withStaleCoordinator(Plan plan) {
    Prng prng = Planner.section(plan, 34);
    List<Fault> changes = plan.faults().stream().filter(fault -> fault.kind().isChange()).toList();
    if (changes.isEmpty() || prng.chance(1, 2)) {
      return plan;
    }
    long atNanos = changes.get((int) prng.below(changes.size())).atNanos();
    long untilNanos = atNanos + MIN_PARTITION_NANOS + prng.below(2 * MIN_PARTITION_NANOS);
    int founder = 1 << prng.below(plan.cluster().founders());
    List<Fault> faults = new ArrayList<>(plan.faults());
    faults.add(new Fault(FaultKind.PARTITION, atNanos, untilNanos, founder, 0, 0, 0));
    faults.sort(Comparator.comparingLong(Fault::atNanos));
    return plan.withFaults(faults, FaultKind.PARTITION);
  }

  private static Cluster withCapacity(Cluster usual) {
    int valueBytes = Math.max(MIN_VALUE_BYTES, usual.limits().maxValueBytes());
    long keptLogBytes =
        Math.min(
            usual.limits().keptLogBytes(),
            usual.hasFewChunks() ? MAX_KEPT_LOG_BYTES : Long.MAX_VALUE);
    return new Cluster(
        usual.nodes(),
        usual.groups(),
        usual.timing(),
        usual.limits().but().maxValueBytes(valueBytes).keptLogBytes(keptLogBytes).build(),
        usual.chunkBytes(),
        usual.memoryChunks() + (usual.hasFewChunks() ? EXTRA_CHUNKS : 0),
        usual.durability(),
        usual.spares());
  }
}
