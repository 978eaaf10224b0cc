package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Multiplexes many watches of one keyspace over few requests. One feed of all keys, the
 * <i>tail</i>, serves the synced watches. A watch that is behind, or whose stream is not writable,
 * is unsynced and keeps only its next revision. {@link UnsyncedWatches} reads for it until it has
 * caught up.
 *
 * <p>One thread makes all calls to the hub, its streams and its watches, and runs the sender's
 * completions. Listeners must not call back into them.
 */
public final class WatchHub {

  /**
   * The hub's limits. Ticks are calls of {@link #tick}.
   *
   * @param waitMillis the tail's long-poll timeout; see {@link ChangeFeed#next}
   * @param mostFeeds how many unsynced watches read concurrently
   * @param mostRevisionBytes the most that a watch buffers of one revision; see {@link
   *     HubWatch.Listener#changedInParts}
   * @param progressTicks the interval of progress notifications to idle watches that want them
   * @param silentTicks the time without a response after which the leader counts as lost
   */
  public record Settings(
      long waitMillis, int mostFeeds, long mostRevisionBytes, int progressTicks, int silentTicks) {}

  final HistoryCalls calls;
  final Settings settings;
  final WatchesByKey synced = new WatchesByKey();
  final UnsyncedWatches unsynced = new UnsyncedWatches(this);

  private final TreeSet<HubStream> streams = newStreams();

  /** The streams with a pending progress request. */
  final TreeSet<HubStream> awaitingProgress = newStreams();

  private final List<Runnable> retries = new ArrayList<>();

  /** Actions that wait for the current revision to be fetched. */
  private final List<LongConsumer> pendingActions = new ArrayList<>();

  private boolean isFetchingRevision;

  /** Null while no stream needs it. */
  private @Nullable ChangeFeed tail;

  /** Each synced watch has received all its changes up to this revision. */
  private long complete;

  private long serials;
  private long ticks;
  private long answeredTick;

  /** The tick since which the tail has lagged; -1 if its last response was up to date. */
  private long behindSinceTick = -1;

  /** Creates a hub, which sends nothing while it has no stream. */
  public WatchHub(HistoryCalls calls, Settings settings) {
    this.calls = calls;
    this.settings = settings;
  }

  /** A new stream without watches. */
  public HubStream open(HubStream.Listener listener) {
    if (streams.isEmpty()) {
      answeredTick = ticks;
    }
    HubStream stream = new HubStream(this, nextSerial(), listener);
    streams.add(stream);
    if (tail == null) {
      inTurn(revision -> {}); // starts the tail, whose answers show that there is a leader
    }
    return stream;
  }

  /** Call it at a steady pace, such as every 100 ms. A failed request waits for the next call. */
  public void tick() {
    ticks++;
    List<Runnable> due = List.copyOf(retries);
    retries.clear();
    due.forEach(Runnable::run);
    if (ticks - answeredTick >= settings.silentTicks()) {
      answeredTick = ticks;
      streams.forEach(stream -> stream.listener.leaderLost());
    }
    if (ticks % settings.progressTicks() == 0) {
      streams.forEach(HubStream::notifyIdleWatches);
    }
  }

  /** For how many ticks changes have come faster than the tail gets them. */
  public long ticksBehind() {
    return behindSinceTick < 0 ? 0 : ticks - behindSinceTick;
  }

  long complete() {
    return complete;
  }

  long nextSerial() {
    return serials++;
  }

  void forget(HubStream stream) {
    streams.remove(stream);
    awaitingProgress.remove(stream);
  }

  /** See {@link HubStream#inTurn}. All that wait share one request. */
  void inTurn(LongConsumer action) {
    together(() -> pendingActions.add(action));
  }

  void together(Runnable additions) {
    boolean wasFetching = isFetchingRevision;
    isFetchingRevision = true;
    try {
      additions.run();
    } finally {
      if (!wasFetching) {
        fetchRevision();
      }
    }
  }

  private void fetchRevision() {
    if (streams.isEmpty()) {
      pendingActions.clear();
    }
    int count = pendingActions.size();
    isFetchingRevision = count > 0;
    if (isFetchingRevision) {
      calls.status(
          answer(
              status -> runPendingActions(count, status.revision()),
              failure -> retry(failure, this::fetchRevision)));
    }
  }

  private void runPendingActions(int count, long revision) {
    if (tail == null) {
      startTailAfter(revision);
    }
    List<LongConsumer> due = List.copyOf(pendingActions.subList(0, count));
    pendingActions.subList(0, count).clear();
    due.forEach(action -> action.accept(Math.max(revision, complete)));
    advance();
    fetchRevision();
  }

  /** Restarts the tail. Each watch catches up on earlier revisions by itself. */
  private void startTailAfter(long revision) {
    streams.forEach(HubStream::leaveTail);
    complete = Math.max(complete, revision);
    tail = calls.changes(KeyInterval.all(), complete + 1, true);
    pollTail();
  }

  private void pollTail() {
    ChangeFeed feed = tail;
    if (feed == null || streams.isEmpty()) {
      tail = null;
      behindSinceTick = -1;
      return;
    }
    feed.next(settings.waitMillis(), answer(batch -> takeTail(feed, batch), this::tailFailed));
  }

  private void takeTail(ChangeFeed feed, ChangeBatch batch) {
    synced.collect(batch).forEach(watch -> watch.sendCollected(batch.complete()));
    complete = Math.max(complete, batch.complete());
    behindSinceTick = complete < batch.revision() ? ticks - ticksBehind() : -1;
    if (feed.bufferedBytes() > settings.mostRevisionBytes()) {
      startTailAfter(batch.revision()); // most watches need little or nothing of that revision
    } else {
      pollTail();
    }
    advance();
  }

  private void tailFailed(HistoryFailure failure) {
    if (failure.reason() == HistoryFailure.Reason.COMPACTED) {
      startTailAfter(failure.revision());
      advance();
    } else {
      retry(failure, this::pollTail);
    }
  }

  /** Starts catch-up reads and sends pending progress notifications, where possible. */
  void advance() {
    unsynced.serve();
    awaitingProgress.removeIf(HubStream::tryProgress);
  }

  /** Tries again at the next tick. Without the keyspace all streams end, so the retry stops. */
  void retry(HistoryFailure failure, Runnable again) {
    retries.add(again);
    if (failure.reason() == HistoryFailure.Reason.NO_KEYSPACE) {
      for (HubStream stream : List.copyOf(streams)) {
        stream.close();
        stream.listener.ended(failure);
      }
    }
  }

  /** A callback that notes that a leader has answered. */
  <T> HistoryCallback<T> answer(Consumer<T> success, Consumer<HistoryFailure> otherwise) {
    return HistoryCallback.of(
        result -> {
          answeredTick = ticks;
          success.accept(result);
        },
        otherwise);
  }

  private static TreeSet<HubStream> newStreams() {
    return new TreeSet<>(Comparator.comparingLong(stream -> stream.serial));
  }
}
