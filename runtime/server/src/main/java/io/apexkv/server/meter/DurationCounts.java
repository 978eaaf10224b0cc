package io.apexkv.server.meter;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A histogram of durations, with one bucket for each doubling from 16 microseconds to 8 seconds.
 */
public final class DurationCounts {

  /** The last bucket has no upper bound. */
  public static final int BUCKETS = 21;

  private static final long FIRST_BOUND_NANOS = 16_000;
  private static final int SUM_MICROS = BUCKETS;

  private final AtomicLongArray cells = new AtomicLongArray(BUCKETS + 1);

  DurationCounts() {}

  /** Only one thread may call this. */
  void record(long nanos) {
    int doublings = Long.SIZE - Long.numberOfLeadingZeros((nanos - 1) / FIRST_BOUND_NANOS);
    int bucket = Math.min(doublings, BUCKETS - 1);
    cells.setOpaque(bucket, cells.getPlain(bucket) + 1);
    cells.setOpaque(SUM_MICROS, cells.getPlain(SUM_MICROS) + (nanos + 500) / 1000);
  }

  /** The longest duration of each bucket. The last is infinite. */
  public static double[] boundsSeconds() {
    double[] bounds = new double[BUCKETS];
    Arrays.setAll(bounds, bucket -> (FIRST_BOUND_NANOS << bucket) / 1e9);
    bounds[BUCKETS - 1] = Double.POSITIVE_INFINITY;
    return bounds;
  }

  /** How many durations are in each bucket, without those of the buckets before it. */
  public long[] counts() {
    long[] counts = new long[BUCKETS];
    Arrays.setAll(counts, cells::get);
    return counts;
  }

  /** How many durations there were. */
  public long count() {
    return Arrays.stream(counts()).sum();
  }

  /** All durations together. */
  public double sumSeconds() {
    return cells.get(SUM_MICROS) / 1e6;
  }
}
