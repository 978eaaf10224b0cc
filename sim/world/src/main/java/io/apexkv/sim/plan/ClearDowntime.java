package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import java.util.List;

/**
 * Arranges the first downtime of a plan so that its length can be judged. After another disk, or a
 * clock that was set, the kernel promises less. So such faults are left out until it is over.
 * Instead one clock runs ahead while all nodes are down, which must not matter.
 */
final class ClearDowntime {

  /** After it, a client has seen what the downtime did. */
  private static final long RECOVERY_NANOS = 1_500_000_000L;

  private static final int HOUR_MILLIS = 3_600_000;

  private ClearDowntime() {}

  /**
   * Changes a plan's faults and their kinds, if it has a downtime.
   *
   * @param faults in the order of time, which stays so
   */
  static void arrange(Prng prng, Cluster cluster, List<FaultKind> enabled, List<Fault> faults) {
    Fault first =
        faults.stream()
            .filter(fault -> fault.kind() == FaultKind.DOWNTIME)
            .findFirst()
            .orElse(null);
    if (first == null) {
      return;
    }
    long overNanos = first.untilNanos() + RECOVERY_NANOS;
    faults.removeIf(fault -> blurs(fault.kind()) && fault.atNanos() < overNanos);
    if (cluster.nodes() < 3) {
      return;
    }
    int node = 1 << prng.below(cluster.nodes());
    int aheadMillis = HOUR_MILLIS << prng.below(8);
    long at = first.atNanos();
    Fault ahead = new Fault(FaultKind.CLOCK_STEP, at, first.untilNanos(), node, 0, 0, aheadMillis);
    faults.add(faults.indexOf(first) + 1, ahead);
    if (!enabled.contains(FaultKind.CLOCK_STEP)) {
      enabled.add(FaultKind.CLOCK_STEP);
      enabled.sort(null);
    }
  }

  private static boolean blurs(FaultKind kind) {
    return kind == FaultKind.OLD_DISK || kind == FaultKind.STRANGER || kind == FaultKind.CLOCK_STEP;
  }
}
