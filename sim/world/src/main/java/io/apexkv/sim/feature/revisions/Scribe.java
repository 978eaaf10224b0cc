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
import io.apexkv.sim.feature.Scene;
import java.util.List;

/**
 * Follows all changes of one keyspace for its {@link RevisionReplay}, and is judged as any watch.
 */
final class Scribe {
  private static final long PAUSE_NANOS = 20_000_000;

  private final Scene scene;
  private final RevisionLedger ledger;
  private final HistoryCalls calls;
  private long complete;
  private boolean isClosed;

  Scribe(Scene scene, RevisionLedger ledger, HistoryCalls calls) {
    this.scene = scene;
    this.ledger = ledger;
    this.calls = calls;
  }

  long complete() {
    return complete;
  }

  boolean isBehind() {
    return !ledger.mayBeDropped() && complete < ledger.revision();
  }

  void close() {
    isClosed = true;
  }

  void beginAt(long revision, List<KeyVersion> keys) {
    complete = revision;
    ledger.reached(revision);
    ledger.replay().beginAt(revision, ModelVersion.of(keys));
    poll(
        calls.changes(KeyInterval.all(), revision + 1, false),
        new WatchLedger(scene, ledger, KeyInterval.all(), revision + 1, false));
  }

  private void poll(ChangeFeed feed, WatchLedger watch) {
    feed.next(
        RevisionClient.WAIT_MILLIS,
        HistoryCallback.of(
            batch -> take(feed, watch, batch), failure -> fail(feed, watch, failure)));
  }

  private void take(ChangeFeed feed, WatchLedger watch, ChangeBatch batch) {
    watch.changed(batch.changes());
    watch.progressed(batch.complete());
    ledger.replay().saw(complete, batch);
    complete = Math.max(complete, batch.complete());
    after(complete < batch.revision() ? 1 : PAUSE_NANOS, () -> poll(feed, watch));
  }

  private void fail(ChangeFeed feed, WatchLedger watch, HistoryFailure failure) {
    if (PatientCalls.mayPass(failure)) {
      after(PAUSE_NANOS, () -> poll(feed, watch));
    } else if (failure.reason() == Reason.COMPACTED && !isClosed) {
      watch.compacted(failure.floor());
      beginAgain();
    }
  }

  /** After a jump. */
  private void beginAgain() {
    after(
        PAUSE_NANOS,
        () ->
            calls.range(
                RangeQuery.of(KeyInterval.all()),
                HistoryCallback.of(
                    all -> beginAt(all.revision(), all.versions()), _ -> beginAgain())));
  }

  private void after(long nanos, Runnable action) {
    scene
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
