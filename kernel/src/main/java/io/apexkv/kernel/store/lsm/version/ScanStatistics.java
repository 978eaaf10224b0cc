package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Accounts for the work that a group's scans waste. A compaction is due once the waste equals its
 * cost, so compacting at most doubles what the scans have already spent.
 */
public final class ScanStatistics {
  /** Skipping a small item takes about as long as compacting this many bytes. */
  public static final int SKIP_WORK_BYTES = 128;

  /**
   * An ascending key range in which scans have found mostly tombstones and shadowed items.
   *
   * @param costBytes what its compaction would read; 0 if that is unknown
   */
  public record GarbageRange(KeySpan span, long skips, long costBytes) {
    public boolean isWorthCompacting() {
      return skips * SKIP_WORK_BYTES >= costBytes;
    }

    private boolean touches(GarbageRange other) {
      return !endsBefore(other) && !other.endsBefore(this);
    }

    private boolean endsBefore(GarbageRange other) {
      return span.upper().capacity() > 0 && KeySpan.compare(span.upper(), other.span.lower()) < 0;
    }

    private GarbageRange union(GarbageRange other) {
      KeySpan first = KeySpan.compare(span.lower(), other.span.lower()) <= 0 ? span : other.span;
      boolean isOpen = span.upper().capacity() == 0 || other.span.upper().capacity() == 0;
      return new GarbageRange(
          first.until(isOpen ? KeySpan.OPEN : KeySpan.max(span.upper(), other.span.upper())),
          skips + other.skips,
          Math.max(costBytes, other.costBytes));
    }
  }

  /** No two ranges touch. */
  private final List<GarbageRange> ranges = new ArrayList<>();

  private long seekBytes;
  private long visitedEntries;

  public void countVisit() {
    visitedEntries++;
  }

  public long visitedEntries() {
    return visitedEntries;
  }

  /** Records disk reads with which a scan positioned itself in a run other than the oldest. */
  public void chargeSeeks(int reads) {
    seekBytes += (long) reads * SsTable.PAGE_BYTES;
  }

  public long seekBytes() {
    return seekBytes;
  }

  public void resetSeeks() {
    seekBytes = 0;
  }

  public void chargeSkips(KeySpan span, int skips, Knobs knobs) {
    add(new GarbageRange(new KeySpan(span.lower(), span.upper(), false), skips, 0), knobs);
  }

  /**
   * If the list is full, the range replaces the least skipped range and inherits its count (the
   * Space-Saving algorithm). So every range that is skipped often becomes due.
   */
  public void add(GarbageRange range, Knobs knobs) {
    GarbageRange joined = range;
    for (int i = ranges.size() - 1; i >= 0; i--) {
      if (ranges.get(i).touches(range)) {
        joined = joined.union(ranges.remove(i));
      }
    }
    if (!knobs.allows(Knob.RANGE_GARBAGE_RANGES, ranges.size())) {
      ranges.sort(Comparator.comparingLong(GarbageRange::skips));
      joined =
          new GarbageRange(
              joined.span, joined.skips + ranges.removeFirst().skips, joined.costBytes);
    }
    ranges.add(joined);
  }

  /** Removes a range whose compaction is due; null if there is none. */
  public @Nullable GarbageRange takeDue(Knobs knobs) {
    for (int i = 0; i < ranges.size(); i++) {
      GarbageRange range = ranges.get(i);
      if (range.isWorthCompacting() && !knobs.allows(Knob.RANGE_COMPACTION_SKIPS, range.skips)) {
        return ranges.remove(i);
      }
    }
    return null;
  }

  void clear() {
    ranges.clear();
    resetSeeks();
  }
}
