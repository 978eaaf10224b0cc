package io.apexkv.sim.campaign;

import java.io.Serializable;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A set of seeds. It holds ranges, so a million consecutive seeds take as much memory as one. */
public final class SeedSet implements Serializable {

  private static final long serialVersionUID = 1;
  private static final int BRIEF_RANGES = 20;

  /** From the first seed of each range to its last. No two ranges overlap or touch. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  private long size;

  /** The seeds from the first to the last. */
  public static SeedSet of(long first, long last) {
    SeedSet seeds = new SeedSet();
    seeds.add(first, last);
    return seeds;
  }

  /**
   * Reads what {@link #toString} wrote.
   *
   * @throws IllegalArgumentException if the text is something else
   */
  static SeedSet parse(String text) {
    SeedSet seeds = new SeedSet();
    for (String range : text.isEmpty() ? new String[0] : text.split(", ", -1)) {
      String[] ends = range.split("\\.\\.", 2);
      seeds.add(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
    }
    return seeds;
  }

  public void add(long first, long last) {
    if (first > last) {
      throw new IllegalArgumentException("the range " + first + ".." + last + " is empty");
    }
    long from = first;
    long to = last;
    long after = last == Long.MAX_VALUE ? last : last + 1;
    for (Map.Entry<Long, Long> near = ranges.floorEntry(after);
        near != null && (near.getValue() >= first || near.getValue() == first - 1);
        near = ranges.floorEntry(after)) {
      from = Math.min(from, near.getKey());
      to = Math.max(to, near.getValue());
      size -= near.getValue() - near.getKey() + 1;
      ranges.remove(near.getKey());
    }
    ranges.put(from, to);
    size += to - from + 1;
  }

  void addAll(SeedSet other) {
    other.ranges.forEach(this::add);
  }

  /** The seeds that are in both sets. Its cost depends on the other set, not on this one. */
  SeedSet intersection(SeedSet other) {
    SeedSet both = new SeedSet();
    other.ranges.forEach(
        (first, last) -> {
          for (Map.Entry<Long, Long> mine = ranges.floorEntry(last);
              mine != null && mine.getValue() >= first;
              mine = ranges.lowerEntry(mine.getKey())) {
            both.add(Math.max(first, mine.getKey()), Math.min(last, mine.getValue()));
          }
        });
    return both;
  }

  boolean containsAll(SeedSet other) {
    return intersection(other).size == other.size;
  }

  /** The first seed from this one on that is not in the set. There must be one. */
  long firstAbsentFrom(long seed) {
    Map.Entry<Long, Long> range = ranges.floorEntry(seed);
    return range == null || range.getValue() < seed ? seed : range.getValue() + 1;
  }

  public long size() {
    return size;
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** The seeds, the lowest first. */
  public LongStream stream() {
    return ranges.entrySet().stream()
        .flatMapToLong(range -> LongStream.rangeClosed(range.getKey(), range.getValue()));
  }

  /** The lowest seed. There must be one. */
  public long first() {
    return ranges.firstKey();
  }

  /** As {@link #toString}, but short enough for a message. */
  public String brief() {
    int more = ranges.size() - BRIEF_RANGES;
    return text(BRIEF_RANGES) + (more > 0 ? " and " + more + " more ranges" : "");
  }

  /** Such as {@code 1..200, 300}. */
  @Override
  public String toString() {
    return text(ranges.size());
  }

  private String text(int maxRanges) {
    return ranges.entrySet().stream()
        .limit(maxRanges)
        .map(range -> text(range.getKey(), range.getValue()))
        .collect(Collectors.joining(", "));
  }

  private static String text(long first, long last) {
    return first == last ? Long.toString(first) : first + ".." + last;
  }
}
