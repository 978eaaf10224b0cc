package io.apexkv.tools.etcdsim;

import io.apexkv.etcd.service.EtcdCaller;
import java.util.ArrayList;
import java.util.List;

/**
 * Clients that wait for a lock that is never released, and keep their leases. A key must stay while
 * a call waits with it, and must go once all its calls have ended.
 */
final class Quitters implements Workload {

  private static final String NAME = Guests.PREFIX + "gate";

  private record Candidate(String key, List<SimulatedCall<?, ?>> calls) {
    boolean waits() {
      return calls.stream().anyMatch(SimulatedCall::isOpen);
    }

    /** Like etcd, a killed endpoint withdraws nothing. */
    boolean mayBeForgotten() {
      return calls.stream().anyMatch(call -> call.endpoint.isKilled);
    }
  }

  private final Simulation sim;
  private final List<Candidate> candidates = new ArrayList<>();
  private boolean isHeld;

  Quitters(Simulation sim) {
    this.sim = sim;
    sim.grant(lease -> Contenders.enter(sim, Simulation.ROOT, NAME, lease, _ -> isHeld = true));
    sim.await("setup", () -> isHeld);
    next();
  }

  private void next() {
    if (!sim.isEnding) {
      sim.grant(this::begin);
      sim.after(sim.random.nextInt(1_500), this::next);
    }
  }

  private void begin(long lease) {
    Candidate candidate = new Candidate(Contenders.keyOf(NAME, lease), new ArrayList<>());
    candidates.add(candidate);
    for (int left = sim.random.nextInt(3); left >= 0; left--) {
      sim.within(500, () -> call(candidate, lease));
    }
  }

  private void call(Candidate candidate, long lease) {
    long startedAt = sim.now();
    EtcdCaller caller =
        List.of(Simulation.ROOT, Simulation.ROOT_NEEDING_LEADER, Guests.GUEST)
            .get(sim.random.nextInt(3));
    SimulatedCall<?, ?> call =
        Contenders.enter(
            sim, caller, NAME, lease, _ -> sim.check(false, "mutual-exclusion", candidate.key));
    boolean seesLease = !(caller.equals(Guests.GUEST) && call.endpoint.isStrict()); // it is root's
    if (seesLease) {
      call.onEnd = end -> Contenders.checkUnharmed(sim, startedAt, end);
    }
    candidate.calls.add(call);
    if (!sim.oneIn(4)) {
      call.withDeadline(sim.upTo(10_000));
    }
  }

  @Override
  public void finish() {
    sim.run(20_000);
    for (Candidate candidate : candidates) {
      boolean exists = sim.audit.get(candidate.key) != null;
      sim.check(exists || !candidate.waits(), "waiter-keeps-its-key", candidate.key);
      sim.check(
          !exists || candidate.waits() || candidate.mayBeForgotten(),
          "failed-call-withdraws",
          candidate.key);
    }
  }
}
