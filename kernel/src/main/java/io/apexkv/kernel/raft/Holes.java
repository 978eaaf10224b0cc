package io.apexkv.kernel.raft;

import io.apexkv.kernel.IndexRanges;
import io.apexkv.kernel.IndexRanges.Range;

/**
 * The entries of a log whose bytes were lost to damage, and whose index and term are known.
 *
 * <p>Votes depend on index and term alone, so a replica with holes votes as before. But it does not
 * campaign, and it neither acknowledges nor commits an entry from its first hole on. Only recovery
 * opens holes. They close when {@link HoleFilling} gets their entries, when a snapshot covers them,
 * or when a leader truncates them.
 */
final class Holes {

  private final IndexRanges ranges = new IndexRanges();

  /** The last index before the first hole; {@link Long#MAX_VALUE} if there is none. */
  private long wholeTo = Long.MAX_VALUE;

  boolean isEmpty() {
    return wholeTo == Long.MAX_VALUE;
  }

  long wholeTo() {
    return wholeTo;
  }

  /** The first hole; 0 if there is none. */
  long first() {
    return isEmpty() ? 0 : wholeTo + 1;
  }

  boolean has(long index) {
    return ranges.at(index) != null;
  }

  /** The last hole at or before an index; 0 if there is none. */
  long lastAtMost(long index) {
    long last = 0;
    for (Range range = ranges.from(1);
        range != null && range.first() <= index;
        range = ranges.from(range.last() + 1)) {
      last = Math.min(range.last(), index);
    }
    return last;
  }

  void open(long firstIndex, long lastIndex) {
    ranges.put(firstIndex, lastIndex, 0);
    wholeTo = Math.min(wholeTo, firstIndex - 1);
  }

  /** The entries from one index to another, both included, are no holes any more. */
  void close(long firstIndex, long lastIndex) {
    ranges.remove(firstIndex, lastIndex);
    Range first = ranges.from(1);
    wholeTo = first == null ? Long.MAX_VALUE : first.first() - 1;
  }
}
