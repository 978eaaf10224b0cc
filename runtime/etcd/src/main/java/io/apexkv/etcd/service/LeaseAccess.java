package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistorySender;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * etcd's rule for leases: a user may use any lease whose keys it may all write, and list the keys
 * if it may read them all. The nodes know only a lease's owner. So a request that finds no lease of
 * its user is sent again without an owner, once the lease's keys are checked. The check and the
 * request are not atomic: a key that is attached in between is not checked.
 */
record LeaseAccess(EtcdCall<?> call) {

  /** Sends a request that the call's authorizer has allowed. */
  void submit(ClientRequest request, Completion then) {
    HistorySender unchecked = call.keyspaceUnchecked().sender();
    RevisionRequest parsed = CallerAuthorizer.parse(request);
    Set<Long> leases = parsed.owner() == 0 ? Set.of() : leasesOf(parsed.clause());
    if (leases.isEmpty()) {
      unchecked.submit(request, then);
      return;
    }
    ClientRequest shared = request.copyOfHistory();
    shared.historyPayload().putInt(RevisionRequest.OWNER_AT, 0);
    boolean reads = parsed.clause().kind() == RevisionClause.LEASE;
    if (reads && !parsed.clause().has(RevisionClause.DETAILS)) {
      unchecked.submit(shared, then);
      return;
    }
    Consumer<Boolean> retry =
        isAllowed -> {
          EtcdErrors.require(isAllowed, EtcdErrors.PERMISSION_DENIED);
          unchecked.submit(shared, then);
        };
    unchecked.submit(
        request,
        outcome -> {
          if (!call.hasEnded()
              && outcome instanceof Outcome.Value answer
              && answer.bytes()[0] == RevisionAnswer.NO_LEASE) {
            check(leases.iterator(), reads ? Permission.READ : Permission.WRITE, retry);
          } else {
            then.completed(outcome);
          }
        });
  }

  /** Yields whether the caller has a permission on all keys of these leases, unless it is gone. */
  void check(Iterator<Long> leases, Permission permission, Consumer<Boolean> then) {
    if (call.hasEnded()) {
      return;
    }
    if (!leases.hasNext()) {
      then.accept(true);
      return;
    }
    call.keyspaceUnchecked()
        .lease(
            leases.next(),
            true,
            LeaseService.foundOrMissing(
                call,
                lease -> {
                  CallerAuthorizer caller = call.authorizer();
                  if (lease.keys().stream()
                      .allMatch(key -> caller.mayAccess(permission, KeyInterval.of(key)))) {
                    check(leases, permission, then);
                  } else {
                    then.accept(false);
                  }
                },
                _ -> check(leases, permission, then)));
  }

  private static Set<Long> leasesOf(RevisionClause clause) {
    Set<Long> leases = new TreeSet<>();
    switch (clause.kind()) {
      case RevisionClause.LEASE, RevisionClause.RENEW, RevisionClause.REVOKE ->
          leases.add(clause.number());
      case RevisionClause.TRANSACT -> {
        RevisionClause step = new RevisionClause();
        for (int done = 0; step.setIn(clause.body(), done); done += step.bytes()) {
          if (step.kind() == RevisionClause.PUT && step.number() != 0) {
            leases.add(step.number());
          }
        }
      }
      default -> {}
    }
    return leases;
  }
}
