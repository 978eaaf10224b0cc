package io.apexkv.kernel.store;

/**
 * The paths in {@link OrderedKeys} to keys that were added lately. Ascending keys, such as the
 * versions of a history, go right behind one of these. A search would be slow just there: such a
 * run ends where other keys begin, so its pages have short prefixes and equal heads.
 */
final class RecentPaths {
  /** A history adds to three runs at once: changes, values, and often new keys. */
  private static final int MOST = 3;

  private final KeyPages pages;
  private final int levels;
  private final long[] paths;
  private final int[] indexes;
  private int count;

  /** The one that {@link #remember} replaces. */
  private int next;

  private int oldest;

  RecentPaths(KeyPages pages, int levels) {
    this.pages = pages;
    this.levels = levels;
    paths = new long[MOST * levels];
    indexes = new int[MOST * levels];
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
    if (next == MOST) {
      next = oldest;
      oldest = (oldest + 1) % MOST;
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
