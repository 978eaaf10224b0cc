package io.apexkv.kernel.commands;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.table.FlatCopies;
import io.apexkv.kernel.store.table.FlatCopy;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;

/** Serves the backup of a client that knows no tables, from a group that has some. */
public final class FlatBackups {

  private static final String FAILED =
      "BUSY: this node could not copy the group's tables, as it must for an older 'apex backup'."
          + " Ask again; on a full disk, use the 'apex backup' of the nodes' version";

  private final Answers answers;
  private final FlatCopies copies;

  public FlatBackups(Answers answers, FlatCopies copies) {
    this.answers = answers;
    this.copies = copies;
  }

  /** Answers SAVE_SNAPSHOT. The group has applied the version. Earlier clients finish first. */
  void save(Request request, GroupService service, long version) {
    FlatCopy copy = copies.find(service.number());
    SnapshotHeader header = copy == null ? null : copy.header();
    if (copy != null && header != null && header.version() >= version) {
      copies.keep(copy);
      answers.encoded(
          request,
          ClientAnswer.SNAPSHOT,
          SnapshotOffer.SNAPSHOT_BYTES,
          (buffer, at) -> Transfers.putSnapshot(copy.sequence(), header, buffer, at));
      return;
    }
    if (copy != null && copy.hasFailed()) {
      copies.end(service.number());
      answers.error(request, FAILED);
      return;
    }
    if (copy == null || copy.hasEnded() || copy.isFetched()) {
      copies.begin(service.number(), () -> emptyHeader(service));
    } else if (header == null) {
      copies.keep(copy);
    }
    answers.empty(request, ClientAnswer.NOT_FOUND);
  }

  private static @Nullable SnapshotHeader emptyHeader(GroupService service) {
    long term = service.raft().view().termAt(service.applied());
    long millis = service.state().sessions().logTimeMillis();
    return service.state().isChanging() || service.raft().view().isLoading()
        ? null
        : new SnapshotHeader(
            service.number(),
            service.version(),
            term,
            millis,
            0,
            0,
            0,
            0,
            0,
            0,
            false,
            Configuration.FIRST,
            0);
  }

  /** Answers a FETCH_SNAPSHOT that names a copy. */
  void fetch(Request request, ByteBuffer frame, int body) {
    FlatCopy copy = copies.find(Fetch.group(frame, body));
    if (copy == null || copy.header() == null || copy.sequence() != Fetch.sequence(frame, body)) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
      return;
    }
    Request waiting = new Request();
    request.copyTo(waiting);
    copies.keep(copy);
    copy.fetch(
        Fetch.offset(frame, body),
        Fetch.bytes(frame, body),
        (piece, offset, bytes) ->
            answers.encoded(
                waiting,
                bytes == 0 ? ClientAnswer.NOT_FOUND : ClientAnswer.PIECE,
                bytes,
                (buffer, at) -> Bytes.copy(piece, offset, buffer, at, bytes)));
  }
}
