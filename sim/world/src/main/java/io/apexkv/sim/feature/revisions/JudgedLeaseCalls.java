package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.LeaseState;
import io.apexkv.sim.feature.Scene;
import java.util.List;

/** Makes one request about a lease, and notes what its answer shows. */
final class JudgedLeaseCalls {
  private final JudgedCalls judged;
  private final Scene scene;
  private final RevisionLedger ledger;
  private final LeaseLedger leases;
  private final RevisionLedger.Asked asked;

  JudgedLeaseCalls(JudgedCalls judged) {
    this.judged = judged;
    scene = judged.scene();
    ledger = judged.ledger();
    leases = ledger.leases();
    asked = ledger.ask();
  }

  void grant(long id, long millis) {
    LeaseLedger.Order order = leases.granting(id);
    judged
        .calls()
        .grant(
            id,
            millis,
            judged.callback(
                lease -> {
                  order.answered(scene.world().nowNanos());
                  RevisionCheck.LEASE_ENDS.require(
                      scene,
                      id == 0
                          ? lease.id() > 0 && !leases.granted().contains(lease.id())
                          : lease.id() == id,
                      () -> "a grant of the id " + id + " gives the id " + lease.id());
                  leases.granted(lease.id(), millis, judged.fact(asked, lease.revision()));
                },
                failure -> {
                  end(order, failure);
                  if (ledger.refused(asked, failure)) {
                    ledger.expect(
                        failure,
                        failure.reason() == Reason.LEASE_EXISTS && leases.granted().contains(id));
                    leases.alive(id, judged.fact(asked, failure.revision()));
                  }
                }));
  }

  void renew(long id) {
    judged
        .calls()
        .renew(
            id,
            judged.callback(
                lease -> {
                  judgeTime(lease);
                  leases.renewed(id, judged.fact(asked, lease.revision()));
                },
                failure -> missed(id, failure)));
  }

  void revoke(long id) {
    LeaseLedger.Order order = leases.revoking(id);
    judged
        .calls()
        .revoke(
            id,
            judged.callback(
                revision -> {
                  order.answered(scene.world().nowNanos());
                  leases.gone(id, judged.fact(asked, revision));
                },
                failure -> {
                  end(order, failure);
                  missed(id, failure);
                }));
  }

  void look(long id) {
    judged
        .calls()
        .lease(
            id,
            true,
            judged.callback(
                lease -> {
                  judgeTime(lease);
                  leases.alive(id, judged.fact(asked, lease.revision()));
                  if (lease.revision()
                      == asked.revision()) { // else its pages may show several moments
                    ledger.later(lease.revision(), () -> judgeKeys(lease));
                  }
                },
                failure -> missed(id, failure)));
  }

  private void judgeKeys(LeaseState lease) {
    List<String> right =
        ledger.model().keysOfLease(lease.id(), lease.revision()).stream()
            .map(ModelVersion::key)
            .toList();
    RevisionCheck.LEASE_ENDS.require(
        scene,
        lease.keys().stream().map(ModelVersion::text).toList().equals(right),
        () ->
            "lease "
                + lease.id()
                + " lists other keys than the model at revision "
                + lease.revision());
  }

  private void judgeTime(LeaseState lease) {
    long millis = leases.millisOf(lease.id());
    RevisionCheck.LEASE_ENDS.require(
        scene,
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
    if (ledger.refused(asked, failure)) {
      ledger.expect(failure, failure.reason() == Reason.NO_LEASE);
      leases.gone(id, judged.fact(asked, failure.revision()));
    }
  }

  private static void end(LeaseLedger.Order order, HistoryFailure failure) {
    if (failure.reason() != Reason.UNKNOWN) {
      order.failed();
    }
  }
}
