package io.apexkv.etcd.service;

import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Automatic compaction, on etcd's schedule. Revisions have no timestamps, so the periodic mode
 * samples the current revision. Several endpoints may compact one keyspace without coordination.
 */
final class AutoCompactor {

  private static final Logger LOG = LoggerFactory.getLogger(AutoCompactor.class);
  private static final Duration REVISION_INTERVAL = Duration.ofMinutes(5);
  private static final Duration MAX_INTERVAL = Duration.ofHours(1);
  private static final int SAMPLES_PER_INTERVAL = 10;

  private record Sample(long nanos, long revision) {}

  private final HistoryCalls keyspace;
  private final Retention retention;
  private final LongSupplier clock;
  private final long intervalNanos;
  private final Queue<Sample> samples = new ArrayDeque<>();

  private long nextSampleNanos;
  private long nextCompactionNanos;
  private long target;
  private boolean isBusy;

  AutoCompactor(HistoryCalls keyspace, Retention retention, LongSupplier clock) {
    this.keyspace = keyspace;
    this.retention = retention;
    this.clock = clock;
    intervalNanos =
        (retention.revisions() > 0
                ? REVISION_INTERVAL
                : Collections.min(List.of(retention.period(), MAX_INTERVAL)))
            .toNanos();
    nextSampleNanos = clock.getAsLong();
    nextCompactionNanos = nextSampleNanos + intervalNanos;
  }

  void tick() {
    if (!retention.equals(Retention.UNLIMITED)
        && !isBusy
        && clock.getAsLong() - nextSampleNanos >= 0) {
      isBusy = true;
      nextSampleNanos = clock.getAsLong() + intervalNanos / SAMPLES_PER_INTERVAL;
      keyspace.status(HistoryCallback.of(this::sample, this::fail));
    }
  }

  private void sample(HistoryStatus status) {
    long now = clock.getAsLong();
    if (retention.revisions() > 0) {
      target = status.revision() - retention.revisions();
    } else {
      samples.add(new Sample(now, status.revision()));
      while (Duration.ofNanos(now - samples.element().nanos).compareTo(retention.period()) >= 0) {
        target = samples.remove().revision;
      }
    }
    isBusy = target > status.floor() && now - nextCompactionNanos >= 0;
    if (isBusy) {
      keyspace.compact(target, HistoryCallback.of(_ -> compacted(), this::fail));
    }
  }

  private void compacted() {
    isBusy = false;
    nextCompactionNanos = clock.getAsLong() + intervalNanos;
    LOG.info("has compacted the history before revision {}", target);
  }

  /** The next sample tries again. COMPACTED means that another endpoint was first. */
  private void fail(HistoryFailure failure) {
    isBusy = false;
    if (failure.reason() != HistoryFailure.Reason.COMPACTED) {
      LOG.warn("automatic compaction has failed: {}", failure.message());
    }
  }
}
