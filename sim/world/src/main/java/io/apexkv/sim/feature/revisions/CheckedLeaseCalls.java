package io.apexkv.sim.feature.revisions;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.LeaseState;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.sim.feature.RunContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Sends one lease request to an MVCC keyspace, and checks and records the response. */
final class CheckedLeaseCalls {
  private final CheckedCalls checked;
  private final RunContext context;
  private final MvccChecker checker;
  private final LeaseChecker leases;
  private final MvccChecker.Baseline baseline;

  CheckedLeaseCalls(CheckedCalls checked) {
    this.checked = checked;
    context = checked.context();
    checker = checked.checker();
    leases = checker.leases();
    baseline = checker.beginRequest();
  }

  void grant(long id, long millis) {
    LeaseChecker.LeaseOperation operation = leases.granting(id);
    checked
        .calls()
        .grant(
            id,
            millis,
            checked.callback(
                lease -> {
                  operation.answered(context.world().nowNanos());
                  MvccCheck.LEASE_ENDS.require(
                      context,
                      id == 0
                          ? lease.id() > 0 && !leases.granted().contains(lease.id())
                          : lease.id() == id,
                      () -> "a grant of the id " + id + " gives the id " + lease.id());
                  leases.granted(
                      lease.id(), millis, checked.observation(baseline, lease.revision()));
                },
                failure -> {
                  end(operation, failure);
                  if (checker.refused(baseline, failure)) {
                    checker.expect(
                        failure,
                        failure.reason() == Reason.LEASE_EXISTS && leases.granted().contains(id));
                    leases.alive(id, checked.observation(baseline, failure.revision()));
                  }
                }));
  }

  void renew(long id) {
    boolean isGuarded = baseline.revision() % 2 == 0;
    HistorySender guarding = (_, then) -> renewGuarded(id, then);
    (isGuarded ? new HistoryCalls(guarding, checker.id()) : checked.calls())
        .renew(
            id,
            checked.callback(
                lease -> {
                  checkTtl(lease);
                  leases.renewed(id, checked.observation(baseline, lease.revision()));
                },
                failure -> missed(id, failure)));
  }

  /** Sends a renewal whose lease guard has every third key, and the keys that begin with it. */
  private void renewGuarded(long id, Completion then) {
    List<String> keys = MvccWorkloadProfile.of(context.plan()).keys();
    List<KeyInterval> ranges = new ArrayList<>();
    int guardBytes = 0;
    for (int i = Math.floorMod(id, 3); i < keys.size(); i += 3) {
      KeyInterval range = KeyInterval.prefix(ModelVersion.bytes(keys.get(i)));
      ranges.add(range);
      guardBytes += RevisionClause.FIXED_BYTES + range.key().length + range.end().length;
    }
    ClientRequest request =
        ClientRequest.history(
            true, true, RevisionRequest.CLAUSE_AT + RevisionClause.FIXED_BYTES + guardBytes);
    ByteBuffer out = request.historyPayload().putInt(checker.id()).putInt(0);
    out.put((byte) RevisionClause.RENEW).put((byte) RevisionClause.GUARDS_LEASES);
    out.putLong(id).putInt(0).putLong(0).putInt(0).putInt(guardBytes);
    for (KeyInterval range : ranges) {
      out.put((byte) RevisionClause.RANGE).put((byte) 0).putLong(0).putInt(0).putLong(0);
      out.putInt(range.key().length).put(range.key());
      out.putInt(range.end().length).put(range.end()).putInt(0);
    }
    out.putInt(0);

    Completion checking =
        outcome -> {
          if (outcome instanceof Outcome.Value answer) {
            checkGuard(id, ranges, ByteBuffer.wrap(answer.bytes()));
          }
          then.completed(outcome);
        };
    checked.calls().sender().submit(request, checking);
  }

  private void checkGuard(long id, List<KeyInterval> ranges, ByteBuffer answer) {
    boolean isRefused = answer.get(0) == RevisionAnswer.LEASE_GUARDED;
    long revision = answer.getLong(RevisionAnswer.REVISION_AT);
    if (isRefused || answer.get(0) == RevisionAnswer.OK) {
      leases.alive(id, checked.observation(baseline, revision));
      checker.defer(
          revision,
          () ->
              MvccCheck.LEASE_ENDS.require(
                  context,
                  isRefused
                      == checker.model().keysOfLease(id, revision).stream()
                          .anyMatch(key -> ranges.stream().anyMatch(key::isIn)),
                  () -> "the guard of lease " + id + " is wrong at revision " + revision));
    }
  }

  void revoke(long id) {
    LeaseChecker.LeaseOperation operation = leases.revoking(id);
    checked
        .calls()
        .revoke(
            id,
            checked.callback(
                revision -> {
                  operation.answered(context.world().nowNanos());
                  leases.gone(id, checked.observation(baseline, revision));
                },
                failure -> {
                  end(operation, failure);
                  missed(id, failure);
                }));
  }

  void inspect(long id) {
    checked
        .calls()
        .lease(
            id,
            true,
            checked.callback(
                lease -> {
                  checkTtl(lease);
                  leases.alive(id, checked.observation(baseline, lease.revision()));
                  if (lease.revision()
                      == baseline.revision()) { // else its pages may show several moments
                    checker.defer(lease.revision(), () -> checkKeys(lease));
                  }
                },
                failure -> missed(id, failure)));
  }

  private void checkKeys(LeaseState lease) {
    List<String> expected =
        checker.model().keysOfLease(lease.id(), lease.revision()).stream()
            .map(ModelVersion::key)
            .toList();
    MvccCheck.LEASE_ENDS.require(
        context,
        lease.keys().stream().map(ModelVersion::text).toList().equals(expected),
        () ->
            "lease "
                + lease.id()
                + " lists other keys than the model at revision "
                + lease.revision());
  }

  private void checkTtl(LeaseState lease) {
    long millis = leases.millisOf(lease.id());
    MvccCheck.LEASE_ENDS.require(
        context,
        lease.timeToLiveMillis() == millis
            && lease.leftMillis() >= 0
            && lease.leftMillis() <= millis,
        () ->
            "a lease of "
                + millis
                + " ms has "
                + lease.leftMillis()
                + " ms left of "
                + lease.timeToLiveMillis());
  }

  private void missed(long id, HistoryFailure failure) {
    if (checker.refused(baseline, failure)) {
      checker.expect(failure, failure.reason() == Reason.NO_LEASE);
      leases.gone(id, checked.observation(baseline, failure.revision()));
    }
  }

  private static void end(LeaseChecker.LeaseOperation operation, HistoryFailure failure) {
    if (failure.reason() != Reason.UNKNOWN) {
      operation.failed();
    }
  }
}
