package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.wire.ByteRange;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * etcd's rule for leases: a user may use any lease whose keys it may all write, and list the keys
 * if it may read them all. That holds for its own leases too. The nodes know only a lease's owner,
 * so a request is sent without one. A write carries the keys that the user may not write, and the
 * nodes check them atomically. For a read, the answer's keys are checked.
 */
record LeaseAccess(EtcdCall<?> call) {

  /** Sends a request that the call's authorizer has allowed. */
  void submit(ClientRequest request, Completion then) {
    RevisionRequest parsed = CallerAuthorizer.parse(request);
    if (parsed.owner() == 0 || !usesLease(parsed.clause())) {
      call.access.submitUnchecked(request, then);
      return;
    }
    ClientRequest shared = request.copyOfHistory();
    shared.historyPayload().putInt(RevisionRequest.OWNER_AT, 0);
    if (parsed.clause().kind() == RevisionClause.LEASE) {
      submitChecked(shared, this::mayReadKeys, then);
    } else {
      submitChecked(
          guarded(shared), answer -> !hasStatus(answer, RevisionAnswer.LEASE_GUARDED), then);
    }
  }

  private void submitChecked(ClientRequest request, Predicate<Outcome> isAllowed, Completion then) {
    call.access.submitUnchecked(
        request,
        outcome -> {
          EtcdErrors.require(isAllowed.test(outcome), EtcdErrors.PERMISSION_DENIED);
          then.completed(outcome);
        });
  }

  private static boolean hasStatus(Outcome outcome, int status) {
    return outcome instanceof Outcome.Value answer && answer.bytes()[0] == status;
  }

  private boolean mayReadKeys(Outcome outcome) {
    byte[] page = outcome instanceof Outcome.Value answer ? answer.bytes() : new byte[0];
    ByteRange rows = new ByteRange().set(ByteBuffer.wrap(page), 0, page.length);
    CallerAuthorizer caller = call.authorizer();
    RevisionRow row = new RevisionRow();
    for (int done = RevisionAnswer.ROWS_AT; row.setIn(rows, done); done += row.bytes()) {
      if (row.kind() == RevisionRow.MEMBER
          && !caller.mayAccess(Permission.READ, KeyInterval.of(row.key().toArray()))) {
        return false;
      }
    }
    return true;
  }

  /** Copies a write, with the caller's unwritable keys as {@link RevisionClause#GUARDS_LEASES}. */
  private ClientRequest guarded(ClientRequest write) {
    List<KeyInterval> ranges = call.authorizer().unwritableKeys();
    int guardBytes =
        ranges.stream()
            .mapToInt(keys -> RevisionClause.FIXED_BYTES + keys.key().length + keys.end().length)
            .sum();
    int bytes = write.historyPayload().capacity() + guardBytes;
    EtcdErrors.require(bytes <= ClientRequest.MOST_HISTORY_BYTES, EtcdErrors.TOO_LARGE);

    RevisionRequest parsed = CallerAuthorizer.parse(write);
    RevisionClause clause = parsed.clause();
    ClientRequest copy = ClientRequest.history(true, true, bytes);
    ByteBuffer out = copy.historyPayload().putInt(parsed.keyspace()).putInt(parsed.owner());
    putHead(out, clause.kind(), clause.options() | RevisionClause.GUARDS_LEASES, clause.number());
    out.putInt(0).putInt(guardBytes);
    for (KeyInterval keys : ranges) {
      putHead(out, RevisionClause.RANGE, 0, 0);
      out.putInt(keys.key().length).put(keys.key());
      out.putInt(keys.end().length).put(keys.end()).putInt(0);
    }
    out.putInt(clause.body().length()).put(clause.body().toArray());
    return write.storesHistory() ? copy.storing() : copy;
  }

  private static void putHead(ByteBuffer out, int kind, int options, long number) {
    out.put((byte) kind).put((byte) options).putLong(number).putInt(0).putLong(0);
  }

  /** Yields whether the caller may read all keys of these leases, unless it is gone. */
  void checkReadable(Iterator<Long> leases, Consumer<Boolean> then) {
    if (call.hasEnded()) {
      return;
    }
    if (!leases.hasNext()) {
      then.accept(true);
      return;
    }
    call.access
        .keyspaceUnchecked()
        .lease(
            leases.next(),
            true,
            LeaseService.foundOrMissing(
                call,
                lease -> {
                  CallerAuthorizer caller = call.authorizer();
                  if (lease.keys().stream()
                      .allMatch(key -> caller.mayAccess(Permission.READ, KeyInterval.of(key)))) {
                    checkReadable(leases, then);
                  } else {
                    then.accept(false);
                  }
                },
                _ -> checkReadable(leases, then)));
  }

  private static boolean usesLease(RevisionClause clause) {
    return switch (clause.kind()) {
      case RevisionClause.LEASE, RevisionClause.RENEW, RevisionClause.REVOKE -> true;
      case RevisionClause.TRANSACT -> {
        RevisionClause step = new RevisionClause();
        for (int done = 0; step.setIn(clause.body(), done); done += step.bytes()) {
          if (step.kind() == RevisionClause.PUT && step.number() != 0) {
            yield true;
          }
        }
        yield false;
      }
      default -> false;
    };
  }
}
