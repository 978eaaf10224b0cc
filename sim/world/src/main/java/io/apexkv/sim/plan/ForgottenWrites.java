package io.apexkv.sim.plan;

import io.apexkv.kernel.base.Prng;
import java.util.ArrayList;
import java.util.List;

/**
 * Aims an {@linkplain FaultKind#OLD_DISK old disk} at writes that only its node and one other have.
 * That takes four faults in one order, which {@link Waves} hardly ever draws. They take the place
 * of the blows of their time.
 */
final class ForgottenWrites {

  private static final int NODES = 3;
  private static final int PLAN_SECTION = 79;

  private final long electionNanos;
  private final long startNanos;

  private ForgottenWrites(Plan plan, Prng prng) {
    electionNanos = plan.cluster().timing().electionTimeoutNanos();
    startNanos = 4 * electionNanos + prng.below(plan.safetyNanos() / 4);
  }

  /** Half of the plans that could have it get it. */
  static Plan addTo(Plan plan) {
    Prng prng = Planner.section(plan, PLAN_SECTION);
    boolean fits =
        plan.cluster().nodes() == NODES
            && !plan.changesCluster()
            && !plan.cluster().isUnsafe()
            && plan.enabled().contains(FaultKind.OLD_DISK);
    ForgottenWrites story = new ForgottenWrites(plan, prng);
    int first = (int) prng.below(NODES);
    return fits && prng.chance(1, 2) ? story.lay(plan, first) : plan;
  }

  private Plan lay(Plan plan, int first) {
    int lagging = 1 << first;
    int forgetful = 1 << ((first + 1) % NODES);
    int witness = 1 << ((first + 2) % NODES);
    List<Fault> story =
        List.of(
            fault(FaultKind.CRASH, forgetful, 0, 1), // the copy is from before its last start
            fault(FaultKind.PARTITION, lagging, 4, 8),
            fault(FaultKind.CRASH, witness, 8, 14),
            fault(FaultKind.OLD_DISK, forgetful, 8, 14));
    long endNanos = story.getLast().untilNanos();
    List<Fault> others = new ArrayList<>(plan.faults());
    others.removeIf(
        fault ->
            Waves.isBlow(fault) && fault.untilNanos() > startNanos && fault.atNanos() < endNanos);
    return endNanos < plan.safetyNanos() ? plan.withFaults(others).plus(story) : plan;
  }

  /** Its times are in election timeouts from the start. */
  private Fault fault(FaultKind kind, int node, int from, int until) {
    long atNanos = startNanos + from * electionNanos;
    return new Fault(kind, atNanos, startNanos + until * electionNanos, node, 0, 0, 0);
  }
}
