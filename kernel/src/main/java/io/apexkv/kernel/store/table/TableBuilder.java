package io.apexkv.kernel.store.table;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.TierRules;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;

/**
 * Makes the payload of one table from items in the order of their keys.
 *
 * <p>Items form <em>blocks</em>, which end where a page of the disk does: so a short item costs one
 * read of 4 KiB. Some blocks form a <em>section</em>, which ends with its index and filter. So no
 * lookup needs more than a few KiB of a table in memory. The {@link TableList} and the top index
 * come last.
 */
final class TableBuilder {
  /** The rest of a page stays empty if it is no longer, and the next item does not fit. */
  private static final int MOST_PADDING_BYTES = Sectors.PAYLOAD_BYTES;

  /** Three indexes, each with a row's header, some padding and a block more. */
  private static final int FRAME_BYTES =
      3 * (Items.HEADER_BYTES + IndexBlock.HEAD_BYTES + IndexBlock.ENTRY_BYTES + Long.BYTES);

  /** About as many as a piece has. */
  private static final int SKIPPED_HEADS = 128;

  private static final int NO_BLOCK = -1;

  private final Knobs knobs;
  private final int mostPayloadBytes;
  private final int sectionBlocks;
  private final int mostIndexBytes;
  private final GrowingBuffer out = new GrowingBuffer();
  private final IndexWriter section = new IndexWriter();
  private final IndexWriter top = new IndexWriter();
  private final long[] hashes =
      new long
          [Knob.TABLE_SECTION_KEYS.defaultValue()
              + SortedTable.PAGE_BYTES / Items.HEADER_BYTES
              + 1];
  private final ListWriter listed;
  private final int mostHeadsBytes;
  private final GrowingBuffer lastKey = new GrowingBuffer();

  private ByteBuffer firstKey = KeySpan.OPEN;
  private int sectionKeys;
  private int blockOffset = NO_BLOCK;
  private int itemBytes;
  private int mostValueBytes;
  private TableList list = TableList.NONE;
  private int topOffset;

  /** Payload that has left {@link #out}. */
  private int writtenBytes;

  /**
   * @param chunkBytes bounds the indexes, because each must fit into the cache. It also bounds the
   *     list, which is sorted on the heap
   */
  TableBuilder(int mostPayloadBytes, int chunkBytes, TierRules rules, Knobs knobs) {
    this.knobs = knobs;
    this.mostPayloadBytes = mostPayloadBytes;
    listed = new ListWriter(rules);
    mostHeadsBytes = chunkBytes - TableList.PIECE_BYTES;
    mostIndexBytes = Math.min(64 << 10, chunkBytes / 16);
    sectionBlocks =
        Math.min(knobs.get(Knob.TABLE_SECTION_BLOCKS), chunkBytes / (4 * Sectors.BLOCK_BYTES));
  }

  /** The most payload that a table with only this item has. */
  static int mostBytesAlone(ValueRef item, TierRules rules) {
    return mostBytes(item) + new ListWriter(rules).mostBytes(item);
  }

  /** The most that an item adds, with all that it may bring along but its head in the list. */
  private static int mostBytes(ValueRef item) {
    return MOST_PADDING_BYTES + item.itemBytes() + 2 * item.keyLength() + FRAME_BYTES + 32;
  }

  boolean isEmpty() {
    return itemBytes == 0;
  }

  boolean fits(ValueRef item) {
    int owedBytes =
        section.bytes() + KeyFilter.bytes(sectionKeys) + top.bytes() + listed.mostBytes(item);
    return offset() + owedBytes + mostBytes(item) - 2 * IndexBlock.HEAD_BYTES <= mostPayloadBytes
        && top.bytes() < 4 * mostIndexBytes
        && listed.headsBytes() < mostHeadsBytes;
  }

