package io.apexkv.kernel.transfer;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.snapshot.Pace;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Piece;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Gives pieces of this node's newest snapshots to other servers and to clients, one after the
 * other, whether it leads or not. A snapshot that is no longer the newest is gone, but its tables
 * stay while they are asked for.
 */
final class SnapshotSource {

  /** So small that a write of the log hardly waits for the read. */
  private static final int MOST_READ_BYTES = 256 << 10;

  private record Request(
      long group, long sequence, long offset, int bytes, PieceReceiver receiver) {

    static Request of(ByteBuffer frame, int body, PieceReceiver receiver) {
      return new Request(
          Fetch.group(frame, body),
          Fetch.sequence(frame, body),
          Fetch.offset(frame, body),
          Fetch.bytes(frame, body),
          receiver);
    }
  }

  private final Knobs knobs;
  private final int node;
  private final long patienceNanos;
  private final Disk disk;
  private final Sectors sectors;
  private final SnapshotFiles files;
  private final Outbox outbox;

  private final TransferOwner owner;
  private final Pace pace;

  /** Sectors of the request at hand. */
  private final ByteBuffer buffer;

  private final ArrayDeque<Request> waiting = new ArrayDeque<>();

  /** Served only while no peer waits, so that no client keeps a replica from catching up. */
  private final ArrayDeque<Request> waitingClients = new ArrayDeque<>();

  /** The request at hand, if any, and whether its sectors are still being read. */
  private @Nullable Request current;

  private boolean isReading;

  /** When the last flush was; a piece waits for room only for a while. */
  private long nowNanos;

  /** What was read for it; 0 if the snapshot is gone. */
  private int foundBytes;

  /**
   * A source with nothing to do.
   *
   * @param buffer memory for what is read, its alone
   */
  SnapshotSource(
      Config config,
      Disk disk,
      Pace pace,
      SnapshotFiles files,
      Outbox outbox,
      ByteBuffer buffer,
      TransferOwner owner) {
    knobs = config.knobs();
    node = config.node();
    patienceNanos = config.timing().electionTimeoutNanos();
    sectors = Sectors.ofLog(config.cluster(), config.node());
    this.disk = disk;
    this.pace = pace;
    this.files = files;
    this.outbox = outbox;
    this.buffer = buffer;

    this.owner = owner;
  }

  /** A peer asks for a piece; the body is valid. */
  void onFetch(int peer, ByteBuffer frame, int body) {
    if (knobs.allows(Knob.SNAPSHOT_FETCH_QUEUE, waiting.size())) {
      long group = Fetch.group(frame, body);
      long sequence = Fetch.sequence(frame, body);
      long offset = Fetch.offset(frame, body);
      // A peer that takes nothing must not hold up the others. If it lives, it asks again.
      long untilNanos = nowNanos + patienceNanos;
      PieceReceiver receiver =
          (read, bytes) ->
              !outbox.isUp(peer) || send(peer, group, sequence, offset) || nowNanos >= untilNanos;
      Request request = new Request(group, sequence, offset, Fetch.bytes(frame, body), receiver);
      waiting.add(request);
      if (SsTable.isSequence(sequence)) {
        owner.tables().servesPeer(peer, group, sequence, offset);
      } else if (leftBytes(request) > 0) {
        owner.servesPeer(group, leftBytes(request) <= request.bytes());
      }
      if (leftBytes(request) > request.bytes()) {
        owner.fetches(peer, group, sequence, offset, request.bytes());
      }
    }
  }

  /** A client asks for a piece; the body is valid. Returns false if too many wait. */
  boolean onClientFetch(ByteBuffer frame, int body, PieceReceiver receiver) {
    Request request = Request.of(frame, body, receiver);
    if (SsTable.isSequence(request.sequence())) {
      owner.tables().servesClient(request.group(), request.sequence());
    } else if (leftBytes(request) > 0) {
      owner.servesClient(
          request.group(),
          Math.min(leftBytes(request), Math.min(request.bytes(), MOST_READ_BYTES)));
    }
    return waitingClients.size() < Transfers.MOST_CLIENTS_WAITING && waitingClients.add(request);
  }

