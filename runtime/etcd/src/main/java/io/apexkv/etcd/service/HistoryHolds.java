package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Keeps the history that slow calls still read. In etcd a reply is in memory, so a compaction can't
 * end it. Here it is read page by page, so the endpoint extends the compaction's grace period. Fast
 * calls cost no request.
 */
final class HistoryHolds {

  /**
   * A call without progress for this long no longer holds, so that a stuck client can't fill the
   * disk.
   */
  private static final long MAX_NANOS = Duration.ofMinutes(10).toNanos();

  private static final long INTERVAL_NANOS =
      Duration.ofMillis(HistoryCalls.USUAL_GRACE_MILLIS / 5).toNanos();

  private record Hold(long revision, long sinceNanos, long progressNanos) {}

  private final HistoryCalls keyspace;
  private final LongSupplier clock;
  private final Map<EtcdCall<?>, Hold> holds = new HashMap<>();
  private long compactRevision;
  private long nextNanos;
  private boolean isBusy;

  HistoryHolds(HistoryCalls keyspace, LongSupplier clock) {
    this.keyspace = keyspace;
    this.clock = clock;
    nextNanos = clock.getAsLong();
  }

  /**
   * No read that begins from now on is below this revision. It catches up with each request, so
   * overlapping calls don't hold the same history for ever.
   */
  long compactRevision() {
    return compactRevision;
  }

  /** Replaces the call's earlier hold. */
  void add(EtcdCall<?> call, long revision) {
    holds.put(call, new Hold(revision, clock.getAsLong(), clock.getAsLong()));
  }

  void noteProgress(EtcdCall<?> call) {
    holds.computeIfPresent(
        call, (_, old) -> new Hold(old.revision, old.sinceNanos, clock.getAsLong()));
  }

  void remove(EtcdCall<?> call) {
    holds.remove(call);
  }

  void tick() {
    long now = clock.getAsLong();
    if (isBusy || now - nextNanos < 0) {
      return;
    }
    holds.values().stream()
        .filter(each -> now - each.sinceNanos >= INTERVAL_NANOS)
        .filter(each -> now - each.progressNanos < MAX_NANOS)
        .mapToLong(Hold::revision)
        .min()
        .ifPresent(this::send);
  }

  /** After a failure, the next request is still within the grace period. */
  private void send(long revision) {
    isBusy = true;
    nextNanos = clock.getAsLong() + INTERVAL_NANOS;
    keyspace.hold(
        revision,
        HistoryCallback.of(
            compacted -> {
              isBusy = false;
              compactRevision = compacted;
            },
            _ -> isBusy = false));
  }
}
