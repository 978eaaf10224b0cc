package io.apexkv.sim.feature.revisions;

import io.apexkv.kernel.Knob;
import io.apexkv.sim.feature.RunContext;
import io.apexkv.sim.marks.Needs;
import io.apexkv.sim.plan.FaultKind;
import java.util.List;

/**
 * Sends concurrent random transactions, reads and lease requests to MVCC keyspaces. Without a
 * session, many outcomes are unknown.
 */
final class MvccWorkloadClient extends MvccSimClient {
  private static final int CONCURRENCY = 2;
  private static final int LOSES_ONE_IN = 60;

  private final boolean hasSession;

  MvccWorkloadClient(
      RunContext context, List<MvccChecker> checkers, int number, boolean hasSession) {
    super(context, checkers, number, hasSession);
    this.hasSession = hasSession;
  }

  @Override
  public int sessions() {
    return hasSession ? 1 : 0;
  }

  @Override
  public void start() {
    for (int lane = 0; lane < CONCURRENCY; lane++) {
      inSomeKeyspace(this::act);
    }
    if (context.plan().workload().isDense()) {
      inSomeKeyspace(this::readRecentPast);
    }
  }

  /** Reads cost little, and the leader's caches are most often wrong just behind a change. */
  private void readRecentPast(MvccChecker checker) {
    long revision = Math.max(1, checker.revision() - prng.below(2L << prng.below(6)));
    new CheckedCalls(context, checker, calls(checker), () -> inSomeKeyspace(this::readRecentPast))
        .range(generator.query(revision));
  }

  private void act(MvccChecker checker) {
    CheckedCalls checked =
        new CheckedCalls(context, checker, calls(checker), () -> inSomeKeyspace(this::act));
    if (prng.chance(1, LOSES_ONE_IN)
        && Needs.any(FaultKind.CONNECTION_RESET).test(context.plan())) {
      core.loseNextAnswer();
    }
    switch ((int) prng.below(24)) {
      case 0 -> checked.status();
      case 1 -> checked.range(generator.query(0));
      case 2 -> checked.staleRange(generator.query(0));
      case 3 -> checked.staleChanges(generator.query(0).keys(), generator.revision(checker));
      case 4, 5, 6 -> checked.range(generator.query(generator.revision(checker)));
      case 7, 8, 9, 10 -> useLease(checker, new CheckedLeaseCalls(checked));
      default -> checked.run(generator.transaction(checker));
    }
  }

  /** Leases of equal length expire together after an election, which that limit needs. */
  private long shortLeaseMillis() {
    return context.plan().cluster().lowers(Knob.MVCC_EXPIRED_KEYS) ? 500 : 1 + prng.below(1500);
  }

  private void useLease(MvccChecker checker, CheckedLeaseCalls checked) {
    long id = generator.lease(checker);
    switch (id == 0 ? 0 : (int) prng.below(10)) {
      case 0, 1 ->
          checked.grant(
              prng.chance(1, 2) ? 0 : prng.next(),
              prng.chance(1, 6) ? MvccWorkloadProfile.LONG_LEASE_MILLIS : shortLeaseMillis());
      case 2 -> checked.grant(id, checker.leases().millisOf(id));
      case 3 -> {
        // Race a read of the lease against the deletion of its keys.
        new CheckedLeaseCalls(new CheckedCalls(context, checker, calls(checker), () -> {}))
            .inspect(id);
        checked.revoke(id);
      }
      case 4, 5, 6 -> checked.renew(id);
      default -> checked.inspect(id);
    }
  }
}
