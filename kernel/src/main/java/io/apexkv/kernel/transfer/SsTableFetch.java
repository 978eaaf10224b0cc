package io.apexkv.kernel.transfer;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.store.lsm.TableTransfers;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;

/**
 * Downloads the missing SSTables of a fetched snapshot, one at a time.
 *
 * <p>This may take so long that the replica needs a newer snapshot afterwards. The source does not
 * compact these SSTables meanwhile, so each further <em>round</em> transfers only new data.
 */
final class SsTableFetch {
  /** The status of the fetch. */
  enum Progress {
    FETCHING,
    WHOLE,
    /** The source no longer has an intact SSTable. */
    FAILED,
    NO_SPACE
  }

  private final Download.Link link;
  private final TableTransfers tables;
  private final int source;
  private final long group;
  private final long payloadBytes;
  private final LsmVersion runs;

  /** The index of the current SSTable, and its download if one is running. */
  private int place;

  private @Nullable Download download;
  private boolean isCreatingFile;
  private boolean isEnding;
  private boolean hasFailed;
  private boolean lacksSpace;

  SsTableFetch(
      Download.Link link, TableTransfers tables, int source, SnapshotHeader of, LsmVersion runs) {
    this.link = link;
    this.tables = tables;
    this.source = source;
    group = of.group();
    payloadBytes = of.payloadBytes();
    this.runs = runs;
  }

  LsmVersion runs() {
    return runs;
  }

  Progress flush(long nowNanos) {
    tables.expect(group, runs);
    while (download == null && !hasFailed && place < runs.tables().size()) {
      if (tables.has(table())) {
        place++;
      } else {
        begin(nowNanos);
      }
    }
    if (download != null && !hasFailed) {
      resume(download, nowNanos);
    }
    if (hasFailed) {
      return lacksSpace ? Progress.NO_SPACE : Progress.FAILED;
    }
    return download == null ? Progress.WHOLE : Progress.FETCHING;
  }

  boolean isWhole() {
    return place == runs.tables().size() && !hasFailed;
  }

  private SsTable table() {
    return runs.tables().get(place);
  }

  private void begin(long nowNanos) {
    Download.Origin origin =
        new Download.Origin(source, group, table().sequence(), table().payloadBytes());
    download = new Download(link, origin, tables.writer(), nowNanos);
    isCreatingFile = true;
    tables.begin(
        table(),
        payloadBytes,
        exists -> {
          isCreatingFile = false;
          lacksSpace = !exists && !tables.mayBeLoaded(table());
          hasFailed |= !exists;
        });
  }

  private void resume(Download present, long nowNanos) {
    SnapshotWriter writer = tables.writer();
    if (!isCreatingFile && !isEnding && present.leftBytes() == 0) {
      isEnding = true;
      hasFailed = present.crc() != table().crc();
      writer.endWithoutHeader(crc -> arrived());
    }
    lacksSpace = !isCreatingFile && writer.lacksRoom();
    hasFailed |= lacksSpace;
    if (!isCreatingFile && !hasFailed && writer.canWrite()) {
      writer.write();
    }
    if (!isCreatingFile && !isEnding) {
      present.ask(nowNanos);
    }
  }

  private void arrived() {
    tables.end(table(), true);
    download = null;
    isEnding = false;
    place++;
  }

  /** Handles a valid PIECE. An empty piece means that the source has no more. */
  void onPiece(long nowNanos, int peer, ByteBuffer buffer, int body, int bytes) {
    if (download != null && !isCreatingFile && !isEnding && download.isOf(peer, buffer, body)) {
      hasFailed |= bytes == 0;
      if (!hasFailed) {
        download.take(nowNanos, buffer, body, bytes);
      }
    }
  }

  /** Whether disk I/O is in flight, so that the fetch cannot be aborted yet. */
  boolean isWriting() {
    return isCreatingFile || (download != null && tables.writer().isWriting());
  }

  boolean isSilent(long nowNanos) {
    return download != null && !isEnding && download.isSilent(nowNanos);
  }

  /** Abandons the current SSTable. Completed SSTables stay for the next fetch. */
  void abort() {
    if (download != null) {
      tables.writer().giveUp();
      tables.end(table(), false);
      download = null;
    }
  }

  long nextDeadlineNanos() {
    return download == null || isCreatingFile || isEnding
        ? TimerQueue.NONE
        : download.nextDeadlineNanos();
  }
}
