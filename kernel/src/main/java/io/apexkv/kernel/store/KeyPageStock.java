package io.apexkv.kernel.store;

import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Check;

/**
 * The memory of one {@link OrderedKeys}. It holds as many pages as the emptiest possible tree with
 * that many keys has, 27.3 bytes for each key, whatever the tree really uses.
 *
 * <p>So the memory depends on the number of keys alone. The shape of a tree depends on the order of
 * insertions, and that differs after a snapshot is loaded. If shape cost memory, the keys that
 * filled a node might not fit after its restart.
 */
final class KeyPageStock {

  /** Pages for so many keys stay, so that a key that comes and goes moves none. */
  static final int SPARE_KEYS = 64;

  private final Slabs slabs;

  /** The pages that the tree does not use, linked through their first bytes. */
  private long firstFree = Blocks.NONE;

  private long heldPages;
  private long keys;

  KeyPageStock(Slabs slabs) {
    this.slabs = slabs;
  }

  /**
   * The most pages that a tree with so many keys has. Level n has at most keys / LEAST^(n+1). The
   * root is one more, and so may be its children if they are two.
   */
  static long pagesFor(long keys) {
    return keys < 2 * KeySpread.LEAST_OF_TWO ? 1 : 2 + keys / (KeySpread.LEAST - 1);
  }

  long heldPages() {
    return heldPages;
  }

  /** The tree gets one key more. */
  void keyAdded() {
    for (keys++; heldPages < pagesFor(keys); heldPages++) {
      give(slabs.allocate(MemoryPools.KEY_PAGE_BYTES));
    }
  }

  /** The tree has one key fewer. */
  void keyRemoved() {
    keys--;
    shrinkTo(pagesFor(keys + SPARE_KEYS));
  }

  /** Gives the tree a page, whose content is arbitrary. */
  long take() {
    long page = firstFree;
    Check.that(page != Blocks.NONE, "a tree needs no more pages than its keys paid for", keys);
    firstFree = slabs.buffer(page).getLong(Blocks.offset(page));
    return page;
  }

  /** Takes a page back from the tree. */
  void give(long page) {
    slabs.buffer(page).putLong(Blocks.offset(page), firstFree);
    firstFree = page;
  }

  /** Frees all pages; the tree has none. */
  void free() {
    shrinkTo(0);
  }

  private void shrinkTo(long pages) {
    for (; heldPages > pages; heldPages--) {
      slabs.free(take());
    }
  }
}
