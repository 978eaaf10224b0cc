package io.apexkv.server.meter;

import io.apexkv.kernel.wire.RevisionRequest;
import java.util.ArrayList;
import java.util.List;

/** Counts the served requests of each history keyspace, without allocating. Thread-safe. */
final class HistoryMeter {

  /** Rates are averages over this many whole seconds. */
  private static final int WINDOW_SECONDS = 5;

  private static final long SECOND_NANOS = 1_000_000_000;

  /** A total, and a ring of per-second counts: the window and the current second. */
  private static final class Counter {
    private final long[] seconds = new long[WINDOW_SECONDS + 1];
    private final long[] counts = new long[WINDOW_SECONDS + 1];
    private long total;

    void increment(long second) {
      int slot = Math.floorMod(second, seconds.length);
      counts[slot] = seconds[slot] == second ? counts[slot] + 1 : 1;
      seconds[slot] = second;
      total++;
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

  private record Counters(int keyspace, Counter reads, Counter writes) {}

  /** The most recently used last, so that dropped keyspaces are evicted in the end. */
  private final List<Counters> keyspaces = new ArrayList<>();

  synchronized void served(long nowNanos, int keyspace, boolean isWrite) {
    Counters counters = take(keyspace);
    keyspaces.add(counters);
    (isWrite ? counters.writes : counters.reads).increment(Math.floorDiv(nowNanos, SECOND_NANOS));
  }

  private Counters take(int keyspace) {
    for (int i = keyspaces.size() - 1; i >= 0; i--) {
      if (keyspaces.get(i).keyspace == keyspace) {
        return keyspaces.remove(i);
      }
    }
    if (keyspaces.size() == 2 * RevisionRequest.MAX_KEYSPACES) {
      keyspaces.removeFirst();
    }
    return new Counters(keyspace, new Counter(), new Counter());
  }

  synchronized List<HistoryTraffic> traffic(long nowNanos) {
    long second = Math.floorDiv(nowNanos, SECOND_NANOS);
    return keyspaces.stream()
        .map(
            each ->
                new HistoryTraffic(
                    each.keyspace,
                    each.reads.total,
                    each.writes.total,
                    each.reads.rate(second),
                    each.writes.rate(second)))
        .toList();
  }
}
