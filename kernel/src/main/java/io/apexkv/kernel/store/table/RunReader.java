package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Reads the items of a run from its beginning, for a merge. The cache is left alone. */
final class RunReader implements BlockReads.Waiter {
  private final SortedRun run;
  private final BlockReads reads;
  private final int readBytes;
  private final ValueRef head = new ValueRef();
  private int place;
  private TableStream stream;

  /** Whether {@link #head} points at the next item. */
  private boolean hasHead;

  /** The read under way, if it has any bytes, and the stream that it is for. */
  private int askedOffset;

  private int askedBytes;
  private @Nullable TableStream askedStream;
  private boolean hasFailed;

  RunReader(SortedRun run, BlockReads reads, int readBytes) {
    this.run = run;
    this.reads = reads;
    this.readBytes = readBytes;
    stream = new TableStream(run.tables().getFirst());
  }

  boolean isAtEnd() {
    return place == run.tables().size();
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /** Whether the {@link #head} has come. It reads ahead. */
  boolean isReady() {
    if (!hasHead) {
      hasHead = stream.peek(head);
      if (askedBytes == 0 && !hasFailed && (!hasHead || stream.waitingBytes() < readBytes)) {
        readOn();
      }
    }
    return hasHead;
  }

  private void readOn() {
    SortedTable table = run.tables().get(place);
    askedOffset = stream.wantedOffset();
    askedBytes =
        Math.min(readBytes - askedOffset % SortedTable.PAGE_BYTES, table.itemsEnd() - askedOffset);
    askedStream = stream;
    if (askedBytes > 0) {
      reads.read(table, askedOffset, askedBytes, this);
    }
  }

  @Override
  public void arrived(ByteBuffer buffer, int at) {
    Objects.requireNonNull(askedStream).add(askedOffset, buffer, at, askedBytes);
    askedBytes = 0;
    hasHead = false; // its bytes have moved
  }

  @Override
  public void failed() {
    hasFailed = true;
  }

  /** The next item, if it {@link #isReady}. */
  ValueRef head() {
    return head;
  }

  void take() {
    stream.take();
    hasHead = false;
    if (stream.isAtEnd() && ++place < run.tables().size()) {
      stream = new TableStream(run.tables().get(place));
    }
  }

  /** The run without the items that were taken. It {@link #isReady}, or at its end. */
  SortedRun rest() {
    List<SortedTable> tables = new ArrayList<>(run.tables().subList(place, run.tables().size()));
    if (!isAtEnd()) {
      tables.set(0, stream.rest(head));
    }
    return SortedRun.of(run.number(), tables);
  }
}
