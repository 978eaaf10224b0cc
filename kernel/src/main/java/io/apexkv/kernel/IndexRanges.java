package io.apexkv.kernel;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;

/** A small map from disjoint ranges of log indexes to values. Nearly always empty. */
public final class IndexRanges {

  /** From {@code first} to {@code last}, both included. */
  public record Range(long first, long last, long value) {}

  /** Ascending. Neighbours that touch have different values. */
  private final List<Range> ranges = new ArrayList<>();

  /** The range that has an index, or null. */
  public @Nullable Range at(long index) {
    Range range = from(index);
    return range != null && range.first <= index ? range : null;
  }

  /** The range that has an index, or else the next one above it; null if there is none. */
  public @Nullable Range from(long index) {
    int place = placeOf(index);
    return place < ranges.size() ? ranges.get(place) : null;
  }

  /** Sets the value of these indexes, replacing any previous value. */
  public void put(long first, long last, long value) {
    Range before = at(first - 1);
    Range behind = at(last + 1);
    long from = before != null && before.value == value ? before.first : first;
    long to = behind != null && behind.value == value ? behind.last : last;
    remove(from, to);
    ranges.add(placeOf(from), new Range(from, to, value));
  }

  /** Takes these indexes out of all ranges. */
  public void remove(long first, long last) {
    int place = placeOf(first);
    while (place < ranges.size() && ranges.get(place).first <= last) {
      Range range = ranges.remove(place);
      if (range.first < first) {
        ranges.add(place++, new Range(range.first, first - 1, range.value));
      }
      if (range.last > last) {
        ranges.add(place++, new Range(last + 1, range.last, range.value));
      }
    }
  }

  private int placeOf(long index) {
    int place = 0;
    while (place < ranges.size() && ranges.get(place).last < index) {
      place++;
    }
    return place;
  }
}
