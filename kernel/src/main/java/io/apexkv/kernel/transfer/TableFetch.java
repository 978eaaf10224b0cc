package io.apexkv.kernel.transfer;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.store.lsm.LsmVersion;
import io.apexkv.kernel.store.lsm.TableTransfers;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;

/**
 * Gets the tables that a fetched snapshot names, one after the other, unless this node has them.
 *
 * <p>That may take so long that the replica needs a newer snapshot afterwards. The source does not
 * merge these tables meanwhile, so each such <em>round</em> brings only what is new.
 */
final class TableFetch {
  /** How far it is. */
  enum Progress {
    FETCHING,
    WHOLE,
    /** The source has a table no more, or there is no room for it. */
    FAILED
  }

  private final Download.Link link;
  private final TableTransfers tables;
  private final int source;
  private final long group;
  private final long payloadBytes;
  private final LsmVersion runs;

  /** The table at hand, and its download while there is one. */
  private int place;

  private @Nullable Download download;
  private boolean isMakingFile;
  private boolean isEnding;
  private boolean hasFailed;

  TableFetch(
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
      goOn(download, nowNanos);
    }
    return hasFailed ? Progress.FAILED : download == null ? Progress.WHOLE : Progress.FETCHING;
  }

  private SsTable table() {
    return runs.tables().get(place);
  }

  private void begin(long nowNanos) {
    Download.Origin origin =
        new Download.Origin(source, group, table().sequence(), table().payloadBytes());
    download = new Download(link, origin, tables.writer(), nowNanos);
    isMakingFile = true;
    tables.begin(
        table(),
        payloadBytes,
        exists -> {
          isMakingFile = false;
          hasFailed |= !exists;
        });
  }

  private void goOn(Download present, long nowNanos) {
    SnapshotWriter writer = tables.writer();
    if (!isMakingFile && !isEnding && present.leftBytes() == 0) {
      isEnding = true;
      hasFailed = present.crc() != table().crc();
      writer.endWithoutHeader(crc -> arrived());
    }
    hasFailed |= !isMakingFile && writer.lacksRoom();
    if (!isMakingFile && !hasFailed && writer.canWrite()) {
      writer.write();
    }
    if (!isMakingFile && !isEnding) {
      present.ask(nowNanos);
    }
  }

  private void arrived() {
    tables.end(table(), true);
    download = null;
    isEnding = false;
    place++;
  }

  /** A piece came, or word that there are no more; the body is valid. */
  void onPiece(long nowNanos, int peer, ByteBuffer buffer, int body, int bytes) {
    if (download != null && !isMakingFile && !isEnding && download.isOf(peer, buffer, body)) {
      hasFailed |= bytes == 0;
      if (!hasFailed) {
        download.take(nowNanos, buffer, body, bytes);
      }
    }
  }

  /** Whether the disk works for it, so that it can't be left yet. */
  boolean isWriting() {
    return isMakingFile || (download != null && tables.writer().isWriting());
  }

  boolean isSilent(long nowNanos) {
    return download != null && !isEnding && download.isSilent(nowNanos);
  }

  /** Gives up the table at hand. Those that are whole stay for the next fetch. */
  void leave() {
    if (download != null) {
      tables.writer().giveUp();
      tables.end(table(), false);
      download = null;
    }
  }

  long nextDeadlineNanos() {
    return download == null || isMakingFile || isEnding
        ? TimerQueue.NONE
        : download.nextDeadlineNanos();
  }
}
