package io.apexkv.kernel.transfer;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Piece;
import java.nio.ByteBuffer;

/** Downloads a snapshot or SSTable from a peer into a writer, piece by piece and in order. */
final class Download {
  /** After this many election timeouts without a piece, another source may take over. */
  static final int SILENCE_TIMEOUTS = 4;

  /** The number of pieces requested ahead. */
  private static final int MAX_PIECES_IN_FLIGHT = 2;

  private static final int MAX_PIECE_BYTES = 256 << 10;

  /** What all downloads of a node share. */
  record Link(Config config, Outbox outbox, TraceQueue traces) {}

  /** A snapshot or an SSTable, and the server that has it. */
  record Origin(int server, long group, long sequence, long payloadBytes) {}

  private final Link link;
  private final Origin origin;
  private final SnapshotWriter writer;
  private final long electionTimeoutNanos;
  private final int pieceBytes;
  private final Crc crc = new Crc().begin();

  /** Payload bytes received, and requested. */
  private long receivedBytes;

  private long askedBytes;

  /** When the last piece came; at first, when it began. */
  private long heardNanos;

  /** The retry timeout. It backs off, because repeated pieces would saturate a slow link. */
  private long waitNanos;

  private long askedNanos = Long.MIN_VALUE;
  private long askAgainAtNanos;

  Download(Link link, Origin origin, SnapshotWriter writer, long nowNanos) {
    this.link = link;
    this.origin = origin;
    this.writer = writer;
    electionTimeoutNanos = link.config().timing().electionTimeoutNanos();
    int appendBytes = Math.max(Sectors.BLOCK_BYTES, link.config().limits().appendBytes());
    int sentBytes = Math.min(MAX_PIECE_BYTES, appendBytes);
    pieceBytes =
        Sectors.payloadCapacity(Math.min(sentBytes, writer.capacityBytes() / MAX_PIECES_IN_FLIGHT));
    waitNanos = electionTimeoutNanos / 2;
    heardNanos = nowNanos;
    askAgainAtNanos = nowNanos + waitNanos;
  }

  Origin origin() {
    return origin;
  }

  long receivedBytes() {
    return receivedBytes;
  }

  long leftBytes() {
    return origin.payloadBytes() - receivedBytes;
  }

  int crc() {
    return crc.value();
  }

  boolean isSilent(long nowNanos) {
    long timeoutNanos = SILENCE_TIMEOUTS * electionTimeoutNanos;
    return link.outbox().isOverdue(nowNanos, origin.server(), heardNanos, timeoutNanos);
  }

  /** Whether a valid PIECE is of this file. */
  boolean isOf(int peer, ByteBuffer buffer, int body) {
    return peer == origin.server()
        && Piece.group(buffer, body) == origin.group()
        && Piece.sequence(buffer, body) == origin.sequence();
  }

  /** Passes a piece of this file to the writer; false unless it is the next one. */
  boolean take(long nowNanos, ByteBuffer buffer, int body, int bytes) {
    if (Piece.offset(buffer, body) != receivedBytes || bytes > askedBytes - receivedBytes) {
      return false;
    }
    crc.add(buffer, body + Piece.FIXED_BYTES, bytes);
    writer.add(buffer, body + Piece.FIXED_BYTES, bytes);
    receivedBytes += bytes;
    heardNanos = nowNanos;
    askAgainAtNanos = nowNanos + waitNanos;
    return true;
  }

  /**
   * Requests the last block as a keep-alive. Creating or syncing a large file takes seconds, and
   * the source retains its snapshot and the following log only while it gets requests.
   */
  void keepAlive(long nowNanos) {
    if (nowNanos >= askAgainAtNanos) {
      askAgainAtNanos = nowNanos + electionTimeoutNanos;
      if (origin.payloadBytes() > 0) {
        int blockBytes = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);
        send((origin.payloadBytes() - 1) / blockBytes * blockBytes, blockBytes);
      }
    }
  }

  /** Requests as much as the writer can buffer, and retries overdue pieces. */
  void ask(long nowNanos) {
    askAgainAtNanos =
        Math.max(
            askAgainAtNanos, link.outbox().postponedNanos(origin.server(), askedNanos, waitNanos));
    if (nowNanos >= askAgainAtNanos) {
      if (receivedBytes > 0) {
        link.traces().add(Trace.FETCH_RESUMED, origin.group(), origin.server(), receivedBytes);
      }
      askedBytes = receivedBytes;
      waitNanos = Math.min(2 * waitNanos, SILENCE_TIMEOUTS * electionTimeoutNanos / 2);
      askAgainAtNanos = nowNanos + waitNanos;
    }
    long untilBytes =
        Math.min(origin.payloadBytes(), receivedBytes + MAX_PIECES_IN_FLIGHT * (long) pieceBytes);
    while (askedBytes < untilBytes) {
      int bytes = (int) Math.min(pieceBytes, origin.payloadBytes() - askedBytes);
      boolean fitsBuffer = askedBytes + bytes - receivedBytes <= writer.roomBytes();
      if (!fitsBuffer || !send(askedBytes, bytes)) {
        return;
      }
      askedBytes += bytes;
      askedNanos = nowNanos;
    }
  }

  private boolean send(long offset, int bytes) {
    Outbox outbox = link.outbox();
    int source = origin.server();
    int body =
        outbox.begin(source, PeerFrame.FETCH, 0, link.config().node(), source, 0, Fetch.BYTES);
    if (body >= 0) {
      Fetch.put(outbox.buffer(), body, origin.group(), origin.sequence(), offset, bytes);
      outbox.end(Fetch.BYTES);
    }
    return body >= 0;
  }

  long nextDeadlineNanos() {
    return askAgainAtNanos;
  }

  void audit() {
    Check.that(
        receivedBytes <= askedBytes && askedBytes <= origin.payloadBytes(),
        "only requested bytes of the file arrive",
        receivedBytes);
    Check.that(
        leftBytes() == 0 || SnapshotWriter.beginsBlock(receivedBytes),
        "the next piece begins a block",
        receivedBytes);
  }
}
