package io.apexkv.kernel.service;

import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.Sectors;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;

/**
 * Gives this node's snapshots to clients, whether it leads or not: a snapshot holds committed
 * entries only, and the client says which entry it must include. Between two requests the node
 * keeps no memory for the client.
 */
final class BackupRequests {

  private final ServiceContext context;
  private final Answers answers;
  private final Transfers transfers;

  BackupRequests(ServiceContext context, Transfers transfers) {
    this.context = context;
    answers = context.answers;
    this.transfers = transfers;
  }

  /** Offers the newest snapshot if it includes an entry; otherwise asks for a newer one. */
  void save(Request request, GroupService service, long version) {
    if (!serves(request)) {
      return;
    }
    long group = service.number();
    SnapshotHeader newest = context.snapshots.newest(group);
    if (newest != null
        && newest.version() >= version
        && !context.snapshots.files().isDamaged(group)) {
      context.snapshots.keep(context.nowNanos, group);
      answers.encoded(
          request,
          ClientAnswer.SNAPSHOT,
          SnapshotOffer.SNAPSHOT_BYTES,
          (buffer, at) -> transfers.putSnapshot(group, buffer, at));
    } else if (service.raft().view().replica() == 0) {
      answers.error(request, "BUSY: this node has no replica of group " + group);
    } else if (service.version() < version) {
      answers.error(request, "BUSY: this node has not applied entry " + version + " yet");
    } else if (context.snapshots.request(group)) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
    } else {
      answers.error(request, "BUSY: this node loads a snapshot, or has no disk space for one");
    }
  }

  /** Answers with a piece when it was read; the body is a valid FETCH of a group that is here. */
  void fetch(Request request, ByteBuffer frame, int body) {
    if (!serves(request)) {
      return;
    }
    Request waiting = new Request();
    request.copyTo(waiting);
    if (!transfers.fetchForClient(frame, body, (sectors, bytes) -> send(waiting, sectors, bytes))) {
      answers.error(request, "BUSY: too many clients wait for pieces of snapshots");
    }
  }

  private boolean send(Request to, ByteBuffer sectors, int bytes) {
    int answer = bytes == 0 ? ClientAnswer.NOT_FOUND : ClientAnswer.PIECE;
    answers.encoded(to, answer, bytes, (buffer, at) -> Sectors.gather(sectors, bytes, buffer, at));
    return true;
  }

  /** Whether this node takes the request; otherwise it has answered. */
  private boolean serves(Request request) {
    if (request.forwarded()) {
      answers.error(request, "UNSUPPORTED: requests for snapshots are not forwarded");
    } else if (context.state == NodeState.RECOVERING) {
      answers.error(request, context.recovering());
    } else if (context.state == NodeState.STOPPING) {
      answers.error(request, Routes.STOPPING);
    } else {
      return true;
    }
    return false;
  }
}
