package io.apexkv.sim.feature.revisions;

import io.apexkv.client.history.ChangeBatch;
import io.apexkv.client.history.ChangeFeed;
import io.apexkv.client.history.HistoryCallback;
import io.apexkv.client.history.HistoryFailure;
import io.apexkv.client.history.HistoryFailure.Reason;
import io.apexkv.client.history.KeyInterval;
import io.apexkv.sim.feature.Scene;
import java.util.List;

/** Reads one {@link ChangeFeed} after another, from any revision. Sometimes it stands still. */
final class FeedReader extends RevisionClient {
  private static final int LEAVES_ONE_IN = 6;
  private static final int STALLS_ONE_IN = 20;

  private record Reading(RevisionLedger ledger, ChangeFeed feed, WatchLedger watch) {}

  FeedReader(Scene scene, List<RevisionLedger> ledgers, int number) {
    super(scene, ledgers, number, false);
  }

  @Override
  public void start() {
    inSomeKeyspace(this::open);
  }

  private void open(RevisionLedger ledger) {
    KeyInterval keys = draws.interval();
    long first = draws.revision(ledger);
    boolean withPrevious = prng.chance(3, 4);
    poll(
        new Reading(
            ledger,
            calls(ledger).changes(keys, first, withPrevious),
            new WatchLedger(scene, ledger, keys, first, withPrevious)));
  }

  private void poll(Reading reading) {
    RevisionLedger.Asked asked = reading.ledger.ask();
    reading.feed.next(
        prng.chance(1, 4) ? 0 : prng.below(WAIT_MILLIS),
        HistoryCallback.of(
            batch -> take(reading, asked, batch), failure -> fail(reading, asked, failure)));
  }

  private void take(Reading reading, RevisionLedger.Asked asked, ChangeBatch batch) {
    long next = reading.watch.complete() + 1;
    if (next <= batch.floor() && !batch.changes().isEmpty()) {
      world.mark(
          next == batch.floor() ? RevisionFeature.WATCH_AT_FLOOR : RevisionFeature.WATCH_IN_GRACE);
    }
    if (batch.complete() < next && next <= batch.revision()) {
      world.mark(RevisionFeature.REVISION_IN_PAGES);
    }
    reading.ledger.answered(asked, batch.revision());
    reading.ledger.toldFloor(asked, batch.floor());
    reading.watch.changed(batch.changes());
    reading.watch.progressed(batch.complete());
    if (prng.chance(1, LEAVES_ONE_IN)) {
      start();
    } else {
      pollSoon(reading);
    }
  }

  private void fail(Reading reading, RevisionLedger.Asked asked, HistoryFailure failure) {
    if (reading.ledger.refused(asked, failure)) {
      reading.ledger.expect(failure, failure.reason() == Reason.COMPACTED);
      reading.watch.compacted(failure.floor());
      RevisionCheck.DURABLE_WATCHES.require(
          scene,
          !reading.watch.hasBegun()
              || !reading.ledger.isInGrace(reading.watch.complete() + 1, habits.graceMillis()),
          () ->
              reading.watch + " is compacted within the grace of " + habits.graceMillis() + " ms");
    }
    if (PatientCalls.mayPass(failure)) {
      pollSoon(reading);
    } else {
      start();
    }
  }

  private void pollSoon(Reading reading) {
    think((prng.chance(1, STALLS_ONE_IN) ? 400 : 10) * MILLI, () -> poll(reading));
  }
}
