package io.apexkv.cli.backup;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableIterator;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** Iterates over one sorted run of a node's LSM tree, fetching its SSTables on demand. */
final class RemoteRunIterator {
  /** Reads byte ranges of a node's snapshots and SSTables. */
  interface RemoteFiles {
    /** The bytes at an offset; null if the node no longer has the file. */
    @Nullable
    ByteBuffer from(long sequence, long offset) throws BackupSources.SourceFailed;
  }

  private final RemoteFiles remoteFiles;
  private final Iterator<SsTable> tables;
  private final ValueRef head = new ValueRef();
  private final Crc crc = new Crc();
  private SsTable table;
  private TableIterator stream;
  private int fetchedBytes;

  RemoteRunIterator(SortedRun run, RemoteFiles remoteFiles) {
    this.remoteFiles = remoteFiles;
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
    ByteBuffer piece = remoteFiles.from(table.sequence(), fetchedBytes);
    if (piece == null) {
      throw new BackupSources.SourceFailed("it has one of its tables no more");
    }
    crc.add(piece, piece.position(), piece.remaining());
    stream.add(fetchedBytes, piece, piece.position(), piece.remaining());
    fetchedBytes += piece.remaining();
  }
}
