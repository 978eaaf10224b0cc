package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.BloomFilter;
import io.apexkv.kernel.store.lsm.sstable.IndexBlock;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads the intact items of a corrupt SSTable in key order, and collects the key ranges of the
 * unreadable items. It needs the table's indexes only to continue after a corrupt sector.
 */
final class SalvageIterator {
  /**
   * A key range whose items are unreadable.
   *
   * @param blockStart the key from which scans need the corrupt block
   * @param section has the Bloom filter of these items; null if it is corrupt too
   */
  record Gap(KeySpan span, ByteBuffer blockStart, @Nullable IndexBlock section) {
    /** This gap, with the intact start of its block. */
    Gap wholeBlock() {
      return new Gap(span.from(blockStart), blockStart, section);
    }

    boolean mayContain(ByteBuffer key, int offset, int length) {
      return span.contains(key, offset, length)
          && (section == null || section.mayContain(BloomFilter.hash(key, offset, length)));
    }
  }

  private final SsTable table;
  private final ByteBuffer upper;
  private final BlockReader reads;
  private final int maxSectors;
  private final TableIterator stream;
  private final List<Gap> gaps = new ArrayList<>();
  private final TreeSet<ByteBuffer> boundaries = new TreeSet<>(KeySpan::compare);

  /** All lower keys were returned, or are in a gap. */
  private final GrowingBuffer lower = new GrowingBuffer();

  /** The length of the next read. It shrinks after a failure, to isolate the corrupt sector. */
  private int sectors;

  private boolean isReading;
  private boolean isAtEnd;

  /**
   * @param upper the first key of the run's next table; empty if there is none
   */
  SalvageIterator(SsTable table, ByteBuffer upper, BlockReader reads, int chunkBytes) {
    this.table = table;
    this.upper = upper;
    this.reads = reads;
    maxSectors = Math.min(chunkBytes / 4, 256 << 10) / Sectors.SECTOR_BYTES;
    sectors = maxSectors;
    stream = new TableIterator(table);
    lower.set(table.firstKey(), 0, table.firstKey().capacity());
    boundaries.add(table.firstKey());
  }

  /** The gaps so far, in key order. */
  List<Gap> gaps() {
    return gaps;
  }

  /** The next key at which a scan may begin to need a corrupt block; null if there is none. */
  @Nullable
  ByteBuffer boundaryAfter(ByteBuffer key) {
    return boundaries.higher(key);
  }

  TableSource.Next peek(ValueRef item) {
    if (isReading) {
      return TableSource.Next.WAIT;
    }
    isAtEnd |= stream.isAtEnd();
    if (!isAtEnd && stream.peek(item)) {
      return TableSource.Next.ITEM;
    }
    if (isAtEnd || stream.wantedOffset() >= table.itemsEnd()) {
      return TableSource.Next.END;
    }
    readItems(stream.wantedOffset());
    return TableSource.Next.WAIT;
  }

  /** Moves past the item that {@link #peek} returned. */
  void advance(ValueRef item) {
    lower.set(item.buffer(), item.keyOffset(), item.keyLength());
    int end = lower.extend(1);
    lower.buffer().put(end, (byte) 0);
    stream.advance();
  }

  private void readItems(int offset) {
    int bytes =
        Math.min(
            sectors * Sectors.PAYLOAD_BYTES - offset % Sectors.PAYLOAD_BYTES,
            table.itemsEnd() - offset);
    read(
        offset,
        bytes,
        payload -> {
          if (payload != null) {
            stream.add(offset, payload, 0, bytes);
            sectors = Math.min(2 * sectors, maxSectors);
          } else if (sectors > 1) {
            sectors = 1;
          } else {
            readIndex(
                table.topOffset(), table.payloadBytes() - table.topOffset(), this::findSection);
          }
        });
  }

  private void findSection(@Nullable IndexBlock top) {
    if (top == null) {
      addGap(KeySpan.OPEN, upper, null);
    }
    int section = top == null ? -1 : firstUnread(top);
    if (top == null || section < 0) {
      isAtEnd = true;
      return;
    }
    boundaries.add(top.key(section));
    KeySpan keys = keysOf(top, section, upper);
    int end = top.offset(section) + top.bytes(section);
    if (top.offset(section) - stream.offset() < 2 * Items.HEADER_BYTES) {
      stream.skipTo(end, 0); // no item fits before the header of the index block
    } else {
      readIndex(top.offset(section), top.bytes(section), index -> skipBlock(index, keys, end));
    }
  }

  private void skipBlock(@Nullable IndexBlock section, KeySpan sectionKeys, int sectionEnd) {
    if (section == null) {
      addGap(sectionKeys.lower(), sectionKeys.upper(), null);
      stream.skipTo(sectionEnd, 0);
      return;
    }
    int block = firstUnread(section);
    if (section.offset(block) > stream.offset()) {
      stream.skipTo(section.offset(block), 0); // padding
      return;
    }
    KeySpan keys = keysOf(section, block, sectionKeys.upper());
    boundaries.add(keys.lower());
    addGap(keys.lower(), keys.upper(), section);
    int end = section.offset(block) + section.bytes(block);
    stream.skipTo(end, end - stream.offset());
  }

  /** The first block of an index that ends after the position; -1 if there is none. */
  private int firstUnread(IndexBlock index) {
    for (int block = 0; block < index.count(); block++) {
      if (index.offset(block) + index.bytes(block) > stream.offset()) {
        return block;
      }
    }
    return -1;
  }

  private static KeySpan keysOf(IndexBlock index, int block, ByteBuffer indexUpper) {
    return new KeySpan(
        index.key(block), block + 1 < index.count() ? index.key(block + 1) : indexUpper, false);
  }

  private void addGap(ByteBuffer from, ByteBuffer to, @Nullable IndexBlock section) {
    ByteBuffer first = KeySpan.max(from, KeySpan.copyOf(lower.buffer(), 0, lower.length()));
    gaps.add(new Gap(new KeySpan(first, to, false), KeySpan.max(from, table.firstKey()), section));
  }

  private void readIndex(int offset, int bytes, Consumer<@Nullable IndexBlock> then) {
    read(
        offset,
        bytes,
        payload -> {
          IndexBlock index = null;
          if (payload != null) {
            index = new IndexBlock();
            index.wrap(KeySpan.copyOf(payload, 0, bytes), 0);
          }
          then.accept(index);
        });
  }

  private void read(int offset, int bytes, Consumer<@Nullable ByteBuffer> then) {
    isReading = true;
    reads.read(
        table,
        offset,
        bytes,
        new BlockReader.Waiter() {
          @Override
          public void arrived(ByteBuffer buffer, int at) {
            isReading = false;
            then.accept(buffer.slice(at, bytes));
          }

          @Override
          public void failed() {
            isReading = false;
            then.accept(null);
          }
        });
  }
}
