package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Check;

/**
 * The memory of one {@link OrderedKeys}. It holds as many pages as the emptiest possible tree with
 * that many keys has, 27.3 bytes for each key, whatever the tree really uses.
 *
 * <p>So the memory depends on the number of keys alone. The shape of a tree depends on the order of
 * insertions, and that differs after a snapshot is loaded. If shape cost memory, a replica could
 * lack room for the very keys that it held before its restart. It also means that a change of shape
 * never needs memory, and so no deletion does.
 */
final class KeyPageStock {

  /** The most keys that one entry adds. */
  static final int MOST_AT_ONCE = 64;

  private final Slabs slabs;

  /** The pages that the tree does not use, linked through their first bytes. */
  private long firstFree = Blocks.NONE;

  private long heldPages;
  private long keys;
  private long promisedKeys;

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

  /** Takes what so many more keys need, also from the reserve; false if there is too little. */
  boolean makeRoom(int moreKeys) {
    Check.that(moreKeys <= MOST_AT_ONCE, "an entry adds few keys", moreKeys);
    while (heldPages < pagesFor(keys + moreKeys)) {
      if (!grow()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Takes what so many later keys need, but nothing that is reserved or promised to others.
   *
   * @return false, and nothing is promised, if there is too little
   */
  boolean promise(int moreKeys) {
    while (heldPages < pagesFor(keys + promisedKeys + moreKeys)) {
      if (!slabs.hasKeyPageToSpare() || !grow()) {
        return false;
      }
    }
    promisedKeys += moreKeys;
    return true;
  }

  /** Withdraws the promise for so many keys. */
  void withdraw(int fewerKeys) {
    Check.that(fewerKeys <= promisedKeys, "only promised keys are withdrawn", fewerKeys);
    promisedKeys -= fewerKeys;
    trim();
  }

  /** The tree has one key more, for which there was room. */
  void keyAdded() {
    keys++;
    Check.that(heldPages >= pagesFor(keys), "a key is added only if its tree has room", keys);
  }

  /** The tree has one key fewer. */
  void keyRemoved() {
    keys--;
    trim();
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

  private boolean grow() {
    long page = slabs.allocateKeyPage();
    if (page != Blocks.NONE) {
      give(page);
      heldPages++;
    }
    return page != Blocks.NONE;
  }

  /** What {@link #makeRoom} took stays, because a transaction may delete before it adds. */
  private void trim() {
    shrinkTo(pagesFor(keys + promisedKeys + MOST_AT_ONCE));
  }

  private void shrinkTo(long pages) {
    for (; heldPages > pages; heldPages--) {
      slabs.free(take());
    }
  }
}
