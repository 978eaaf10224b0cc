package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Decodes the live items of an SSTable from sequential reads, without its index. */
public final class TableIterator {
  private final SsTable table;
  private final GrowingBuffer window = new GrowingBuffer();

  /** Where the next item begins, in the window and in the payload. */
  private int from;

  private int offset;
  private int leftItemBytes;

  public TableIterator(SsTable table) {
    this.table = table;
    offset = table.fromOffset();
    leftItemBytes = table.itemBytes();
  }

  /** The payload offset to read next. */
  public int wantedOffset() {
    return offset + waitingBytes();
  }

  public int waitingBytes() {
    return window.length() - from;
  }

  /** Adds payload that starts at or before the {@link #wantedOffset}. */
  public void add(int payloadOffset, ByteBuffer buffer, int at, int length) {
    int known = wantedOffset() - payloadOffset;
    if (known < length) {
      window.removeFirst(from);
      from = 0;
      window.add(buffer, at + known, length - known);
    }
  }

  public boolean isAtEnd() {
    return leftItemBytes <= 0;
  }

  /** Points at the next item, until the next {@link #add}; false if more payload is needed. */
  public boolean peek(ValueRef item) {
    ByteBuffer buffer = window.buffer();
    while (waitingBytes() >= Items.HEADER_BYTES) {
      int pageRest = SsTable.PAGE_BYTES - offset % SsTable.PAGE_BYTES;
      boolean isPadding = pageRest < Short.BYTES || buffer.getShort(from) == 0;
      int bytes = isPadding ? pageRest : Items.bytes(buffer, from);
      if (bytes > waitingBytes()) {
        return false;
      }
      if (!isPadding && !Items.isRow(buffer, from)) {
        item.set(buffer, from);
        return true;
      }
      skip(bytes);
    }
    return false;
  }

  /** Moves past the item that {@link #peek} returned. */
  public void advance() {
    int bytes = Items.bytes(window.buffer(), from);
    leftItemBytes -= bytes;
    skip(bytes);
  }

  /** The payload offset of the first record that was not consumed. */
  public int offset() {
    return offset;
  }

  /** Continues at the start of a later record, after items of this total size. */
  public void skipTo(int newOffset, int itemBytes) {
    window.clear();
    from = 0;
    offset = newOffset;
    leftItemBytes -= itemBytes;
  }

  private void skip(int bytes) {
    from += bytes;
    offset += bytes;
  }

  /** The table trimmed to start at the item that {@link #peek} returned. */
  public SsTable remainder(ValueRef item) {
    return table.from(KeySpan.keyOf(item), offset, leftItemBytes);
  }
}
