package io.apexkv.kernel.store;

/**
 * The one way in which {@link OrderedKeys} changes its shape: the entries of up to three
 * neighbouring pages are spread evenly over one page more, as many, or one fewer. That is split,
 * loan and merge in one (a B*-tree: Knuth, <i>The Art of Computer Programming</i>, 6.2.4).
 *
 * <p>Afterwards each of the pages takes at least ten insertions or removals before it is spread
 * again. So no pattern of keys makes every operation pay for this.
 */
final class KeySpread {

  /** The fewest entries of a page, unless it is the root or has only one sibling. */
  static final int LEAST = 151;

  /** The fewest entries of a page that has only one sibling. Only children of the root can. */
  static final int LEAST_OF_TWO = 110;

  private static final int SLACK = 10;
  private static final int WINDOW = 3;

  private final KeyPages pages;
  private final KeyPageStock stock;

  // The entries that are being spread.
  private final long[] heads = new long[WINDOW * KeyPages.FULL];
  private final long[] targets = new long[WINDOW * KeyPages.FULL];
  private final short[] prefixLengths = new short[WINDOW * KeyPages.FULL];

  KeySpread(KeyPages pages, KeyPageStock stock) {
    this.pages = pages;
    this.stock = stock;
  }

  /** Whether a page with so many entries, whose parent has so many, has to be spread. */
  static boolean isDue(int entries, int parentEntries) {
    return entries == KeyPages.FULL || entries < (parentEntries < WINDOW ? LEAST_OF_TWO : LEAST);
  }

  /** Spreads a child of a page, and its neighbours. The page gains or loses at most one entry. */
  void around(long parent, int child) {
    int before = Math.min(WINDOW, pages.count(parent));
    int first = Math.clamp(child - 1L, 0, pages.count(parent) - before);
    int total = 0;
    for (int i = first; i < first + before; i++) {
      total = gather(pages.target(parent, i), total);
    }
    int after = Math.max(total / (LEAST + SLACK), Math.ceilDiv(total, KeyPages.FULL - 1 - SLACK));
    pages.splice(parent, first, before, after);
    for (int i = 0; i < after; i++) {
      long page = stock.take();
      pages.clear(page, pages.level(parent) - 1);
      fill(page, total * i / after, total * (i + 1) / after);
      pages.setTarget(parent, first + i, page);
    }
    pages.keysChanged(parent, first, first + after);
  }

  /** Takes the entries of a page behind those that were taken, and gives the page up. */
  private int gather(long page, int taken) {
    int count = pages.count(page);
    short prefixLength = (short) pages.prefixLength(page);
    for (int i = 0; i < count; i++) {
      heads[taken + i] = pages.head(page, i);
      targets[taken + i] = pages.target(page, i);
      prefixLengths[taken + i] = prefixLength;
    }
    stock.give(page);
    return taken + count;
  }

  private void fill(long page, int from, int to) {
    for (int i = from; i < to; i++) {
      pages.setHead(page, i - from, heads[i]);
      pages.setTarget(page, i - from, targets[i]);
    }
    pages.setCount(page, to - from);
    pages.choosePrefix(page, prefixLengths[from]);
    int prefixLength = pages.prefixLength(page);
    for (int first = from, end = from; first < to; first = end) {
      while (end < to && prefixLengths[end] == prefixLengths[first]) {
        end++;
      }
      if (prefixLengths[first] != prefixLength) {
        pages.readHeads(page, first - from, end - from);
      }
    }
  }
}
