package io.apexkv.client.history;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/**
 * Catches up many unsynced watches with one scan of all changes, as needed after a restart.
 * Otherwise each watch would scan all changes by itself. The scan starts at the watch that is
 * furthest behind. The watches stay queued for their own reads, so none depends on this scan.
 */
final class SharedCatchUpScan {
  private final WatchHub hub;
  private final SortedSet<HubWatch> waiting;
  private boolean isReading;

  /** The last revision that was compacted or too large. Watches that need it read individually. */
  private long skipped;

  SharedCatchUpScan(WatchHub hub, SortedSet<HubWatch> waiting) {
    this.hub = hub;
    this.waiting = waiting;
  }

  /** Starts a scan if more watches are queued than can read concurrently. */
  void serve() {
    if (isReading || waiting.size() <= hub.settings.mostFeeds()) {
      return;
    }
    HubWatch first = null;
    for (HubWatch watch : waiting) {
      if ((first == null || watch.next() < first.next())
          && watch.next() != skipped
          && watch.takesBatches()) {
        first = watch;
      }
    }
    if (first != null && first.next() <= hub.complete()) {
      isReading = true;
      read(first.next(), first.feedOf(KeyInterval.all(), true));
    }
  }

  private void read(long first, ChangeFeed feed) {
    feed.next(0, hub.answer(batch -> take(first, feed, batch), failure -> fail(first, failure)));
  }

  private void take(long first, ChangeFeed feed, ChangeBatch batch) {
    if (batch.complete() >= first) {
      distribute(first, batch);
      end();
    } else if (feed.bufferedBytes() > hub.settings.mostRevisionBytes()) {
      skipped = first;
      end();
    } else {
      read(first, feed);
    }
  }

  private void distribute(long first, ChangeBatch batch) {
    List<HubWatch> served = new ArrayList<>();
    WatchesByKey byKey = new WatchesByKey();
    for (HubWatch watch : waiting) {
      if (watch.next() >= first && watch.canContinueWith(batch)) {
        served.add(watch);
        byKey.add(watch);
      }
    }
    byKey.collect(batch);
    served.forEach(watch -> watch.catchUpWithCollected(batch.complete()));
  }

  private void fail(long first, HistoryFailure failure) {
    if (failure.reason() == HistoryFailure.Reason.COMPACTED) {
      skipped = first;
    }
    hub.retry(failure, this::end);
  }

  private void end() {
    isReading = false;
    hub.advance();
  }
}
