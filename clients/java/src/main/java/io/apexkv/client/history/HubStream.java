package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** A watch stream: the watches of a {@link WatchHub} that share one flow-controlled consumer. */
public final class HubStream {

  /** The stream's consumer. */
  public interface Listener {

    /**
     * Whether the consumer accepts more. If not, it gets only the changes of in-flight reads, until
     * {@link HubStream#resume}.
     */
    boolean isWritable();

    /** Each created watch has got all its changes up to this revision, and no later one. */
    void progressed(long revision);

    /** The cluster has not responded for a while. Called repeatedly; the stream stays open. */
    void leaderLost();

    /** The keyspace was dropped, and the stream is closed. Its watches get no more callbacks. */
    void ended(HistoryFailure failure);
  }

  final long serial;
  final Listener listener;

  /** The active watches. */
  final TreeSet<HubWatch> watches = HubWatch.newSet();

  /** Unsynced watches that wait until the stream is writable, in FIFO order. */
  final TreeSet<HubWatch> parked = HubWatch.newQueue();

  private final WatchHub hub;

  /** The pending progress notification must report at least this revision. */
  private long minProgressRevision;

  /** The watch that is delivering a revision in parts, which nothing may come between. */
  private @Nullable HubWatch lockOwner;

  /** The actions whose turn has come while the stream was locked. */
  private final Queue<Runnable> postponed = new ArrayDeque<>(0);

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
   * Requests a progress notification that covers every completed write. It is sent once no watch is
   * unsynced or waits for a future revision. One notification may answer several requests.
   */
  public void requestProgress() {
    inTurn(
        revision -> {
          minProgressRevision = revision;
          hub.awaitingProgress.add(this);
        });
  }

  /**
   * Runs an action after the earlier requests, unless the stream is closed by then. It gets a
   * revision that was the newest one at some moment after this call. It may cancel watches.
   */
  public void inTurn(LongConsumer action) {
    hub.inTurn(
        revision -> {
          postponed.add(() -> action.accept(revision));
          runPostponed();
        });
  }

  /** Makes calls whose turns share one request to the cluster. */
  public void together(Runnable calls) {
    hub.together(calls);
  }

  private void runPostponed() {
    while (!isClosed && lockOwner == null && !postponed.isEmpty()) {
      postponed.remove().run();
    }
  }

  void lock(HubWatch watch) {
    lockOwner = watch;
  }

  boolean isLockedAgainst(HubWatch watch) {
    return lockOwner != null && !lockOwner.equals(watch);
  }

  void unlock(HubWatch watch) {
    if (watch.equals(lockOwner)) {
      lockOwner = null;
      unpark();
      runPostponed();
    }
  }

  /** Signals that the stream has become writable. */
  public void resume() {
    unpark();
    hub.advance();
  }

  private void unpark() {
    parked.forEach(hub.unsynced::requeue);
    parked.clear();
  }

  /** Closes the stream. No listener is called afterwards. */
  public void close() {
    isClosed = true;
    while (!watches.isEmpty()) {
      watches.first().cancel();
    }
    hub.forget(this);
  }

  /** Sends the pending progress notification; false if it has to wait. */
  boolean tryProgress() {
    if (hub.complete() < minProgressRevision || !listener.isWritable()) {
      return false;
    }
    for (HubWatch watch : watches) {
      if (!watch.isAtTail()) {
        return false;
      }
    }
    listener.progressed(hub.complete());
    return true;
  }

  void notifyIdleWatches() {
    watches.forEach(HubWatch::notifyIfIdle);
  }

  void leaveTail() {
    watches.forEach(HubWatch::leaveTail);
  }
}
