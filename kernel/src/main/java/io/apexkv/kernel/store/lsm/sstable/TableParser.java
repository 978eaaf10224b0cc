package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Derives the manifest's metadata of an SSTable from its payload, which has no footer. */
public final class TableParser {
  private final Consumer<ValueRef> onItem;
  private final GrowingBuffer window = new GrowingBuffer();
  private final GrowingBuffer lastKey = new GrowingBuffer();
  private final ValueRef item = new ValueRef();
  private final Crc crc = new Crc().begin();

  /** The payload offset of the next record. */
  private int offset;

  private ByteBuffer firstKey = KeySpan.OPEN;
  private int itemBytes;
  private int maxValueBytes;
  private boolean isInSection;
  private int secondaryOffset;
  private int secondaryEnd;
  private int topOffset;

  /**
   * @param onItem receives each value and tombstone
   */
  public TableParser(Consumer<ValueRef> onItem) {
    this.onItem = onItem;
  }

  /** Takes the next bytes of the payload. */
  public void add(ByteBuffer source, int from, int length) {
    window.add(source, from, length);
    ByteBuffer buffer = window.buffer();
    int at = 0;
    while (!isComplete() && window.length() - at >= Items.HEADER_BYTES) {
      int pageRest = SsTable.PAGE_BYTES - offset % SsTable.PAGE_BYTES;
      boolean isPadding =
          secondaryEnd == 0
              ? pageRest < Short.BYTES || buffer.getShort(at) == 0
              : buffer.get(at) == 0; // only rows follow, and they start with a flag
      int bytes = isPadding ? pageRest : Items.bytes(buffer, at);
      if (bytes > window.length() - at) {
        break;
      }
      if (!isPadding) {
        item.set(buffer, at);
        if (Items.isRow(buffer, at)) {
          addIndex();
        } else {
          addItem();
        }
      }
      crc.add(buffer, at, bytes);
      at += bytes;
      offset += bytes;
    }
    if (at > 0) {
      window.removeFirst(at);
    }
  }

  private void addItem() {
    firstKey = itemBytes == 0 ? KeySpan.keyOf(item) : firstKey;
    lastKey.set(item.buffer(), item.keyOffset(), item.keyLength());
    itemBytes += item.itemBytes();
    maxValueBytes = Math.max(maxValueBytes, item.length());
    onItem.accept(item);
    isInSection = true;
  }

  /**
   * An inline secondary index starts with an item that has the expiry flag, so its first u32
   * exceeds any offset. An indirect index has an item's size where the top index has a filter size
   * of 0.
   */
  private void addIndex() {
    boolean isInline = Integer.compareUnsigned(item.buffer().getInt(item.offset()), offset) > 0;
    if (isInSection) {
      isInSection = false;
    } else if (!isInline && item.buffer().getInt(item.offset() + Integer.BYTES) == 0) {
      topOffset = offset + Items.HEADER_BYTES;
    } else {
      int indirectBlocks = item.length() / SecondaryIndex.INDIRECT_BLOCK_BYTES;
      secondaryOffset = secondaryEnd == 0 ? offset : secondaryOffset;
      secondaryEnd =
          offset + (isInline ? item.itemBytes() : indirectBlocks * SecondaryIndex.BLOCK_BYTES);
    }
  }

  /** Whether the top index has ended the payload. */
  public boolean isComplete() {
    return topOffset > 0;
  }

  public ByteBuffer lastKey() {
    return KeySpan.copyOf(lastKey.buffer(), 0, lastKey.length());
  }

  /** The metadata of a complete table. Its secondary index gets the widest time bounds. */
  public SsTable table(FileId file, long sequence) {
    SecondaryIndex index =
        secondaryEnd == 0
            ? SecondaryIndex.NONE
            : new SecondaryIndex(secondaryOffset, secondaryEnd, secondaryOffset, 0, 0, Items.NEVER);
    return new SsTable(
        file,
        sequence,
        firstKey,
        0,
        itemBytes,
        topOffset,
        offset,
        crc.value(),
        maxValueBytes,
        index);
  }
}
