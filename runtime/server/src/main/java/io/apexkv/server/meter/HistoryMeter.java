package io.apexkv.server.meter;

import io.apexkv.kernel.wire.RevisionRequest;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the served requests of each history keyspace, without allocating or locking. Only the
 * event loop counts. Other threads read the totals, and rates of seconds that have ended.
 */
final class HistoryMeter {

  /** Rates are averages over this many whole seconds. */
  private static final int WINDOW_SECONDS = 5;

  private static final long SECOND_NANOS = 1_000_000_000;

  /** A total, and a ring of per-second counts: the window and the current second. */
  private static final class Counter {
    private final long[] seconds = new long[WINDOW_SECONDS + 1];
    private final long[] counts = new long[WINDOW_SECONDS + 1];

    /** Written last, so that a reader of the total also sees the ring. */
    private final AtomicLong total = new AtomicLong();

    void increment(long second) {
      int slot = Math.floorMod(second, seconds.length);
      counts[slot] = seconds[slot] == second ? counts[slot] + 1 : 1;
      seconds[slot] = second;
      total.setRelease(total.getPlain() + 1);
    }

    double rate(long second) {
      double sum = 0;
      for (int slot = 0; slot < seconds.length; slot++) {
        long age = second - seconds[slot];
        if (age >= 1 && age <= WINDOW_SECONDS) {
          sum += (double) counts[slot];
        }
      }
      return sum / WINDOW_SECONDS;
    }
  }

  private record Counters(int keyspace, Counter reads, Counter writes, AtomicLong lastUse) {}

  /** The least recently used is evicted, so that dropped keyspaces do not accumulate. */
  private final List<Counters> keyspaces = new CopyOnWriteArrayList<>();

  private long requests;

  void served(long nowNanos, int keyspace, boolean isWrite) {
    Counters counters = countersOf(keyspace);
    counters.lastUse.setPlain(++requests);
    (isWrite ? counters.writes : counters.reads).increment(Math.floorDiv(nowNanos, SECOND_NANOS));
  }

  private Counters countersOf(int keyspace) {
    for (int i = keyspaces.size() - 1; i >= 0; i--) {
      if (keyspaces.get(i).keyspace == keyspace) {
        return keyspaces.get(i);
      }
    }
    if (keyspaces.size() == 2 * RevisionRequest.MAX_KEYSPACES) {
      keyspaces.remove(
          Collections.min(keyspaces, Comparator.comparingLong(each -> each.lastUse.getPlain())));
    }
    keyspaces.add(new Counters(keyspace, new Counter(), new Counter(), new AtomicLong()));
    return keyspaces.getLast();
  }

  List<HistoryTraffic> traffic(long nowNanos) {
    long second = Math.floorDiv(nowNanos, SECOND_NANOS);
    return keyspaces.stream()
        .map(
            each ->
                new HistoryTraffic(
                    each.keyspace,
                    each.reads.total.get(),
                    each.writes.total.get(),
                    each.reads.rate(second),
                    each.writes.rate(second)))
        .toList();
  }
}