  /** Adds an item that {@link #fits}. */
  void add(ValueRef item) {
    Check.that(
        item.compareKey(lastKey.buffer(), 0, lastKey.length()) > 0, "the keys of a table ascend");
    int bytes = item.itemBytes();
    if (bytes > pageRest() || offset() - blockOffset >= SortedTable.PAGE_BYTES || isAtPage()) {
      endBlock();
    }
    if (blockOffset == NO_BLOCK) {
      beginBlock(item);
    }
    out.add(item);
    listed.add(item);
    hashes[sectionKeys++] = KeyFilter.hash(item.buffer(), item.keyOffset(), item.keyLength());
    lastKey.set(item.buffer(), item.keyOffset(), item.keyLength());
    itemBytes += bytes;
    mostValueBytes = Math.max(mostValueBytes, item.length());
  }

  private void beginBlock(ValueRef first) {
    if (!knobs.hasLeft(Knob.TABLE_SECTION_BLOCKS, sectionBlocks - section.count())
        || !knobs.allows(Knob.TABLE_SECTION_KEYS, sectionKeys)
        || section.bytes() >= mostIndexBytes) {
      endSection();
    }
    if (first.itemBytes() > pageRest() && pageRest() <= MOST_PADDING_BYTES) {
      pad();
    }
    firstKey = isEmpty() ? KeySpan.keyOf(first) : firstKey;
    int keyBytes = isEmpty() ? first.keyLength() : distinctBytes(first);
    if (section.count() == 0) {
      top.open(first.buffer(), first.keyOffset(), keyBytes);
    }
    section.open(first.buffer(), first.keyOffset(), keyBytes);
    blockOffset = offset();
  }

  /** The shortest beginning of a key that is above the last key. */
  private int distinctBytes(ValueRef item) {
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

  /** An index is the value of a row, so that whoever reads all items can step over it. */
  private int addIndex(IndexWriter index, int keys) {
    padForRow();
    int row = out.extend(Items.HEADER_BYTES);
    Items.beginRow(out.buffer(), row, KeySpan.OPEN, index.bytes() + KeyFilter.bytes(keys));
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

  /** No more items come. There was one at least. */
  void end() {
    endBlock();
    endSection();
  }

  /**
   * Adds the next piece of what follows the items; false if all is there.
   *
   * @param firstMillis no key of the group expires earlier, so the list leaves such items out
   */
  boolean finish(long firstMillis) {
    if (topOffset > 0) {
      return false;
    }
    if (listed.isEmpty()) {
      topOffset = addIndex(top, 0);
    } else if (list.end() == 0 && listed.firstMillis() < firstMillis) {
      for (int i = 0; i < SKIPPED_HEADS && listed.firstMillis() < firstMillis; i++) {
        listed.removeFirst();
      }
    } else {
      addPiece();
    }
    return true;
  }

  private void addPiece() {
    if (list.end() == 0) {
      padForRow();
      list = listed.list(offset(), offset(), listed.firstMillis());
    }
    listed.writePiece(out);
    list = listed.list(list.offset(), offset(), list.frontMillis());
  }

  /** Payload that waits for {@link #write}. */
  int waitingBytes() {
    return out.length();
  }

  /** Gives a writer as much of it as that has room for. */
  void write(SnapshotWriter writer) {
    int bytes = Math.min(out.length(), writer.roomBytes());
    if (bytes > 0) {
      writer.add(out.buffer(), 0, bytes);
      out.removeFirst(bytes);
      writtenBytes += bytes;
    }
  }

  /** The table that has ended, and is written. */
  SortedTable table(FileId file, long sequence, int crc) {
    return new SortedTable(
        file, sequence, firstKey, 0, itemBytes, topOffset, writtenBytes, crc, mostValueBytes, list);
  }

  private int offset() {
    return writtenBytes + out.length();
  }

  private int pageRest() {
    return SortedTable.PAGE_BYTES - offset() % SortedTable.PAGE_BYTES;
  }

  private boolean isAtPage() {
    return offset() % SortedTable.PAGE_BYTES == 0;
  }
}
