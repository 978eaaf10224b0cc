package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;

/**
 * Builds one SSTable from items in key order.
 *
 * <p>Data blocks end at disk page boundaries, so a small item costs one 4 KiB read. Several blocks
 * form a <em>section</em>, which ends with its index block and Bloom filter. So a lookup needs only
 * a few KiB of a table in memory. The {@link SecondaryIndex} and the top index come last.
 */
public final class TableBuilder {
  /** A page is padded if the next item does not fit, and at most this much is left. */
  private static final int MAX_PADDING_BYTES = Sectors.PAYLOAD_BYTES;

  /** Three indexes, each with a row's header, some padding and a block more. */
  private static final int FRAME_BYTES =
      3 * (Items.HEADER_BYTES + IndexBlock.HEADER_BYTES + IndexBlock.ENTRY_BYTES + Long.BYTES);

  /** Stale index entries that one step skips: about one block. */
  private static final int SKIPPED_ENTRIES = 128;

  private static final int NO_BLOCK = -1;

  /** A block grows beyond a page rather than end with a separator above this fraction of it. */
  private static final int SEPARATOR_DIVISOR = 16;

  private final Knobs knobs;
  private final int maxPayloadBytes;
  private final int sectionBlocks;
  private final int maxIndexBytes;
  private final int maxBlockBytes;
  private final GrowingBuffer out = new GrowingBuffer();
  private final IndexBlockBuilder section = new IndexBlockBuilder();
  private final IndexBlockBuilder top = new IndexBlockBuilder();
  private final long[] hashes =
      new long
          [Knob.TABLE_SECTION_KEYS.defaultValue() + 2 * SsTable.PAGE_BYTES / Items.HEADER_BYTES];
  private final SecondaryIndexBuilder secondary;
  private final int maxEntriesBytes;
  private final GrowingBuffer lastKey = new GrowingBuffer();

  private ByteBuffer firstKey = KeySpan.OPEN;
  private int sectionKeys;
  private int blockOffset = NO_BLOCK;
  private int itemBytes;
  private int maxValueBytes;
  private SecondaryIndex secondaryIndex = SecondaryIndex.NONE;
  private int topOffset;

  /** Payload that has left {@link #out}. */
  private int writtenBytes;

  /**
   * @param chunkBytes bounds the indexes, because each must fit into the cache. It also bounds the
   *     list, which is sorted on the heap
   */
  public TableBuilder(int maxPayloadBytes, int chunkBytes, KeySchema schema, Knobs knobs) {
    this.knobs = knobs;
    this.maxPayloadBytes = maxPayloadBytes;
    secondary = new SecondaryIndexBuilder(schema);
    maxEntriesBytes = chunkBytes - SecondaryIndex.BLOCK_BYTES;
    maxIndexBytes = Math.min(64 << 10, chunkBytes / 16);
    maxBlockBytes = Math.min(SsTable.MAX_SHARED_BLOCK_BYTES, chunkBytes / 4);
    sectionBlocks =
        Math.min(knobs.get(Knob.TABLE_SECTION_BLOCKS), chunkBytes / (4 * Sectors.BLOCK_BYTES));
  }

  /** The most payload that a table with only this item has. */
  public static int maxBytesAlone(ValueRef item, KeySchema schema) {
    int indirectBytes = schema.isIndexed(item) ? 2 * SecondaryIndex.INDIRECT_BLOCK_BYTES : 0;
    return maxBytes(item) + new SecondaryIndexBuilder(schema).maxBytes(item) + indirectBytes;
  }

  /** An upper bound for what an item adds, with padding and indexes, except the secondary index. */
  private static int maxBytes(ValueRef item) {
    return MAX_PADDING_BYTES + item.itemBytes() + 2 * item.keyLength() + FRAME_BYTES + 32;
  }

  /** Estimates the payload of the next table, if its items resemble the first item. */
  public static long expectedBytes(
      ValueRef first, long remainingBytes, int chunkBytes, KeySchema schema) {
    long bytes = remainingBytes;
    if (schema.isIndexed(first)) { // the table ends when its index entries fill a chunk
      bytes =
          Math.min(
              bytes, (long) chunkBytes * first.itemBytes() / (first.itemBytes() - first.length()));
    }
    return bytes + bytes / 4 + SsTable.PAGE_BYTES;
  }

  /** Permits an {@linkplain SsTable#hasIndirectIndex indirect} index, which needs level 3. */
  public void allowIndirectIndex() {
    secondary.allowIndirect(knobs.get(Knob.INDEX_INLINE_BYTES));
  }

  public boolean isEmpty() {
    return itemBytes == 0;
  }

  public boolean fits(ValueRef item) {
    int owedBytes =
        section.bytes() + BloomFilter.bytes(sectionKeys) + top.bytes() + secondary.maxBytes(item);
    return offset() + owedBytes + maxBytes(item) - 2 * IndexBlock.HEADER_BYTES <= maxPayloadBytes
        && top.bytes() < 4 * maxIndexBytes
        && secondary.entriesBytes() < maxEntriesBytes;
  }

  /** Adds an item that {@link #fits}. */
  public void add(ValueRef item) {
    Check.that(
        item.compareKey(lastKey.buffer(), 0, lastKey.length()) > 0, "the keys of a table ascend");
    Check.that(!item.isTruncated(), "a table has whole items");
    int bytes = item.itemBytes();
    boolean isPageFull =
        bytes > pageRest() || offset() - blockOffset >= SsTable.PAGE_BYTES || isAtPage();
    if (isPageFull && !extendsBlock(item)) {
      endBlock();
    }
    if (blockOffset == NO_BLOCK) {
      beginBlock(item);
    }
    secondary.add(item, offset());
    out.add(item);
    hashes[sectionKeys++] = BloomFilter.hash(item.buffer(), item.keyOffset(), item.keyLength());
    lastKey.set(item.buffer(), item.keyOffset(), item.keyLength());
    itemBytes += bytes;
    maxValueBytes = Math.max(maxValueBytes, item.length());
  }

