package io.apexkv.client.history;

import io.apexkv.kernel.wire.ErrorWord;
import java.util.TreeSet;

/**
 * Catches up the watches that are behind the tail of a {@link WatchHub}, like etcd's unsynced
 * watchers. They read round-robin, a few at a time. Each turn has its own feed, and ends with the
 * first batch that completes a revision. A revision that is too large to buffer takes one turn for
 * each page.
 */
final class UnsyncedWatches {

  private final WatchHub hub;
  private final TreeSet<HubWatch> waiting = HubWatch.newQueue();
  private final SharedCatchUpScan sharedScan;
  private int feeds;

  UnsyncedWatches(WatchHub hub) {
    this.hub = hub;
    sharedScan = new SharedCatchUpScan(hub, waiting);
  }

  /** Appends a watch to the queue. */
  void add(HubWatch watch) {
    watch.queuePosition = hub.nextSerial();
    requeue(watch);
  }

  /** Queues a watch at its previous position. */
  void requeue(HubWatch watch) {
    waiting.add(watch);
  }

  void remove(HubWatch watch) {
    waiting.remove(watch);
  }

  /** Starts reads up to the concurrency limit. */
  void serve() {
    while (feeds < hub.settings.mostFeeds() && !waiting.isEmpty()) {
      HubWatch watch = waiting.first();
      remove(watch);
      if (!watch.isWritable()) {
        watch.stream.parked.add(watch);
      } else if (!watch.trySync()) {
        feeds++;
        read(watch, watch.feed());
      }
    }
    sharedScan.serve();
  }

  private void read(HubWatch watch, ChangeFeed feed) {
    if (watch.hasEnded()) {
      endTurn();
    } else {
      feed.next(
          0, hub.answer(batch -> take(watch, feed, batch), failure -> fail(watch, feed, failure)));
    }
  }

  private void take(HubWatch watch, ChangeFeed feed, ChangeBatch batch) {
    long maxBytes = hub.settings.mostRevisionBytes();
    if (watch.hasEnded() || watch.tryTakePart(feed, batch)) {
      endTurn();
    } else if (watch.stream.isLockedAgainst(watch)) {
      readLater(watch);
    } else if (batch.complete() >= watch.next()) {
      share(watch, batch);
      watch.catchUp(batch);
      endTurn();
    } else if (feed.bufferedBytes() <= maxBytes) {
      read(watch, feed);
    } else if (watch.tryBeginParts(feed)) {
      endTurn();
    } else {
      watch.end(
          new HistoryFailure(
              HistoryFailure.Reason.FAILED,
              "TOO_LARGE: the changes of revision "
                  + watch.next()
                  + " take over "
                  + maxBytes
                  + " bytes; read the keys again, and watch from there",
              batch.revision(),
              watch.next() + 1));
      endTurn();
    }
  }

  /** Ends a turn whose result the stream can't take now. */
  private void readLater(HubWatch watch) {
    requeue(watch);
    endTurn();
  }

  /** Many watches of the same keys tend to fall behind together. */
  private void share(HubWatch reader, ChangeBatch batch) {
    for (HubWatch other : waiting.stream().filter(each -> each.canShare(reader, batch)).toList()) {
      if (other.takesBatches()) {
        remove(other);
        other.catchUp(batch);
      }
    }
  }

  private void fail(HubWatch watch, ChangeFeed feed, HistoryFailure failure) {
    if (!watch.hasEnded() && watch.stream.isLockedAgainst(watch)) {
      readLater(watch);
    } else if (failure.reason() == HistoryFailure.Reason.COMPACTED
        || ErrorWord.TOO_LARGE.matches(failure.message())) {
      // Oversized range bounds fail permanently. Retries would keep this feed from other watches.
      watch.end(failure);
      endTurn();
    } else {
      hub.retry(failure, () -> read(watch, feed));
    }
  }

  private void endTurn() {
    feeds--;
    hub.advance();
  }
}
