package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryCalls;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.client.history.KeyVersion;
import io.apexkv.client.history.RangeQuery;
import io.apexkv.sim.feature.RunContext;
import java.util.List;

/** Watches all keys of a keyspace for the {@link MvccModelBuilder}. Its watch is checked too. */
final class ChangeRecorder {
  private static final long PAUSE_NANOS = 20_000_000;

  private final RunContext context;
  private final MvccChecker checker;
  private final HistoryCalls calls;
  private long complete;
  private boolean isClosed;

  ChangeRecorder(RunContext context, MvccChecker checker, HistoryCalls calls) {
    this.context = context;
    this.checker = checker;
    this.calls = calls;
  }

  long complete() {
    return complete;
  }

  boolean isBehind() {
    return !checker.mayBeDropped() && complete < checker.revision();
  }

  void close() {
    isClosed = true;
  }

  void beginAt(long revision, List<KeyVersion> keys) {
    complete = revision;
    checker.reached(revision);
    checker.replay().beginAt(revision, ModelVersion.of(keys));
    poll(
        calls.changes(KeyInterval.all(), revision + 1, false),
        new WatchChecker(context, checker, KeyInterval.all(), revision + 1, false));
  }

  private void poll(ChangeFeed feed, WatchChecker watch) {
    feed.next(
        MvccSimClient.WAIT_MILLIS,
        HistoryCallback.of(
            batch -> take(feed, watch, batch), failure -> fail(feed, watch, failure)));
  }

  private void take(ChangeFeed feed, WatchChecker watch, ChangeBatch batch) {
    watch.changed(batch.changes());
    watch.progressed(batch.complete());
    checker.replay().saw(complete, batch);
    complete = Math.max(complete, batch.complete());
    after(complete < batch.revision() ? 1 : PAUSE_NANOS, () -> poll(feed, watch));
  }

  private void fail(ChangeFeed feed, WatchChecker watch, HistoryFailure failure) {
    if (BlockingMvccClient.isRetryable(failure)) {
      after(PAUSE_NANOS, () -> poll(feed, watch));
    } else if (failure.reason() == Reason.COMPACTED && !isClosed) {
      watch.compacted(failure.floor());
      resync();
    }
  }

  /** Rereads all keys and restarts the watch, after a revision jump. */
  private void resync() {
    after(
        PAUSE_NANOS,
        () ->
            calls.range(
                RangeQuery.of(KeyInterval.all()),
                HistoryCallback.of(all -> beginAt(all.revision(), all.versions()), _ -> resync())));
  }

  private void after(long nanos, Runnable action) {
    context
        .world()
        .after(
            nanos,
            () -> {
              if (!isClosed) {
                action.run();
              }
            });
  }
}
