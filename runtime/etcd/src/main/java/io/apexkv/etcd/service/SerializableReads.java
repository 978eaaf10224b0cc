package io.apexkv.etcd.service;

import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Completion;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.history.HistorySender;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Sends reads in the usual way while there is a leader, and to one replica, however old, while the
 * leader is silent.
 */
final class SerializableReads {
  private final HistorySender sender;
  private final Supplier<String> replica;

  /** Unsent copies of the reads that wait for the leader. */
  private final Map<ClientRequest, Completion> pending = new LinkedHashMap<>();

  private boolean isLeaderSilent;

  SerializableReads(HistorySender sender, Supplier<String> replica) {
    this.sender = sender;
    this.replica = replica;
  }

  void submit(ClientRequest request, Completion completion) {
    submit(sender, request, completion);
  }

  /**
   * @param usual sends the read while there is a leader
   */
  void submit(HistorySender usual, ClientRequest request, Completion completion) {
    ByteBuffer payload = request.historyPayload();
    if (RevisionRequest.needsLeader(payload, 0) || RevisionRequest.isLongPoll(payload, 0)) {
      sender.submit(request, completion);
      return;
    }
    if (isLeaderSilent) {
      readReplica(request, completion);
      return;
    }
    ClientRequest copy = request.copyOfHistory();
    pending.put(copy, completion);
    usual.submit(
        request,
        outcome -> {
          if (pending.remove(copy) != null) {
            completion.completed(outcome);
          }
        });
  }

  void tick(boolean isSilent) {
    isLeaderSilent = isSilent;
    if (isSilent) {
      pending.forEach(this::readReplica);
      pending.clear();
    }
  }

  /** A replica may lack the revision of an earlier page or event. The caller should then retry. */
  private void readReplica(ClientRequest request, Completion completion) {
    sender.submit(
        request.staleCopyOfHistory(replica.get()),
        outcome ->
            completion.completed(
                outcome instanceof Outcome.Value page
                        && isBehind(request, ByteBuffer.wrap(page.bytes()))
                    ? new Outcome.Failed(ErrorWord.NO_LEADER + ": the replica is behind")
                    : outcome));
  }

  private static boolean isBehind(ClientRequest request, ByteBuffer page) {
    ByteBuffer payload = request.historyPayload();
    RevisionRequest read = new RevisionRequest();
    return page.get(0) == RevisionAnswer.FUTURE
        || (read.set(payload, 0, payload.capacity())
            && read.clause().kind() == RevisionClause.CHANGES
            && page.getLong(RevisionAnswer.REVISION_AT) < read.clause().number());
  }
}
