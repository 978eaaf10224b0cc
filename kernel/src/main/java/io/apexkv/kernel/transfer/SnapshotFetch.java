package io.apexkv.kernel.transfer;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.snapshot.Pace;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.wal.Sectors;
import io.apexkv.kernel.wire.Fetch;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Piece;
import java.nio.ByteBuffer;

/**
 * Gets the snapshot of another server, piece by piece and in order, into this node's next file of
 * the group.
 *
 * <p>Leaders repeat their offers, so a fetch may end at any time without a result. It goes on where
 * it was when its source is back, or was slow; whether that still leads does not matter. After a
 * long silence it gives way to another offer, or to a full log. Nothing of it outlives this
 * process: without a header a file counts for nothing.
 */
final class SnapshotFetch {

  /** Pieces that are asked for and have not come. */
  private static final int PIECES = 2;

  private static final int MOST_PIECE_BYTES = 256 << 10;

  /** After so many election timeouts without a piece another source may take over. */
  private static final int PATIENCE = 4;

  private final int node;
  private final long electionTimeoutNanos;
  private final int pieceBytes;
  private final SnapshotFiles files;
  private final SnapshotWriter writer;
  private final Outbox outbox;
  private final TransferOwner owner;
  private final Pace pace;
  private final TraceQueue traces;
  private final Crc crc = new Crc();

  /** The snapshot that is fetched; null if none is. */
  private @Nullable SnapshotHeader header;

  private int source;

  /** What it is stamped with there, and here. */
  private long sourceSequence;

  private long sequence;

  /** Payload that has come, and payload that was asked for. */
  private long receivedBytes;

  private long askedBytes;

  /** When the last piece came; at first, when it began. */
  private long heardNanos;

  /** How long it waits for a piece. This grows, or repeated pieces would fill a slow link. */
  private long waitNanos;

  private long askAgainAtNanos = TimerQueue.NONE;
  private boolean isMakingFile;
  private boolean isEnding;

  /** A fetch was dropped, and its file is still reserved. */
  private boolean owesRelease;

  /** Has nothing to fetch yet; the writer is its alone. */
  SnapshotFetch(
      Config config,
      SnapshotFiles files,
      SnapshotWriter writer,
      Pace pace,
      Outbox outbox,
      TraceQueue traces,
      TransferOwner owner) {
    node = config.node();
    electionTimeoutNanos = config.timing().electionTimeoutNanos();
    int appendBytes = Math.max(Sectors.BLOCK_BYTES, config.limits().appendBytes());
    int sentBytes = Math.min(MOST_PIECE_BYTES, appendBytes);
    int writtenBytes = writer.capacityBytes() / PIECES;
    pieceBytes = Sectors.payloadCapacity(Math.min(sentBytes, writtenBytes));
    this.files = files;
    this.writer = writer;
    this.pace = pace;
    this.outbox = outbox;
    this.traces = traces;
    this.owner = owner;
  }

  /** A leader offers a snapshot that a replica here needs. */
  void offered(long nowNanos, int peer, SnapshotHeader offered, long offeredSequence) {
    long group = offered.group();
    // The source's other groups wait for their turn, however slow it is.
    boolean isUnderWay =
        header != null
            && peer == source
            && (offeredSequence == sourceSequence || group != header.group());
    if (isUnderWay || isBusy(nowNanos)) {
      return;
    }
    drop();
    sequence = files.admits(offered) ? owner.reserve(group) : 0;
    if (sequence == 0) {
      return;
    }
    header = offered.fetched();
    source = peer;
    sourceSequence = offeredSequence;
    receivedBytes = 0;
    askedBytes = 0;
    waitNanos = electionTimeoutNanos / 2;
    heardNanos = nowNanos;
    askAgainAtNanos = nowNanos + waitNanos;
    crc.begin();
    if (files.fits(group, offered.payloadBytes())) {
      writer.begin(files.next(group), sequence);
    } else {
      isMakingFile = true;
      files.make(group, offered.payloadBytes(), this::made);
    }
  }

  boolean isWriting() {
    return writer.isWriting();
  }

  /** Whether it goes on with what it has, or can't begin yet. */
  boolean isBusy(long nowNanos) {
    boolean isSilent = nowNanos - heardNanos >= PATIENCE * electionTimeoutNanos;
    return writer.isWriting() || isMakingFile || isEnding || (header != null && !isSilent);
  }

  private void made(boolean exists) {
    isMakingFile = false;
    if (exists && header != null) {
      writer.begin(files.next(header.group()), sequence);
    } else {
      drop();
    }
  }

  /** Leaders offer their snapshots again as long as they are needed. */
  private void drop() {
    owesRelease |= header != null;
    header = null;
    releaseIfIdle();
  }

  /** A write that is under way could land on the next snapshot in the same file. */
  private void releaseIfIdle() {
    if (owesRelease && !writer.isWriting()) {
      owesRelease = false;
      owner.release();
    }
  }

