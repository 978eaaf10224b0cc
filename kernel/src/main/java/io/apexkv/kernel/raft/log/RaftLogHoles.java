package io.apexkv.kernel.raft.log;

import io.apexkv.kernel.IndexRanges;
import io.apexkv.kernel.IndexRanges.Range;

/**
 * The Raft log entries whose bytes were lost to corruption, but whose index and term are known.
 *
 * <p>Votes depend only on index and term, so a replica with holes still votes. But it does not
 * campaign, and neither acknowledges nor commits entries from its first hole on. Only recovery
 * opens holes. They close when {@code LogHoleFiller} fetches their entries, a snapshot covers them,
 * or a leader truncates them.
 */
public final class RaftLogHoles {

  private final IndexRanges ranges = new IndexRanges();

  /** The last index before the first hole; {@link Long#MAX_VALUE} if there is none. */
  private long intactTo = Long.MAX_VALUE;

  public boolean isEmpty() {
    return intactTo == Long.MAX_VALUE;
  }

  public long intactTo() {
    return intactTo;
  }

  /** The first hole; 0 if there is none. */
  public long first() {
    return isEmpty() ? 0 : intactTo + 1;
  }

  public boolean has(long index) {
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

  public void open(long firstIndex, long lastIndex) {
    ranges.put(firstIndex, lastIndex, 0);
    intactTo = Math.min(intactTo, firstIndex - 1);
  }

  /** Closes the holes in an inclusive index range. */
  void close(long firstIndex, long lastIndex) {
    ranges.remove(firstIndex, lastIndex);
    Range first = ranges.from(1);
    intactTo = first == null ? Long.MAX_VALUE : first.first() - 1;
  }
}
