package io.apexkv.tools.chaos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * How long clients go without an acknowledged write when the leader is taken away.
 *
 * <p>The first acknowledgement after a fault proves nothing: answers that the dead had sent still
 * come in. So a failover lasts from the fault to the end of the <em>longest silence</em> between it
 * and the next fault. For use by several threads.
 */
final class FailoverMeter {

  private long[] writes = new long[1 << 12];
  private int count;
  private volatile long lastWriteNanos = Long.MIN_VALUE;
  private final List<InjectedFault> faults = new ArrayList<>();

  /**
   * One failover.
   *
   * @param nanos from the fault until writes were acknowledged again
   */
  record Failover(InjectedFault fault, long nanos) {}

  /**
   * A time in which no write was acknowledged.
   *
   * @param beganNanos of {@link System#nanoTime}
   */
  record Silence(long beganNanos, long nanos) {}

  /** A write was acknowledged now. */
  void acknowledged() {
    acknowledgedAt(System.nanoTime());
  }

  synchronized void acknowledgedAt(long nanos) {
    if (count == writes.length) {
      writes = Arrays.copyOf(writes, 2 * count);
    }
    // Threads may get here in another order than they looked at the clock.
    long at = count > 0 ? Math.max(nanos, writes[count - 1]) : nanos;
    writes[count++] = at;
    lastWriteNanos = at;
  }

  /** A fault was injected. */
  synchronized void injected(InjectedFault fault) {
    faults.add(fault);
  }

  /** When a write was acknowledged last; {@link Long#MIN_VALUE} before the first. */
  long lastWriteNanos() {
    return lastWriteNanos;
  }

  /** All faults so far. */
  synchronized List<InjectedFault> faults() {
    return List.copyOf(faults);
  }

  /** The failover of every fault to a leader after which something was acknowledged. */
  synchronized List<Failover> failovers() {
    List<Failover> failovers = new ArrayList<>();
    for (int i = 0; i < faults.size(); i++) {
      InjectedFault fault = faults.get(i);
      long untilNanos = i + 1 < faults.size() ? faults.get(i + 1).atNanos() : Long.MAX_VALUE;
      long endNanos = fault.hitsLeader() ? endOfLongestSilence(fault.atNanos(), untilNanos) : 0;
      if (endNanos != 0) {
        failovers.add(new Failover(fault, endNanos - fault.atNanos()));
      }
    }
    return failovers;
  }

  /**
   * Times of at least {@code leastNanos} between two acknowledged writes.
   *
   * @param fromNanos where the first of them may begin, as if there had been a write
   * @param untilNanos the last write that is looked at
   */
  synchronized List<Silence> silences(long fromNanos, long untilNanos, long leastNanos) {
    List<Silence> silences = new ArrayList<>();
    long before = fromNanos;
    for (int i = indexOf(fromNanos); i < count && writes[i] <= untilNanos; i++) {
      if (writes[i] - before >= leastNanos) {
        silences.add(new Silence(before, writes[i] - before));
      }
      before = writes[i];
    }
    return silences;
  }

  /** Acknowledged writes from one moment up to, but not including, another. */
  synchronized int writesBetween(long fromNanos, long untilNanos) {
    return indexOf(untilNanos) - indexOf(fromNanos);
  }

  /** 0 if nothing was acknowledged in that time. */
  private long endOfLongestSilence(long fromNanos, long untilNanos) {
    long longest = -1;
    long end = 0;
    long before = fromNanos;
    for (int i = indexOf(fromNanos); i < count && writes[i] < untilNanos; i++) {
      if (writes[i] - before > longest) {
        longest = writes[i] - before;
        end = writes[i];
      }
      before = writes[i];
    }
    return end;
  }

  /** The first write at or after a moment. */
  private int indexOf(long nanos) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (writes[middle] < nanos) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
