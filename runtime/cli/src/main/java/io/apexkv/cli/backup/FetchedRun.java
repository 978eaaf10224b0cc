package io.apexkv.cli.backup;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.SortedRun;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableIterator;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** The items of one run of a node, fetched as they are needed. */
final class FetchedRun {
  /** Gives pieces of snapshots and tables. */
  interface Pieces {
    /** Null if the node has that file no more. */
    @Nullable
    ByteBuffer from(long sequence, long offset) throws BackupSources.SourceFailed;
  }

  private final Pieces pieces;
  private final Iterator<SsTable> tables;
  private final ValueRef head = new ValueRef();
  private final Crc crc = new Crc();
  private SsTable table;
  private TableIterator stream;
  private int fetchedBytes;

  FetchedRun(SortedRun run, Pieces pieces) {
    this.pieces = pieces;
    tables = run.tables().iterator();
    table = tables.next();
    stream = new TableIterator(table);
  }

  /** The next item, valid until {@link #take}; null at the end. */
  @Nullable
  ValueRef head() throws BackupSources.SourceFailed {
    while (!stream.peek(head)) {
      if (fetchedBytes < table.payloadBytes()) {
        fetch();
      } else if (crc.value() != table.crc()) {
        throw new BackupSources.SourceFailed("one of its tables arrived with a wrong checksum");
      } else if (tables.hasNext()) {
        table = tables.next();
        stream = new TableIterator(table);
        fetchedBytes = 0;
        crc.begin();
      } else {
        return null;
      }
    }
    return head;
  }

  void take() {
    stream.advance();
  }

  private void fetch() throws BackupSources.SourceFailed {
    ByteBuffer piece = pieces.from(table.sequence(), fetchedBytes);
    if (piece == null) {
      throw new BackupSources.SourceFailed("it has one of its tables no more");
    }
    crc.add(piece, piece.position(), piece.remaining());
    stream.add(fetchedBytes, piece, piece.position(), piece.remaining());
    fetchedBytes += piece.remaining();
  }
}
