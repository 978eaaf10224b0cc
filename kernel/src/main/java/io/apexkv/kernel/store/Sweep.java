package io.apexkv.kernel.store;

import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Check;
import java.nio.ByteBuffer;

/**
 * Gives each item of a {@link HashTable} once, as it was when the sweep began, although the table
 * changes meanwhile.
 *
 * <p>Items lie at multiples of 8, so the last bits of an address are free. In the table, the last
 * one is the entry's <i>epoch</i>. It flips when a sweep begins, and then each entry of the old
 * epoch is given and gets the new one: when the walk comes to it, or directly before it changes.
 * New entries have the new epoch from the start.
 *
 * <p>The walk visits the pages in the order of their hashes. Splits and merges keep this order and
 * the epochs, so a number is enough to know how far the walk is. A page may be walked twice; it has
 * no old entries then. Overflow pages come last, since entries move into them and never back.
 */
final class Sweep {

  /** The next bit of an entry: a spill has copied its item, which has not changed since. */
  static final long MARK = 2;

  /** The third bit: the key was created in this memtable, and no flush has copied it since. */
  static final long UNFLUSHED = 4;

  private static final long EPOCH = 1;
  private static final long ADDRESS = -8;
  private static final ItemSink NOBODY = (buffer, offset, length) -> {};

  private final HashTable table;
  private ItemSink sink = NOBODY;
  private long epoch;
  private boolean walking;

  /** Pages of lower hashes have no old entries. */
  private long nextHash;

  private boolean inOverflow;

  /** No sweep yet, of an empty table. */
  Sweep(HashTable table) {
    this.table = table;
  }

  /** The address of a table's entry, without its epoch. */
  static long address(long entry) {
    return entry & ADDRESS;
  }

  /** What the table has for an address that is inserted now. */
  long entry(long address) {
    return address | epoch;
  }

  boolean isWalking() {
    return walking;
  }

  void begin(ItemSink newSink) {
    Check.that(!walking, "one sweep ends before the next begins");
    sink = newSink;
    epoch ^= EPOCH;
    walking = true;
    nextHash = 0;
    inOverflow = false;
  }

  /** Gives nothing more; the walk goes on, since all entries need the same epoch at its end. */
  void giveUp() {
    sink = NOBODY;
  }

  /** To be called before an item changes: gives it if that is still to be done, and unmarks it. */
  void beforeChange(long location) {
    long entry = table.addressAt(location);
    if (isOld(entry)) {
      table.setAddressAt(location, (entry ^ EPOCH) & ~MARK);
      give(entry);
    } else if ((entry & MARK) != 0) {
      table.setAddressAt(location, entry & ~MARK);
    }
  }

  /**
   * Walks on.
   *
   * @param budgetBytes of items and pages; the last one may exceed it
   * @return true at the end
   */
  boolean walk(int budgetBytes) {
    int left = budgetBytes;
    while (walking && left > 0) {
      if (table.pages() == 0) {
        walking = false;
      } else if (inOverflow) {
        left = walkOverflow(left);
      } else {
        left = walkNextPage(left);
      }
    }
    if (!walking) {
      sink = NOBODY;
    }
    return !walking;
  }

  private int walkNextPage(int budgetBytes) {
    int page = table.pageOf(nextHash);
    int left = walkPage(page, budgetBytes);
    if (left > 0) {
      // The first hash behind the page's, or 0 behind the last one.
      nextHash = (nextHash | -1L >>> table.pageDepth(page)) + 1;
      inOverflow = nextHash == 0;
    }
    return left - MemoryPools.PAGE_BYTES;
  }

  /** Walks all overflow pages: there are hardly ever any, and their order changes. */
  private int walkOverflow(int budgetBytes) {
    int left = budgetBytes;
    int page = table.firstOverflow();
    while (page >= 0 && left > 0) {
      left = walkPage(page, left);
      page = table.nextOverflow(page);
    }
    walking = left <= 0;
    return left;
  }

  /**
   * Gives a page's old items; returns what is left of the budget, and more than 0 if it was enough
   * for all.
   */
  private int walkPage(int page, int budgetBytes) {
    long pageAddress = table.pageAddress(page);
    ByteBuffer buffer = table.slabs().buffer(pageAddress);
    int offset = Blocks.offset(pageAddress);
    int left = budgetBytes;
    for (int slot = 0; slot < TablePage.SLOTS && left > 0; slot++) {
      long entry = TablePage.address(buffer, offset, slot);
      if (isOld(entry)) {
        TablePage.setAddress(buffer, offset, slot, entry ^ EPOCH);
        left -= give(entry);
      }
    }
    return left;
  }

  void audit(long entry) {
    Check.that(walking || !isOld(entry), "a sweep that has ended has met every item");
  }

  private boolean isOld(long entry) {
    return (entry & EPOCH) != epoch && entry != Blocks.NONE;
  }

  private int give(long entry) {
    long address = address(entry);
    ByteBuffer buffer = table.slabs().buffer(address);
    int length = Items.bytes(buffer, Blocks.offset(address));
    sink.item(buffer, Blocks.offset(address), length);
    return length;
  }
}
