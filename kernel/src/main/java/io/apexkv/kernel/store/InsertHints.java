package io.apexkv.kernel.store;

/**
 * Caches the B+ tree paths of recent insertions into {@link OrderedKeys}, so that ascending keys,
 * such as MVCC changes, need no search. A search is slowest just there: such a sequence ends where
 * other keys begin, so its pages have short common prefixes and equal key heads.
 */
final class InsertHints {
  /** MVCC appends to three sequences at once: changes, values, and often new keys. */
  private static final int MAX_HINTS = 3;

  private final KeyPages pages;
  private final int levels;
  private final long[] paths;
  private final int[] indexes;
  private int count;

  /** The hint that {@link #remember} replaces. */
  private int next;

  private int oldest;

  InsertHints(KeyPages pages, int levels) {
    this.pages = pages;
    this.levels = levels;
    paths = new long[MAX_HINTS * levels];
    indexes = new int[MAX_HINTS * levels];
  }

  /** Sets a cursor to the place of a new item, if that follows a recent one in its leaf. */
  boolean find(long item, long[] path, int[] places) {
    for (next = 0; next < count; next++) {
      int at = next * levels;
      if (pages.belongsBehind(paths[at], indexes[at], item)) {
        System.arraycopy(paths, at, path, 0, levels);
        System.arraycopy(indexes, at, places, 0, levels);
        places[0]++;
        return true;
      }
    }
    if (next == MAX_HINTS) {
      next = oldest;
      oldest = (oldest + 1) % MAX_HINTS;
    }
    return false;
  }

  /** Notes the place of the item that {@link #find} was given last. */
  void remember(long[] path, int[] places) {
    System.arraycopy(path, 0, paths, next * levels, levels);
    System.arraycopy(places, 0, indexes, next * levels, levels);
    count = Math.max(count, next + 1);
  }

  /** The tree has changed its shape. */
  void forget() {
    count = 0;
  }
}
