package io.apexkv.client.history;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/**
 * Reads all keys once for a crowd of late watches, as they come after a restart. In their own
 * turns, each would search through all changes. It begins with the one that is furthest behind, and
 * takes the others along. They keep their turns, so none depends on it.
 */
final class LateSweep {
  private final WatchHub hub;
  private final SortedSet<HubWatch> waiting;
  private boolean isReading;

  /** The last revision that was compacted or too large. Turns serve the watches that need it. */
  private long skipped;

  LateSweep(WatchHub hub, SortedSet<HubWatch> waiting) {
    this.hub = hub;
    this.waiting = waiting;
  }

  /** Begins to read, if more watches wait than the next turns take. */
  void serve() {
    if (isReading || waiting.size() <= hub.settings.mostFeeds()) {
      return;
    }
    long first = Long.MAX_VALUE;
    for (HubWatch watch : waiting) {
      if (watch.next() < first && watch.next() != skipped && watch.stream.listener.isWritable()) {
        first = watch.next();
      }
    }
    if (first <= hub.complete()) {
      isReading = true;
      read(first, hub.calls.changes(KeyInterval.all(), first, true));
    }
  }

  private void read(long first, ChangeFeed feed) {
    feed.next(0, hub.answer(batch -> take(first, feed, batch), failure -> fail(first, failure)));
  }

  private void take(long first, ChangeFeed feed, ChangeBatch batch) {
    if (batch.complete() >= first) {
      share(first, batch);
      end();
    } else if (feed.heldBytes() > hub.settings.mostRevisionBytes()) {
      skipped = first;
      end();
    } else {
      read(first, feed);
    }
  }

  private void share(long first, ChangeBatch batch) {
    List<HubWatch> served = new ArrayList<>();
    WatchesByKey byKey = new WatchesByKey();
    for (HubWatch watch : waiting) {
      if (watch.next() >= first && watch.next() <= batch.complete()) {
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
    hub.goOn();
  }
}
