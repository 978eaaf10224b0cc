package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableIterator;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Reads a sorted run sequentially, for a compaction or a backup. It bypasses the block cache. */
final class RunIterator implements BlockReader.Waiter {
  private final SortedRun run;
  private final BlockReader reads;
  private final int readBytes;
  private final ValueRef item = new ValueRef();
  private int position;
  private TableIterator stream;

  /** Whether {@link #item} points at the next item. */
  private boolean hasItem;

  /** The read in flight, if {@link #pendingBytes} is positive. */
  private int pendingOffset;

  private int pendingBytes;
  private @Nullable TableIterator pendingStream;
  private boolean hasFailed;

  RunIterator(SortedRun run, BlockReader reads, int readBytes) {
    this.run = run;
    this.reads = reads;
    this.readBytes = readBytes;
    stream = new TableIterator(run.tables().getFirst());
  }

  boolean isAtEnd() {
    return position == run.tables().size();
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /** Whether the next {@link #item} has been read. Also starts read-ahead. */
  boolean isReady() {
    if (!hasItem) {
      hasItem = stream.peek(item);
      if (pendingBytes == 0 && !hasFailed && (!hasItem || stream.waitingBytes() < readBytes)) {
        readMore();
      }
    }
    return hasItem;
  }

  private void readMore() {
    SsTable table = run.tables().get(position);
    pendingOffset = stream.wantedOffset();
    pendingBytes =
        Math.min(readBytes - pendingOffset % SsTable.PAGE_BYTES, table.itemsEnd() - pendingOffset);
    pendingStream = stream;
    if (pendingBytes > 0) {
      reads.read(table, pendingOffset, pendingBytes, this);
    }
  }

  @Override
  public void arrived(ByteBuffer buffer, int at) {
    Objects.requireNonNull(pendingStream).add(pendingOffset, buffer, at, pendingBytes);
    pendingBytes = 0;
    hasItem = false; // its bytes have moved
  }

  @Override
  public void failed() {
    hasFailed = true;
  }

  /** The next item, if it {@link #isReady}. */
  ValueRef item() {
    return item;
  }

  void advance() {
    stream.advance();
    hasItem = false;
    if (stream.isAtEnd() && ++position < run.tables().size()) {
      stream = new TableIterator(run.tables().get(position));
    }
  }

  /** The unconsumed part of the run. The iterator must be ready, or at its end. */
  SortedRun remainder() {
    List<SsTable> tables = new ArrayList<>(run.tables().subList(position, run.tables().size()));
    if (!isAtEnd()) {
      tables.set(0, stream.remainder(item));
    }
    return SortedRun.of(run.number(), tables);
  }
}
