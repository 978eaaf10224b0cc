package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.sim.feature.RunContext;
import java.util.List;

/** A watch client that reads successive {@link ChangeFeed}s from random revisions, with stalls. */
final class FeedReader extends MvccSimClient {
  private static final int LEAVES_ONE_IN = 6;
  private static final int STALLS_ONE_IN = 20;

  private record Reading(MvccChecker checker, ChangeFeed feed, WatchChecker watch) {}

  FeedReader(RunContext context, List<MvccChecker> checkers, int number) {
    super(context, checkers, number, false);
  }

  @Override
  public void start() {
    inSomeKeyspace(this::open);
  }

  private void open(MvccChecker checker) {
    KeyInterval keys = generator.interval();
    long first = generator.revision(checker);
    boolean withPrevious = prng.chance(3, 4);
    poll(
        new Reading(
            checker,
            calls(checker).changes(keys, first, withPrevious),
            new WatchChecker(context, checker, keys, first, withPrevious)));
  }

  private void poll(Reading reading) {
    MvccChecker.Baseline baseline = reading.checker.beginRequest();
    reading.feed.next(
        prng.chance(1, 4) ? 0 : prng.below(WAIT_MILLIS),
        HistoryCallback.of(
            batch -> take(reading, baseline, batch), failure -> fail(reading, baseline, failure)));
  }

  private void take(Reading reading, MvccChecker.Baseline baseline, ChangeBatch batch) {
    long next = reading.watch.complete() + 1;
    if (next <= batch.floor() && !batch.changes().isEmpty()) {
      world.mark(
          next == batch.floor()
              ? MvccFeature.WATCH_AT_COMPACT_REVISION
              : MvccFeature.WATCH_IN_GRACE);
    }
    if (batch.complete() < next && next <= batch.revision()) {
      world.mark(MvccFeature.REVISION_IN_PAGES);
    }
    reading.checker.answered(baseline, batch.revision());
    reading.checker.observedCompactRevision(baseline, batch.floor());
    reading.watch.changed(batch.changes());
    reading.watch.progressed(batch.complete());
    if (prng.chance(1, LEAVES_ONE_IN)) {
      start();
    } else {
      pollSoon(reading);
    }
  }

  private void fail(Reading reading, MvccChecker.Baseline baseline, HistoryFailure failure) {
    if (reading.checker.refused(baseline, failure)) {
      reading.checker.expect(failure, failure.reason() == Reason.COMPACTED);
      reading.watch.compacted(failure.floor());
    }
    if (BlockingMvccClient.isRetryable(failure)) {
      pollSoon(reading);
    } else {
      start();
    }
  }

  private void pollSoon(Reading reading) {
    think((prng.chance(1, STALLS_ONE_IN) ? 400 : 10) * MILLI, () -> poll(reading));
  }
}
