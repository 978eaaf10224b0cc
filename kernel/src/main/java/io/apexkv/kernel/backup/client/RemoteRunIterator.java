package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableIterator;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.Iterator;

/** Iterates over one sorted run of a node's LSM tree, whose SSTables arrive in pieces. */
final class RemoteRunIterator {
  private final Iterator<SsTable> tables;
  private final ValueRef head = new ValueRef();
  private final Crc crc = new Crc();
  private SsTable table;
  private TableIterator stream;
  private int fetchedBytes;

  RemoteRunIterator(SortedRun run) {
    tables = run.tables().iterator();
    table = tables.next();
    stream = new TableIterator(table);
  }

  /** The next item, valid until {@link #take}; null if it {@link #needsPiece}, or at the end. */
  @Nullable
  ValueRef head() {
    while (!stream.peek(head)) {
      if (needsPiece() || !tables.hasNext()) {
        return null;
      }
      table = tables.next();
      stream = new TableIterator(table);
      fetchedBytes = 0;
      crc.begin();
    }
    return head;
  }

  void take() {
    stream.advance();
  }

  /** Whether the current table has bytes that were not added yet. */
  boolean needsPiece() {
    return fetchedBytes < table.payloadBytes();
  }

  long sequence() {
    return table.sequence();
  }

  int fetchedBytes() {
    return fetchedBytes;
  }

  /** Adds the next piece of the current table; false if it completes a wrong checksum. */
  boolean add(ByteBuffer piece) {
    crc.add(piece, piece.position(), piece.remaining());
    stream.add(fetchedBytes, piece, piece.position(), piece.remaining());
    fetchedBytes += piece.remaining();
    return needsPiece() || crc.value() == table.crc();
  }
}
