package io.apexkv.sim.feature.diskspace;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.Cluster;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayList;
import java.util.List;

/** Gives the servers of a plan disks of a fixed size, which a few hundred values fill. */
final class SmallDisks {
  private static final int SECTION = 87;

  /** The last eighth of a segment has to last for the elections of a full node. */
  private static final int SEGMENT_KIB = 512;

  private static final int SUPERBLOCKS_KIB = 256;
  private static final int MIN_SNAPSHOT_KIB = 64;

  /** For the data of the usual clients. */
  private static final int MIN_DATA_KIB = 512;

  private static final int VALUE_BYTES = 4096;
  private static final int SPACE_AMPLIFICATION = 3;

  private SmallDisks() {}

  static boolean isSizeLimit(Fault fault) {
    return fault.kind() == FaultKind.DISK_FULL && fault.magnitude() > 0;
  }

  /** In half of the plans all disks are equal. In the others one is smaller than the rest. */
  static Plan draw(Plan plan) {
    Prng prng = Planner.section(plan, SECTION);
    Cluster cluster = plan.cluster();
    int minKib = 2 * SEGMENT_KIB + SUPERBLOCKS_KIB + (cluster.groups() + 3) * MIN_SNAPSHOT_KIB;
    int kib = minKib + MIN_DATA_KIB + (int) prng.below(prng.chance(1, 2) ? 256 : 2048);
    if (cluster.hasFewChunks() && plan.changesCluster()) { // any server may get all long values
      kib += (SPACE_AMPLIFICATION * plan.workload().keys() * plan.workload().valueBytes()) >> 10;
    }
    int small = prng.chance(1, 2) ? cluster.everyNode() : 1 << prng.below(cluster.nodes());
    List<Fault> faults = new ArrayList<>();
    faults.add(new Fault(FaultKind.DISK_FULL, 0, plan.safetyNanos(), small, 0, 0, kib));
    if (small != cluster.everyNode()) {
      int others = cluster.everyNode() & ~small;
      faults.add(new Fault(FaultKind.DISK_FULL, 0, plan.safetyNanos(), others, 0, 0, 2 * kib));
    }
    faults.addAll(plan.faults());
    Limits limits = cluster.limits();
    Limits.Builder larger =
        limits
            .but()
            .walSegmentBytes(SEGMENT_KIB << 10)
            .logBudgetBytes(Math.max(limits.logBudgetBytes(), 4L * (SEGMENT_KIB << 10)))
            .maxValueBytes(Math.max(limits.maxValueBytes(), VALUE_BYTES));
    // The long values of a small memory outgrow the smaller disk, so its node counts as down.
    boolean needsOthers = small != cluster.everyNode() && cluster.hasFewChunks();
    return (needsOthers ? plan.withWholeCore() : plan)
        .with(cluster.with(larger.build()), plan.workload())
        .withFaults(faults, FaultKind.DISK_FULL);
  }
}
