package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.ReadFrom;
import io.apexkv.client.history.HistorySender;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/**
 * Sends the reads of one keyspace to the replica of the endpoint's own node. A node that can't
 * serve a read redirects it to the leader.
 *
 * <p>A serializable read, and a later page of any read, first goes without ReadIndex. Writes bypass
 * the replica, so it may lack a revision that this endpoint has returned. The read is then repeated
 * as a linearizable one. So, as at a member of etcd, a client reads its writes, and never goes
 * back.
 */
final class LocalReads {

  private final BooleanSupplier isEnabled;

  // The highest values in any response so far; 0 before the first linearizable one.
  private long revision;
  private long compactRevision;

  LocalReads(BooleanSupplier isEnabled) {
    this.isEnabled = isEnabled;
  }

  /** Sends any request. The sender must run its completions on the thread that calls this. */
  void submit(
      HistorySender sender, ClientRequest request, boolean isSerializable, Completion then) {
    Completion completion = noting(request.readFrom() == ReadFrom.STALE, then);
    if (request.isWrite() || request.readFrom() != ReadFrom.LEADER || !isEnabled.getAsBoolean()) {
      sender.submit(request, completion);
      return;
    }
    ClientRequest linearizable = request.atAnyReplica();
    if (linearizable.readFrom() == ReadFrom.LEADER
        || !((isSerializable && revision > 0) || isLaterPage(request))) {
      sender.submit(linearizable, completion);
      return;
    }
    // The result of a later page is the same at any replica that has its revision.
    long minRevision = isSerializable ? revision : 0;
    long minCompactRevision = isSerializable ? compactRevision : 0;
    sender.submit(
        request.staleCopyOfHistory(null),
        outcome -> {
          if (outcome instanceof Outcome.Value page
              && isBehind(page, minRevision, minCompactRevision)) {
            sender.submit(linearizable, completion);
          } else {
            noting(/* isStale= */ true, then).completed(outcome);
          }
        });
  }

  /** Only a linearizable response covers what this member has returned before its restart. */
  private Completion noting(boolean isStale, Completion then) {
    return outcome -> {
      if (!isStale || revision > 0) {
        note(outcome);
      }
      then.completed(outcome);
    };
  }

  private void note(Outcome outcome) {
    if (outcome instanceof Outcome.Value page) {
      ByteBuffer header = ByteBuffer.wrap(page.bytes());
      revision = Math.max(revision, header.getLong(RevisionAnswer.REVISION_AT));
      compactRevision =
          Math.max(compactRevision, header.getLong(RevisionAnswer.COMPACT_REVISION_AT));
    }
  }

  private static boolean isLaterPage(ClientRequest request) {
    RevisionClause clause = CallerAuthorizer.parse(request).clause();
    return clause.kind() == RevisionClause.RANGE && clause.has(RevisionClause.BEGUN);
  }

  private static boolean isBehind(Outcome.Value page, long minRevision, long minCompactRevision) {
    ByteBuffer header = ByteBuffer.wrap(page.bytes());
    return header.get(0) != RevisionAnswer.OK
        || header.getLong(RevisionAnswer.REVISION_AT) < minRevision
        || header.getLong(RevisionAnswer.COMPACT_REVISION_AT) < minCompactRevision;
  }
}
