package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.TimerQueue;

/** Schedules scrubs, and limits their read rate. */
final class ScrubRateLimiter {

  /** A scrub reads 8 MiB a second, or faster if it would take more than this part of its period. */
  private static final int PARTS_OF_PERIOD = 4;

  private static final long MAX_NANOS_PER_KIB = 1_000_000_000L / (8 << 10);

  private final Timing timing;

  private long beginAtNanos = TimerQueue.NONE;
  private long nanosPerKib;

  ScrubRateLimiter(Timing timing) {
    this.timing = timing;
  }

  void recovered(long nowNanos, int node) {
    beginAtNanos = timing.firstScrubNanos(nowNanos, node);
  }

  /** When the next scrub is due. */
  long beginAtNanos() {
    return beginAtNanos;
  }

  /** Sets the rate for a scrub of this size. A manual scrub is not throttled. */
  void begin(long nowNanos, long bytes, boolean isDemanded) {
    long periodNanos = timing.scrubNanos();
    beginAtNanos = periodNanos == 0 ? TimerQueue.NONE : nowNanos + periodNanos;
    long neededNanos = periodNanos / PARTS_OF_PERIOD / (1 + (bytes >> 10));
    nanosPerKib = isDemanded ? 0 : Math.min(MAX_NANOS_PER_KIB, neededNanos);
  }

  /** The time from the beginning of a read to that of the next. */
  long pauseNanos(int bytes) {
    return nanosPerKib * (bytes >> 10);
  }
}
