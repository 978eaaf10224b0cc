package io.apexkv.sim.feature.revisions;

import io.apexkv.sim.feature.Scene;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import java.util.List;

/** Writes, reads and uses leases, several at once. Without a session, many outcomes are unknown. */
final class Reviser extends RevisionClient {
  private static final int AT_ONCE = 2;
  private static final int LOSES_ONE_IN = 60;

  private final boolean hasSession;

  Reviser(Scene scene, List<RevisionLedger> ledgers, int number, boolean hasSession) {
    super(scene, ledgers, number, hasSession);
    this.hasSession = hasSession;
  }

  @Override
  public int sessions() {
    return hasSession ? 1 : 0;
  }

  @Override
  public void start() {
    for (int lane = 0; lane < AT_ONCE; lane++) {
      inSomeKeyspace(this::act);
    }
  }

  private void act(RevisionLedger ledger) {
    JudgedCalls judged =
        new JudgedCalls(scene, ledger, calls(ledger), () -> inSomeKeyspace(this::act));
    if (prng.chance(1, LOSES_ONE_IN) && Needs.any(FaultKind.CONNECTION_RESET).test(scene.plan())) {
      core.loseNextAnswer();
    }
    switch ((int) prng.below(24)) {
      case 0 -> judged.status();
      case 1, 2 -> judged.range(draws.query(0));
      case 3, 4, 5, 6 -> judged.range(draws.query(draws.revision(ledger)));
      case 7, 8, 9, 10 -> useLease(ledger, new JudgedLeaseCalls(judged));
      default -> judged.run(draws.transaction(ledger));
    }
  }

  private void useLease(RevisionLedger ledger, JudgedLeaseCalls judged) {
    long id = draws.lease(ledger);
    switch (id == 0 ? 0 : (int) prng.below(10)) {
      case 0, 1 ->
          judged.grant(
              prng.chance(1, 2) ? 0 : prng.next(),
              prng.chance(1, 6) ? RevisionHabits.LONG_LEASE_MILLIS : 1 + prng.below(1500));
      case 2 -> judged.grant(id, ledger.leases().millisOf(id));
      case 3 -> {
        // A read that is under way meets the lease while its keys go.
        new JudgedLeaseCalls(new JudgedCalls(scene, ledger, calls(ledger), () -> {})).look(id);
        judged.revoke(id);
      }
      case 4, 5, 6 -> judged.renew(id);
      default -> judged.look(id);
    }
  }
}
