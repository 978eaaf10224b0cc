package io.apexkv.kernel.store.table;

import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Reads the items of a table that count, from payload that comes in order. It needs no index. */
public final class TableStream {
  private final SortedTable table;
  private final GrowingBuffer window = new GrowingBuffer();

  /** Where the next item begins, in the window and in the payload. */
  private int from;

  private int offset;
  private int leftItemBytes;

  public TableStream(SortedTable table) {
    this.table = table;
    offset = table.fromOffset();
    leftItemBytes = table.itemBytes();
  }

  /** The first byte of the payload that has not come. */
  public int wantedOffset() {
    return offset + waitingBytes();
  }

  int waitingBytes() {
    return window.length() - from;
  }

  /** Takes a piece of the payload that begins at or before the {@link #wantedOffset}. */
  public void add(int pieceOffset, ByteBuffer buffer, int at, int length) {
    int known = wantedOffset() - pieceOffset;
    if (known < length) {
      window.removeFirst(from);
      from = 0;
      window.add(buffer, at + known, length - known);
    }
  }

  public boolean isAtEnd() {
    return leftItemBytes <= 0;
  }

  /** Points at the next item; false if it has not come whole. Valid until the next piece. */
  public boolean peek(ValueRef item) {
    ByteBuffer buffer = window.buffer();
    while (waitingBytes() >= Items.HEADER_BYTES) {
      int pageRest = SortedTable.PAGE_BYTES - offset % SortedTable.PAGE_BYTES;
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

  /** Steps behind the item that {@link #peek} has shown. */
  public void take() {
    int bytes = Items.bytes(window.buffer(), from);
    leftItemBytes -= bytes;
    skip(bytes);
  }

  private void skip(int bytes) {
    from += bytes;
    offset += bytes;
  }

  /** The table from the item on that {@link #peek} has shown. */
  SortedTable rest(ValueRef item) {
    return table.from(KeySpan.keyOf(item), offset, leftItemBytes);
  }
}
