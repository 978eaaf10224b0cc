package io.apexkv.kernel.transfer;

import io.apexkv.kernel.base.Nullable;
import java.util.TreeMap;

/**
 * Spaces the attempts to fetch a snapshot whose tables do not fit. Each attempt downloads and
 * writes all that does fit, and the leader repeats its offer at once.
 */
final class FetchBackoff {
  private static final long MAX_PAUSE_NANOS = 30_000_000_000L;

  private record Failure(long index, long firstNanos, long retryAtNanos) {}

  private final TreeMap<Long, Failure> byGroup = new TreeMap<>();

  /** The pause is a quarter of the time since this snapshot's first failure. */
  void failed(long nowNanos, long group, long index) {
    Failure last = of(group, index);
    long firstNanos = last == null ? nowNanos : last.firstNanos;
    long pauseNanos = Math.min((nowNanos - firstNanos) / 4, MAX_PAUSE_NANOS);
    byGroup.put(group, new Failure(index, firstNanos, nowNanos + pauseNanos));
  }

  /** Another snapshot need not wait, because deletions may have made it smaller. */
  boolean allows(long nowNanos, long group, long index) {
    Failure last = of(group, index);
    return last == null || nowNanos >= last.retryAtNanos;
  }

  private @Nullable Failure of(long group, long index) {
    Failure last = byGroup.get(group);
    return last != null && last.index == index ? last : null;
  }
}
