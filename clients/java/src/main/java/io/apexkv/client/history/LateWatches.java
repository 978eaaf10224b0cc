package io.apexkv.client.history;

import io.apexkv.kernel.wire.ErrorWord;
import java.util.TreeSet;

/**
 * Reads for the watches that are behind the tail of a {@link WatchHub}. They take turns, a few at a
 * time. A turn has its own feed, and ends with the first batch that completes a revision.
 */
final class LateWatches {

  private final WatchHub hub;
  private final TreeSet<HubWatch> waiting = HubWatch.newQueue();
  private final LateSweep sweep;
  private int feeds;

  LateWatches(WatchHub hub) {
    this.hub = hub;
    sweep = new LateSweep(hub, waiting);
  }

  /** Puts it behind all others. */
  void add(HubWatch watch) {
    watch.place = hub.nextSerial();
    putBack(watch);
  }

  /** Puts it at the place that it had. */
  void putBack(HubWatch watch) {
    waiting.add(watch);
  }

  void remove(HubWatch watch) {
    waiting.remove(watch);
  }

  /** Begins as many turns as it may. */
  void serve() {
    while (feeds < hub.settings.mostFeeds() && !waiting.isEmpty()) {
      HubWatch watch = waiting.first();
      remove(watch);
      if (!watch.stream.listener.isWritable()) {
        watch.stream.parked.add(watch);
      } else if (!watch.tryJoin()) {
        feeds++;
        read(
            watch, hub.calls.changes(watch.query.keys(), watch.next(), watch.query.withPrevious()));
      }
    }
    sweep.serve();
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
    long mostBytes = hub.settings.mostRevisionBytes();
    if (!watch.hasEnded() && batch.complete() >= watch.next()) {
      share(watch, batch);
      watch.catchUp(batch);
      endTurn();
    } else if (feed.heldBytes() > mostBytes) {
      watch.end(
          new HistoryFailure(
              HistoryFailure.Reason.FAILED,
              "TOO_LARGE: the changes of revision "
                  + watch.next()
                  + " take over "
                  + mostBytes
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
    // Bounds that are too long stay so. Their retries would keep this feed from all other watches.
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
    hub.goOn();
  }
}