  /** Keys with a long common prefix get longer blocks, or the index would repeat most keys. */
  private boolean extendsBlock(ValueRef item) {
    int blockBytes = offset() - blockOffset;
    return blockOffset != NO_BLOCK
        && blockBytes + item.itemBytes() <= maxBlockBytes
        && pageRest() >= Short.BYTES // else readers expect padding
        && separatorBytes(item) > Math.max(blockBytes, SsTable.PAGE_BYTES) / SEPARATOR_DIVISOR;
  }

  private void beginBlock(ValueRef first) {
    if (!knobs.hasLeft(Knob.TABLE_SECTION_BLOCKS, sectionBlocks - section.count())
        || !knobs.allows(Knob.TABLE_SECTION_KEYS, sectionKeys)
        || section.bytes() >= maxIndexBytes) {
      endSection();
    }
    if (first.itemBytes() > pageRest() && pageRest() <= MAX_PADDING_BYTES) {
      pad();
    }
    firstKey = isEmpty() ? KeySpan.keyOf(first) : firstKey;
    int keyBytes = isEmpty() ? first.keyLength() : separatorBytes(first);
    if (section.count() == 0) {
      top.open(first.buffer(), first.keyOffset(), keyBytes);
    }
    section.open(first.buffer(), first.keyOffset(), keyBytes);
    blockOffset = offset();
  }

  /** The length of the shortest prefix of a key that is above the previous key. */
  private int separatorBytes(ValueRef item) {
    int same = 0;
    while (same < lastKey.length()
        && lastKey.buffer().get(same) == item.buffer().get(item.keyOffset() + same)) {
      same++;
    }
    return same + 1;
  }

  private void endBlock() {
    if (blockOffset != NO_BLOCK) {
      section.close(blockOffset, offset() - blockOffset);
      blockOffset = NO_BLOCK;
    }
  }

  private void endSection() {
    int indexOffset = addIndex(section, sectionKeys);
    top.close(indexOffset, offset() - indexOffset);
    sectionKeys = 0;
  }

  /** An index block is framed as a row, so that a sequential reader can skip it. */
  private int addIndex(IndexBlockBuilder index, int keys) {
    padForRow();
    int row = out.extend(Items.HEADER_BYTES);
    Items.beginRow(out.buffer(), row, KeySpan.OPEN, index.bytes() + BloomFilter.bytes(keys));
    Items.setHistory(out.buffer(), row, 0, 0);
    int indexOffset = offset();
    index.moveTo(out, hashes, keys);
    return indexOffset;
  }

  private void padForRow() {
    if (pageRest() < Short.BYTES) {
      pad();
    }
  }

  private void pad() {
    int bytes = pageRest();
    int at = out.extend(bytes);
    Bytes.zero(out.buffer(), at, bytes);
  }

  /** Ends the data blocks. The table has at least one item. */
  public void end() {
    endBlock();
    endSection();
  }

  /**
   * Adds the next block after the data; false if the table is complete.
   *
   * @param firstMillis no live key expires earlier, so earlier index entries are omitted
   */
  public boolean finish(long firstMillis) {
    if (topOffset > 0) {
      return false;
    }
    if (secondary.isEmpty()) {
      topOffset = addIndex(top, 0);
    } else if (secondaryIndex.end() == 0 && secondary.firstMillis() < firstMillis) {
      for (int i = 0; i < SKIPPED_ENTRIES && secondary.firstMillis() < firstMillis; i++) {
        secondary.removeFirst();
      }
    } else {
      addSecondaryBlock();
    }
    return true;
  }

  private void addSecondaryBlock() {
    if (secondaryIndex.end() == 0) {
      padForRow();
      secondaryIndex = secondary.secondaryIndex(offset(), offset(), secondary.firstMillis());
    }
    secondary.writeBlock(out);
    int end = offset();
    if (secondary.isIndirect()) {
      knobs.reached(Knob.INDEX_INLINE_BYTES);
      end = secondaryIndex.end() + SecondaryIndex.BLOCK_BYTES;
    }
    secondaryIndex =
        secondary.secondaryIndex(secondaryIndex.offset(), end, secondaryIndex.liveMillis());
  }

  /** Payload that waits for {@link #write}. */
  public int waitingBytes() {
    return out.length();
  }

  /** Moves as much payload to the writer as fits. */
  public void write(SnapshotWriter writer) {
    int bytes = Math.min(out.length(), writer.roomBytes());
    if (bytes > 0) {
      writer.add(out.buffer(), 0, bytes);
      out.removeFirst(bytes);
      writtenBytes += bytes;
    }
  }

  /** The metadata of the finished table. */
  public SsTable table(FileId file, long sequence, int crc) {
    return new SsTable(
        file,
        sequence,
        firstKey,
        0,
        itemBytes,
        topOffset,
        writtenBytes,
        crc,
        maxValueBytes,
        secondaryIndex);
  }

  private int offset() {
    return writtenBytes + out.length();
  }

  private int pageRest() {
    return SsTable.PAGE_BYTES - offset() % SsTable.PAGE_BYTES;
  }

  private boolean isAtPage() {
    return offset() % SsTable.PAGE_BYTES == 0;
  }
}
