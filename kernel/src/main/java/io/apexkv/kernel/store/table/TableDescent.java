package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * A reader on its way through tables: from the top index to a section's index, and on to items. It
 * needs one block at a time, and waits for the disk if the cache lacks that.
 */
abstract class TableDescent implements BlockReads.Waiter {
  /** What the next block is. */
  enum Level {
    TOP,
    SECTION,
    ITEMS,
    /** There is none. */
    DONE
  }

  private final BlockReads reads;
  private final IndexBlock index = new IndexBlock();
  private @Nullable SortedTable table;
  private Level level = Level.DONE;
  private int offset;
  private int bytes;

  TableDescent(BlockReads reads) {
    this.reads = reads;
  }

  /** Chooses a block of an index, or goes elsewhere and returns -1. */
  abstract int choose(Level of, IndexBlock blocks);

  /** Takes a block of items, and goes elsewhere. */
  abstract void takeItems(ByteBuffer buffer, int from, int to);

  /** Whether a block that the cache lacks shall be read. If not, the way ends. */
  boolean waitsFor(Level of) {
    return true;
  }

  final SortedTable table() {
    return Objects.requireNonNull(table);
  }

  final void enter(SortedTable next) {
    table = next;
    level = Level.TOP;
    offset = next.topOffset();
    bytes = next.payloadBytes() - offset;
  }

  final void end() {
    table = null;
    level = Level.DONE;
  }

  /** Goes on with what the cache has, until the way ends or waits for the disk. */
  final void proceed() {
    BlockCache cache = reads.cache();
    while (level != Level.DONE) {
      long address = cache.find(table().sequence(), offset);
      if (address != BlockCache.NONE) {
        take(cache.buffer(address), BlockCache.offset(address));
      } else if (waitsFor(level)) {
        reads.block(table(), offset, bytes, this);
        return;
      }
    }
  }

  @Override
  public final void arrived(ByteBuffer buffer, int at) {
    take(buffer, at);
    proceed();
  }

  private void take(ByteBuffer buffer, int at) {
    if (level == Level.ITEMS) {
      takeItems(buffer, at, at + bytes);
      return;
    }
    index.wrap(buffer, at);
    int block = choose(level, index);
    if (block >= 0) {
      level = level == Level.TOP ? Level.SECTION : Level.ITEMS;
      offset = index.offset(block);
      bytes = index.bytes(block);
    }
  }
}
