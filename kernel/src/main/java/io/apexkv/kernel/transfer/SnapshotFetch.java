package io.apexkv.kernel.transfer;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.snapshot.Pace;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.wire.Piece;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Gets the snapshot of another server into this node's next file of the group, and then the tables
 * that it names. Its header comes last.
 *
 * <p>Leaders repeat their offers, so a fetch may end at any time without a result. It goes on where
 * it was when its source is back, or was slow; whether that still leads does not matter. After a
 * long silence it gives way to another offer, or to a full log. Nothing of it outlives this
 * process: without a header a file counts for nothing.
 */
final class SnapshotFetch {
  private final Download.Link link;
  private final SnapshotFiles files;
  private final SnapshotWriter writer;
  private final TransferOwner owner;
  private final Pace pace;
  private final FetchRefusals refusals = new FetchRefusals();

  /** The snapshot that is fetched; null if none is. */
  private @Nullable SnapshotHeader header;

  private long beganNanos;

  /** Of the last snapshot that was begun. */
  private @Nullable Download download;

  private Manifest rows = new Manifest(0, 0);
  private @Nullable SsTableFetch tables;

  /** What the snapshot is stamped with here. */
  private long sequence;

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
    link = new Download.Link(config, outbox, traces);
    this.files = files;
    this.writer = writer;
    this.pace = pace;
    this.owner = owner;
  }

  /** A leader offers a snapshot that a replica here needs. */
  void offered(long nowNanos, int peer, SnapshotHeader offered, long offeredSequence) {
    long group = offered.group();
    // The source's other groups wait for their turn, however slow it is.
    boolean isUnderWay =
        header != null
            && peer == source()
            && (offeredSequence == download().origin().sequence() || group != header.group());
    if (isUnderWay || isBusy(nowNanos)) {
      return;
    }
    drop();
    Check.that(
        !owesRelease && tables == null, "a fetch begins after the last one has freed its files");
    boolean mayBegin = files.admits(offered) && refusals.allows(nowNanos, group, offered.index());
    sequence = mayBegin ? owner.reserve(group) : 0;
    if (sequence == 0) {
      return;
    }
    header = offered.fetched();
    beganNanos = nowNanos;
    Download.Origin origin =
        new Download.Origin(peer, group, offeredSequence, offered.payloadBytes());
    download = new Download(link, origin, writer, nowNanos);
    rows = new Manifest(group, offered.sessionBytes());
    if (files.fits(group, offered.payloadBytes())) {
      beginWriting(offered);
    } else {
      isMakingFile = true;
      files.make(group, offered.payloadBytes(), this::made);
    }
  }

  private Download download() {
    return Objects.requireNonNull(download);
  }

  private int source() {
    return download().origin().server();
  }

  boolean isWriting() {
    return writer.isWriting() || (tables != null && tables.isWriting());
  }

  /** Whether it goes on with what it has, or can't begin yet. */
  boolean isBusy(long nowNanos) {
    return isWriting() || isMakingFile || isEnding || (header != null && !isSilent(nowNanos));
  }

  private boolean isSilent(long nowNanos) {
    return tables == null ? download().isSilent(nowNanos) : tables.isSilent(nowNanos);
  }

  private void made(boolean exists) {
    isMakingFile = false;
    if (exists && header != null) {
      beginWriting(header);
    } else if (header != null) {
      refusals.refuseFile(nameOf(header));
      drop();
    }
  }

  private void beginWriting(SnapshotHeader fetched) {
    writer.beginSnapshot(files.next(fetched.group()), sequence);
    writer.setSessionBytes(fetched.sessionBytes());
    refusals.fileFits(fetched.group());
  }

  private static FetchRefusals.Snapshot nameOf(SnapshotHeader header) {
    return new FetchRefusals.Snapshot(header.group(), header.index(), header.term());
  }

  /** Whether a replica still needs a snapshot that the disk had no space for. */
  boolean lacksSpace() {
    return refusals.isNeededBy(owner);
  }

  /** Leaders offer their snapshots again as long as they are needed. */
  private void drop() {
    owesRelease |= header != null;
    header = null;
    releaseIfIdle();
  }

  /** A write that is under way could land on the next snapshot in the same file. */
  private void releaseIfIdle() {
    if (owesRelease && !isWriting()) {
      owesRelease = false;
      if (tables != null) {
        tables.abort();
        tables = null;
      }
      owner.release();
    }
  }

  private void abandon(long group) {
    link.traces().add(Trace.FETCH_ABANDONED, group, source(), download().receivedBytes());
    drop();
  }

  /** A piece came, or word that there are no more; the body is valid. */
  void onPiece(long nowNanos, int peer, ByteBuffer buffer, int body, int bodyBytes) {
    int bytes = bodyBytes - Piece.FIXED_BYTES;
    if (header == null || isMakingFile || isEnding) {
      return;
    }
    if (tables != null) {
      tables.onPiece(nowNanos, peer, buffer, body, bytes);
    } else if (download().isOf(peer, buffer, body) && bytes == 0) {
      abandon(header.group());
    } else if (download().isOf(peer, buffer, body)
        && download().take(nowNanos, buffer, body, bytes)) {
      rows.add(buffer, body + Piece.FIXED_BYTES, bytes);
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
      download().keepAlive(nowNanos);
      return;
    }
    if (!isEnding && !owner.lacks(fetched.group(), fetched.index(), fetched.term())) {
      drop(); // some leader had the entries after all
      return;
    }
    boolean lacksPieces = download().leftBytes() > 0 || tables != null;
    if (!isBusy(nowNanos) && lacksPieces && owner.isLogFull()) {
      // Without room in the log this node can't vote, so no other leader might ever come.
      abandon(fetched.group());
      return;
    }
    if (!isEnding && download().leftBytes() == 0 && !goOnBehindPayload(nowNanos, fetched)) {
      return;
    }
    if (writer.canWrite() && pace.allows(download().leftBytes())) {
      pace.used(writer.write());
    }
    if (isEnding) {
      download().keepAlive(nowNanos);
    } else if (tables == null) {
      download().ask(nowNanos);
    }
  }

  /** Gets the tables, and then ends the snapshot; false if the fetch is dropped. */
  private boolean goOnBehindPayload(long nowNanos, SnapshotHeader fetched) {
    if (download().crc() != fetched.crc()) {
      drop();
      return false;
    }
    if (tables == null && rows.isComplete()) {
      tables = new SsTableFetch(link, owner.tables(), source(), fetched, rows.runs());
    }
    switch (tables == null ? SsTableFetch.Progress.WHOLE : tables.flush(nowNanos)) {
      case FETCHING -> refusals.tablesFit(fetched.group());
      case FAILED -> abandon(fetched.group());
      case NO_SPACE -> {
        refusals.refuseTable(nowNanos, nowNanos - beganNanos, nameOf(fetched));
        abandon(fetched.group());
      }
      case WHOLE -> {
        isEnding = true;
        writer.end(fetched, this::arrived);
      }
    }
    return header != null;
  }

  private void arrived(SnapshotHeader whole) {
    Check.that(
        download().leftBytes() == 0 && (tables == null || tables.isWhole()),
        "a snapshot arrives with all its bytes and tables");
    LsmVersion runs = tables == null ? LsmVersion.none() : tables.runs();
    isEnding = false;
    header = null;
    tables = null;
    link.traces().add(Trace.SNAPSHOT_FETCHED, whole.group(), whole.index(), source());
    owner.tablesArrived(whole.group(), runs);
    owner.arrived(whole, sequence);
  }

  /** When {@link #flush} has something to do though nothing happens until then. */
  long nextDeadlineNanos() {
    if (header == null) {
      return TimerQueue.NONE;
    }
    return tables == null || isEnding ? download().nextDeadlineNanos() : tables.nextDeadlineNanos();
  }

  void audit() {
    Check.that(
        header == null
            ? !isEnding && !isMakingFile && (tables == null || owesRelease)
            : !owesRelease,
        "a dropped fetch only waits to release its file");
    if (header != null) {
      Check.that(
          tables == null || download().leftBytes() == 0,
          "tables follow the snapshot that names them");
      download().audit();
    }
  }
}
