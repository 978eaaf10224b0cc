package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Serves many watches of one keyspace with few requests. One feed of all keys, the <i>tail</i>,
 * serves those that are up to date. A watch that is behind, or whose stream takes no more, keeps
 * only its next revision. {@link LateWatches} reads for it until it can join the tail again.
 *
 * <p>One thread makes all calls to the hub, its streams and its watches, and runs the sender's
 * completions. Listeners must not call back into them.
 */
public final class WatchHub {

  /**
   * Times are counted in calls of {@link #tick}.
   *
   * @param waitMillis of the tail, see {@link ChangeFeed#next}
   * @param mostFeeds how many late watches read at once
   * @param mostRevisionBytes a watch ends with TOO_LARGE if it has to collect more of one revision
   * @param progressTicks between two reports to a quiet watch that wants them
   * @param silentTicks so long without an answer means that there is no leader
   */
  public record Settings(
      long waitMillis, int mostFeeds, long mostRevisionBytes, int progressTicks, int silentTicks) {}

  final HistoryCalls calls;
  final Settings settings;
  final WatchesByKey joined = new WatchesByKey();
  final LateWatches late = new LateWatches(this);

  private final TreeSet<HubStream> streams = newStreams();

  /** Those that have asked for progress, and have not got it. */
  final TreeSet<HubStream> owed = newStreams();

  private final List<Runnable> retries = new ArrayList<>();

  /** These wait for a revision that has not been asked for yet. */
  private final List<LongConsumer> turns = new ArrayList<>();

  private boolean isAsking;

  /** Null while no stream needs it. */
  private @Nullable ChangeFeed tail;

  /** Each joined watch has got all its changes up to this revision. */
  private long complete;

  private long serials;
  private long ticks;
  private long answeredTick;

  /** Since when each answer to the tail has left changes out; -1 if the last one had all. */
  private long behindSinceTick = -1;

  /** It sends nothing while it has no stream. */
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
      streams.forEach(HubStream::reportToQuietWatches);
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
    owed.remove(stream);
  }

  /** See {@link HubStream#inTurn}. All that wait share one request. */
  void inTurn(LongConsumer action) {
    turns.add(action);
    if (!isAsking) {
      askRevision();
    }
  }

  private void askRevision() {
    if (streams.isEmpty()) {
      turns.clear();
    }
    int count = turns.size();
    isAsking = count > 0;
    if (isAsking) {
      calls.status(
          answer(
              status -> takeTurns(count, status.revision()),
              failure -> retry(failure, this::askRevision)));
    }
  }

  private void takeTurns(int count, long revision) {
    if (tail == null) {
      startTailAfter(revision);
    }
    List<LongConsumer> due = List.copyOf(turns.subList(0, count));
    turns.subList(0, count).clear();
    due.forEach(action -> action.accept(Math.max(revision, complete)));
    goOn();
    askRevision();
  }

  /** Each watch finds out for itself what it has missed before that revision. */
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
    joined.collect(batch).forEach(watch -> watch.sendCollected(batch.complete()));
    complete = Math.max(complete, batch.complete());
    behindSinceTick = complete < batch.revision() ? ticks - ticksBehind() : -1;
    if (feed.heldBytes() > settings.mostRevisionBytes()) {
      startTailAfter(batch.revision()); // most watches need little or nothing of that revision
    } else {
      pollTail();
    }
    goOn();
  }

  private void tailFailed(HistoryFailure failure) {
    if (failure.reason() == HistoryFailure.Reason.COMPACTED) {
      startTailAfter(failure.revision());
      goOn();
    } else {
      retry(failure, this::pollTail);
    }
  }

  /** Does what the last event has made possible. */
  void goOn() {
    late.serve();
    owed.removeIf(HubStream::tryProgress);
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
