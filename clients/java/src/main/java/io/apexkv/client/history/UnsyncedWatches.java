package io.apexkv.client.history;

import io.apexkv.kernel.wire.ErrorWord;
import java.util.TreeSet;

/**
 * Catches up the watches that are behind the tail of a {@link WatchHub}, like etcd's unsynced
 * watchers. They read round-robin, a few at a time. Each turn has its own feed, and ends with the
 * first batch that completes a revision.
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
      if (!watch.stream.listener.isWritable()) {
        watch.stream.parked.add(watch);
      } else if (!watch.trySync()) {
        feeds++;
        read(
            watch, hub.calls.changes(watch.query.keys(), watch.next(), watch.query.withPrevious()));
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
    if (!watch.hasEnded() && batch.complete() >= watch.next()) {
      share(watch, batch);
      watch.catchUp(batch);
      endTurn();
    } else if (feed.bufferedBytes() > maxBytes) {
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
    } else {
      read(watch, feed);
    }
  }

  /** Many watches of the same keys tend to fall behind together. */
  private void share(HubWatch reader, ChangeBatch batch) {
    for (HubWatch other : waiting.stream().filter(each -> each.canShare(reader, batch)).toList()) {
      if (other.stream.listener.isWritable()) {
        remove(other);
        other.catchUp(batch);
      }
    }
  }

  private void fail(HubWatch watch, ChangeFeed feed, HistoryFailure failure) {
    // Oversized range bounds fail permanently. Retries would keep this feed from other watches.
    if (failure.reason() == HistoryFailure.Reason.COMPACTED
        || ErrorWord.TOO_LARGE.matches(failure.message())) {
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
