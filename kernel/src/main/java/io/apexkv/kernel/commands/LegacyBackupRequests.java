package io.apexkv.kernel.commands;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Answers;
import io.apexkv.kernel.clients.Request;
import io.apexkv.kernel.replica.GroupService;
import io.apexkv.kernel.store.lsm.LegacyBackup;
import io.apexkv.kernel.store.lsm.LegacyBackups;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;

/** Serves backups to clients that predate SSTables, from a flattened copy of a group's LSM tree. */
public final class LegacyBackupRequests {

  private static final String FAILED =
      "BUSY: this node could not copy the group's tables, as it must for an older 'apex backup'."
          + " Ask again; if the disk is full, use the 'apex backup' of the nodes' version";

  /**
   * A copy is read sequentially by one client, who loses it after this many idle election timeouts.
   */
  private static final int TURN_TIMEOUTS = 8;

  private final Answers answers;
  private final LegacyBackups copies;
  private final KernelClock clock;
  private final long turnNanos;

  /** By group: the connection that was offered its copy last, and until when others wait for it. */
  private final LongLongMap owners = new LongLongMap(0);

  private final LongLongMap ownedUntilNanos = new LongLongMap(Long.MIN_VALUE);

  public LegacyBackupRequests(
      Timing timing, KernelClock clock, Answers answers, LegacyBackups copies) {
    this.clock = clock;
    turnNanos = TURN_TIMEOUTS * timing.electionTimeoutNanos();
    this.answers = answers;
    this.copies = copies;
  }

  /** Answers SAVE_SNAPSHOT. The group has applied the version. */
  void save(Request request, GroupService service, long version) {
    if (service
        .state()
        .hasRevisions()) { // a flattened copy lacks memory-only items, such as MVCC leases
      answers.error(
          request,
          "UNSUPPORTED: a keyspace with history needs the 'apex backup' of the nodes' version");
      return;
    }
    LegacyBackup copy = copies.find(service.number());
    SnapshotHeader header = copy == null ? null : copy.header();
    boolean isTaken =
        copy != null
            && header != null
            && !copy.isDelivered()
            && isReservedByAnother(request, service.number());
    if (copy != null && header != null && header.version() >= version && !isTaken) {
      reserve(request, service.number(), copy);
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
    if (copy == null || copy.hasEnded() || (header != null && !isTaken)) {
      copies.begin(service.number(), () -> emptyHeader(service));
      ownedUntilNanos.remove(service.number());
    } else if (header == null) {
      copies.keep(copy);
    }
    answers.empty(request, ClientAnswer.NOT_FOUND);
  }

  private boolean isReservedByAnother(Request request, long group) {
    return owners.get(group) != request.origin && clock.nowNanos() < ownedUntilNanos.get(group);
  }

  private void reserve(Request request, long group, LegacyBackup copy) {
    copies.keep(copy);
    owners.put(group, request.origin);
    ownedUntilNanos.put(group, clock.nowNanos() + turnNanos);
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
    LegacyBackup copy = copies.find(Fetch.group(frame, body));
    if (copy == null || copy.header() == null || copy.sequence() != Fetch.sequence(frame, body)) {
      answers.empty(request, ClientAnswer.NOT_FOUND);
      return;
    }
    Request waiting = new Request();
    request.copyTo(waiting);
    reserve(request, Fetch.group(frame, body), copy);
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