  /** A piece came, or word that there are no more; the body is valid. */
  void onPiece(long nowNanos, int peer, ByteBuffer buffer, int body, int bodyBytes) {
    boolean isOfThisSnapshot =
        header != null
            && !isMakingFile
            && !isEnding
            && peer == source
            && Piece.group(buffer, body) == header.group()
            && Piece.sequence(buffer, body) == sourceSequence;
    int bytes = bodyBytes - Piece.FIXED_BYTES;
    if (isOfThisSnapshot && bytes == 0) {
      traces.add(Trace.FETCH_ABANDONED, Piece.group(buffer, body), source, receivedBytes);
      drop();
    } else if (isOfThisSnapshot
        && Piece.offset(buffer, body) == receivedBytes
        && bytes <= askedBytes - receivedBytes) {
      crc.add(buffer, body + Piece.FIXED_BYTES, bytes);
      writer.add(buffer, body + Piece.FIXED_BYTES, bytes);
      receivedBytes += bytes;
      heardNanos = nowNanos;
      askAgainAtNanos = nowNanos + waitNanos;
    }
  }

  /** Writes what came, asks for more, and ends when all is there. */
  void flush(long nowNanos) {
    releaseIfIdle();
    SnapshotHeader fetched = header;
    if (fetched == null) {
      return;
    }
    if (isMakingFile) {
      remind(nowNanos, fetched);
      return;
    }
    if (!isEnding && !owner.lacks(fetched.group(), fetched.index(), fetched.term())) {
      drop(); // some leader had the entries after all
      return;
    }
    if (!isBusy(nowNanos) && receivedBytes < fetched.payloadBytes() && owner.isLogFull()) {
      // Without room in the log this node can't vote, so no other leader might ever come.
      traces.add(Trace.FETCH_ABANDONED, fetched.group(), source, receivedBytes);
      drop();
      return;
    }
    if (!isEnding && receivedBytes == fetched.payloadBytes()) {
      if (crc.value() != fetched.crc()) {
        drop();
        return;
      }
      isEnding = true;
      writer.end(fetched, this::arrived);
    }
    if (writer.canWrite() && pace.allows(fetched.payloadBytes() - receivedBytes)) {
      pace.used(writer.write());
    }
    if (isEnding) {
      remind(nowNanos, fetched);
    } else {
      ask(nowNanos, fetched);
    }
  }

  /**
   * To make or to sync a large file takes seconds. The source keeps its snapshot, and the log
   * behind it, only while it is asked: so this asks for the last block, which it does not use.
   */
  private void remind(long nowNanos, SnapshotHeader fetched) {
    if (nowNanos >= askAgainAtNanos) {
      askAgainAtNanos = nowNanos + electionTimeoutNanos;
      if (fetched.payloadBytes() > 0) {
        int blockBytes = Sectors.payloadCapacity(Sectors.BLOCK_BYTES);
        send(fetched, (fetched.payloadBytes() - 1) / blockBytes * blockBytes, blockBytes);
      }
    }
  }

  private void ask(long nowNanos, SnapshotHeader fetched) {
    if (nowNanos >= askAgainAtNanos) {
      if (receivedBytes > 0) {
        traces.add(Trace.FETCH_RESUMED, fetched.group(), source, receivedBytes);
      }
      askedBytes = receivedBytes;
      waitNanos = Math.min(2 * waitNanos, PATIENCE * electionTimeoutNanos / 2);
      askAgainAtNanos = nowNanos + waitNanos;
    }
    long untilBytes = Math.min(fetched.payloadBytes(), receivedBytes + PIECES * (long) pieceBytes);
    while (askedBytes < untilBytes) {
      int bytes = (int) Math.min(pieceBytes, fetched.payloadBytes() - askedBytes);
      boolean hasRoom = askedBytes + bytes - receivedBytes <= writer.roomBytes();
      if (!hasRoom || !send(fetched, askedBytes, bytes)) {
        return;
      }
      askedBytes += bytes;
    }
  }

  private boolean send(SnapshotHeader fetched, long offset, int bytes) {
    int body = outbox.begin(source, PeerFrame.FETCH, 0, node, source, 0, Fetch.BYTES);
    if (body >= 0) {
      Fetch.put(outbox.buffer(), body, fetched.group(), sourceSequence, offset, bytes);
      outbox.end(Fetch.BYTES);
    }
    return body >= 0;
  }

  private void arrived(SnapshotHeader whole) {
    isEnding = false;
    header = null;
    traces.add(Trace.SNAPSHOT_FETCHED, whole.group(), whole.index(), source);
    owner.arrived(whole, sequence);
  }

  /** When {@link #flush} has something to do though nothing happens until then. */
  long nextDeadlineNanos() {
    return header == null ? TimerQueue.NONE : askAgainAtNanos;
  }
}
