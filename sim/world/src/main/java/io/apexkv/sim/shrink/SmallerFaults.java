package io.apexkv.sim.shrink;

import io.apexkv.sim.plan.CorruptionKind;
import io.apexkv.sim.plan.Fault;
import io.apexkv.sim.plan.FaultKind;
import io.apexkv.sim.plan.FaultTrigger;
import io.apexkv.sim.plan.PlannedDamage;

/**
 * Makes each remaining fault smaller: no cue, fewer nodes and clients, no magnitude, a flipped bit
 * for other damage, a shorter time.
 */
final class SmallerFaults implements Pass {

  private static final int HALVINGS = 4;

  /** A shorter fault is no easier to understand, and its times are harder to read. */
  private static final long LEAST_NANOS = 1_000_000L;

  @Override
  public String name() {
    return "smaller faults";
  }

  @Override
  public void shrink(Trials trials) {
    for (int place = 0; place < trials.best().faults().size(); place++) {
      shrink(trials, place);
    }
  }

  private static void shrink(Trials trials, int place) {
    if (fault(trials, place).waits()) {
      tries(trials, place, fault(trials, place).when(FaultTrigger.NONE));
    }
    int nodes = fault(trials, place).nodes();
    int clients = fault(trials, place).clients();
    for (int bit = 1; bit <= nodes || bit <= clients; bit <<= 1) {
      Fault now = fault(trials, place);
      if ((now.nodes() & bit) != 0 && now.nodes() != bit) {
        tries(trials, place, now.on(now.nodes() & ~bit));
      }
      now = fault(trials, place);
      if ((now.clients() & bit) != 0 && now.clients() != bit) {
        tries(trials, place, now.withClients(now.clients() & ~bit));
      }
    }
    int usualGroup = fault(trials, place).strikesLeader() ? 1 : 0;
    boolean needsGroup = fault(trials, place).kind() == FaultKind.CRASH_ELECTING;
    if (fault(trials, place).group() != usualGroup && !needsGroup) {
      tries(trials, place, fault(trials, place).ofGroup(usualGroup));
    }
    if (fault(trials, place).magnitude() != 0) {
      tries(trials, place, fault(trials, place).withMagnitude(0));
    }
    if (fault(trials, place).kind() == FaultKind.DAMAGE) {
      PlannedDamage damage = PlannedDamage.of(fault(trials, place).magnitude());
      if (damage.corruption() != CorruptionKind.FLIPPED) {
        int flipped = damage.with(CorruptionKind.FLIPPED).magnitude();
        tries(trials, place, fault(trials, place).withMagnitude(flipped));
      }
    }
    for (int left = HALVINGS; left > 0; left--) {
      Fault now = fault(trials, place);
      long half = (now.untilNanos() - now.atNanos()) / 2;
      if (half < LEAST_NANOS
          || !tries(trials, place, now.during(now.atNanos(), now.atNanos() + half))) {
        break;
      }
    }
  }

  private static Fault fault(Trials trials, int place) {
    return trials.best().faults().get(place);
  }

  private static boolean tries(Trials trials, int place, Fault smaller) {
    return trials.accepts(trials.best().withFault(place, smaller));
  }
}
