package io.apexkv.sim.feature.downtimes;

import io.apexkv.kernel.base.Prng;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.Plan;
import io.apexkv.sim.plan.Planner;
import java.util.ArrayList;
import java.util.List;

/**
 * Adjusts a plan so that TTLs can be checked across its first full-cluster outage. Disk swaps and
 * clock steps weaken the kernel's guarantee, so they are removed until the outage is over. Instead
 * one clock jumps ahead while all nodes are down, which must have no effect.
 */
final class DowntimePlanner {

  /** Time for a client to observe the effect of the outage. */
  private static final long RECOVERY_NANOS = 1_500_000_000L;

  private static final int HOUR_MILLIS = 3_600_000;

  private DowntimePlanner() {}

  /** Adjusts three in four of the plans that have an outage and no membership change. */
  static Plan arrange(Plan plan) {
    Prng prng = Planner.section(plan, 42);
    List<Fault> faults = new ArrayList<>(plan.faults());
    Fault first =
        faults.stream()
            .filter(fault -> fault.kind() == FaultKind.DOWNTIME)
            .findFirst()
            .orElse(null);
    if (first == null || plan.changesCluster() || !prng.chance(3, 4)) {
      return plan;
    }
    long overNanos = first.untilNanos() + RECOVERY_NANOS;
    faults.removeIf(fault -> weakensGuarantee(fault.kind()) && fault.atNanos() < overNanos);
    if (plan.cluster().nodes() < 3) {
      return plan.withFaults(faults);
    }
    int node = 1 << prng.below(plan.cluster().nodes());
    int aheadMillis = HOUR_MILLIS << prng.below(8);
    long at = first.atNanos();
    Fault ahead = new Fault(FaultKind.CLOCK_STEP, at, first.untilNanos(), node, 0, 0, aheadMillis);
    faults.add(faults.indexOf(first) + 1, ahead);
    return plan.withFaults(faults, FaultKind.CLOCK_STEP);
  }

  private static boolean weakensGuarantee(FaultKind kind) {
    return kind == FaultKind.OLD_DISK || kind == FaultKind.STRANGER || kind == FaultKind.CLOCK_STEP;
  }
}