  /** Answers what was read, and reads for the next request. */
  void flush(long newNowNanos) {
    nowNanos = newNowNanos;
    while (!isReading) {
      Request request = current;
      if (request != null && !request.receiver().take(buffer, foundBytes)) {
        return; // its piece finds no room yet
      }
      current = null;
      ArrayDeque<Request> next = waiting.isEmpty() ? waitingClients : waiting;
      if (next.isEmpty() || !mayRead(next.element())) {
        return;
      }
      current = next.remove();
      read(current);
    }
  }

  /** Tables have no pace, as in a merge: the log's bytes would earn them far too little. */
  private boolean mayRead(Request request) {
    return SsTable.isSequence(request.sequence()) || pace.allows(leftBytes(request));
  }

  /** Payload from the piece that is asked for to the end; 0 if the snapshot is gone. */
  private long leftBytes(Request request) {
    SsTable table = table(request);
    SnapshotHeader header = newest(request);
    long bytes = table != null ? table.payloadBytes() : header != null ? header.payloadBytes() : 0;
    return Math.max(0, bytes - request.offset());
  }

  /** The table that is asked for; null if it is gone, or if a snapshot is asked for. */
  private @Nullable SsTable table(Request request) {
    return SsTable.isSequence(request.sequence())
        ? owner.tables().serve(request.group(), request.sequence())
        : null;
  }

  private void read(Request request) {
    long leftBytes = leftBytes(request);
    foundBytes = 0;
    if (leftBytes == 0) {
      return;
    }
    int readBytes = Math.min(MOST_READ_BYTES, buffer.capacity());
    int mostBytes = Math.min(request.bytes(), Sectors.payloadCapacity(readBytes));
    int bytes = (int) Math.min(leftBytes, mostBytes);
    SsTable table = table(request);
    FileId file = table == null ? files.newestFile(request.group()) : table.file();
    long fileOffset = SnapshotWriter.fileOffset(request.offset());

    isReading = true;
    if (table == null) {
      pace.used(bytes);
    }
    disk.read(
        file,
        fileOffset,
        buffer,
        0,
        Sectors.sectoredBytes(bytes),
        (status, ignored, length) -> wasRead(request, file, fileOffset, bytes, status));
  }

  private void wasRead(
      Request request, FileId file, long fileOffset, int bytes, DiskStatus status) {
    isReading = false;
    SsTable table = table(request);
    if (table == null && newest(request) == null) {
      return; // a newer one counts, and this one may be written over
    }
    boolean isWhole = status == DiskStatus.OK;
    for (int at = 0; isWhole && at < Sectors.sectoredBytes(bytes); at += Sectors.SECTOR_BYTES) {
      isWhole =
          sectors.classify(file, fileOffset + at, buffer, at) == Sectors.Kind.VALID
              && Sectors.sequence(buffer, at) == request.sequence();
    }
    if (isWhole) {
      disk.accept(file, fileOffset, buffer, 0, Sectors.sectoredBytes(bytes));
      foundBytes = bytes;
    } else if (table != null) {
      owner.tables().suspect(table, request.offset(), bytes);
    } else {
      files.damaged(file, fileOffset);
    }
  }

  /** The header of the snapshot that is asked for; null if it is replaced or damaged. */
  private @Nullable SnapshotHeader newest(Request request) {
    SnapshotHeader header = files.newest(request.group());
    boolean isNewest = files.newestSequence(request.group()) == request.sequence();
    return isNewest && !files.isDamaged(request.group()) ? header : null;
  }

  /** Sends what was found, unless appends need the room. */
  private boolean send(int peer, long group, long sequence, long offset) {
    int bodyBytes = Piece.FIXED_BYTES + foundBytes;
    int keptBytes = outbox.wantedBytes(peer) + Outbox.SMALL_MESSAGES_BYTES;
    if (outbox.room(peer) < bodyBytes + keptBytes) {
      return false;
    }
    int body = outbox.begin(peer, PeerFrame.PIECE, 0, node, peer, 0, bodyBytes);
    if (body < 0) {
      return false;
    }
    Piece.put(outbox.buffer(), body, group, sequence, offset);
    Sectors.gather(buffer, foundBytes, outbox.buffer(), body + Piece.FIXED_BYTES);
    outbox.end(bodyBytes);
    return true;
  }
}
