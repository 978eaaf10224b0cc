package io.apexkv.client.history;

import java.util.TreeSet;
import java.util.function.LongConsumer;

/** The watches of a {@link WatchHub} that share one way to their reader. */
public final class HubStream {

  /** The way to the reader. */
  public interface Listener {

    /**
     * Whether it takes more. If not, it gets only the changes of reads that are under way, until
     * {@link HubStream#resume}.
     */
    boolean isWritable();

    /** Each created watch has got all its changes up to this revision, and no later one. */
    void progressed(long revision);

    /** The cluster has not answered for a while. This repeats, and the stream goes on. */
    void leaderLost();

    /** The keyspace is gone, and the stream is closed. Its watches hear nothing more. */
    void ended(HistoryFailure failure);
  }

  final long serial;
  final Listener listener;

  /** Those that are created and have not ended. */
  final TreeSet<HubWatch> watches = HubWatch.newSet();

  /** Late ones that wait until the stream is writable, the longest waiting first. */
  final TreeSet<HubWatch> parked = HubWatch.newQueue();

  private final WatchHub hub;

  /** The progress that it is owed is at least this revision. */
  private long wanted;

  private boolean isClosed;

  HubStream(WatchHub hub, long serial, Listener listener) {
    this.hub = hub;
    this.serial = serial;
    this.listener = listener;
  }

  /** Adds a watch. It is created {@link #inTurn}. */
  public HubWatch watch(HubWatch.Query query, HubWatch.Listener reader) {
    HubWatch watch = new HubWatch(hub, this, query, reader);
    inTurn(watch::create);
    return watch;
  }

  /**
   * Asks for progress that includes every write that has ended. It comes when no watch is behind,
   * or waits for a future revision. One report may answer several requests.
   */
  public void requestProgress() {
    inTurn(
        revision -> {
          wanted = revision;
          hub.owed.add(this);
        });
  }

  /**
   * Runs an action after the earlier requests, unless the stream is closed by then. It gets a
   * revision that was the newest one at some moment after this call. It may cancel watches.
   */
  public void inTurn(LongConsumer action) {
    hub.inTurn(
        revision -> {
          if (!isClosed) {
            action.accept(revision);
          }
        });
  }

  /** Tells that the stream has become writable. */
  public void resume() {
    parked.forEach(hub.late::putBack);
    parked.clear();
    hub.goOn();
  }

  /** No listener hears anything after this. */
  public void close() {
    isClosed = true;
    while (!watches.isEmpty()) {
      watches.first().cancel();
    }
    hub.forget(this);
  }

  /** Gives the progress that it is owed; false if that has to wait. */
  boolean tryProgress() {
    if (hub.complete() < wanted || !listener.isWritable()) {
      return false;
    }
    for (HubWatch watch : watches) {
      if (!watch.isLevelWithTail()) {
        return false;
      }
    }
    listener.progressed(hub.complete());
    return true;
  }

  void reportToQuietWatches() {
    watches.forEach(HubWatch::reportIfQuiet);
  }

  void leaveTail() {
    watches.forEach(HubWatch::leaveTail);
  }
}
