package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import java.util.ArrayList;
import java.util.List;

/**
 * Targets a {@linkplain FaultKind#OLD_DISK disk rollback} at writes that only its node and one
 * other have. That takes four faults in a fixed order, which {@link FaultWaves} rarely generates.
 * They replace the other disruptions in their time span.
 */
final class DiskRollbackScenario {

  private static final int NODES = 3;
  private static final int PLAN_SECTION = 79;

  private final long electionNanos;
  private final long startNanos;

  private DiskRollbackScenario(Plan plan, Prng prng) {
    electionNanos = plan.cluster().timing().electionTimeoutNanos();
    startNanos = 4 * electionNanos + prng.below(plan.safetyNanos() / 4);
  }

  /** Adds the scenario to half of the eligible plans. */
  static Plan addTo(Plan plan) {
    Prng prng = Planner.section(plan, PLAN_SECTION);
    boolean fits =
        plan.cluster().nodes() == NODES
            && !plan.changesCluster()
            && !plan.cluster().isUnsafe()
            && plan.enabled().contains(FaultKind.OLD_DISK);
    DiskRollbackScenario scenario = new DiskRollbackScenario(plan, prng);
    int first = (int) prng.below(NODES);
    return fits && prng.chance(1, 2) ? scenario.insertInto(plan, first) : plan;
  }

  private Plan insertInto(Plan plan, int first) {
    int lagging = 1 << first;
    int rolledBack = 1 << ((first + 1) % NODES);
    int witness = 1 << ((first + 2) % NODES);
    List<Fault> scenario =
        List.of(
            fault(FaultKind.CRASH, rolledBack, 0, 1), // the copy is from before its last start
            fault(FaultKind.PARTITION, lagging, 4, 8),
            fault(FaultKind.CRASH, witness, 8, 14),
            fault(FaultKind.OLD_DISK, rolledBack, 8, 14));
    long endNanos = scenario.getLast().untilNanos();
    List<Fault> others = new ArrayList<>(plan.faults());
    others.removeIf(
        fault ->
            FaultWaves.isDisruption(fault)
                && fault.untilNanos() > startNanos
                && fault.atNanos() < endNanos);
    return endNanos < plan.safetyNanos() ? plan.withFaults(others).plus(scenario) : plan;
  }

  /** A fault whose times are given in election timeouts from the scenario's start. */
  private Fault fault(FaultKind kind, int node, int from, int until) {
    long atNanos = startNanos + from * electionNanos;
    return new Fault(kind, atNanos, startNanos + until * electionNanos, node, 0, 0, 0);
  }
}
