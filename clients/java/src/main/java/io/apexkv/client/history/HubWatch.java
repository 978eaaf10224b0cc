package io.apexkv.client.history;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** One watch of a {@link HubStream}. It gets each change of its keys once, in their order. */
public final class HubWatch {

  /**
   * What to watch.
   *
   * @param start the start revision, which may be in the future; 0 for the first revision after the
   *     watch is created
   * @param withPrevious if false, changes may still include their previous versions
   * @param wantsProgress whether the watch gets progress notifications while idle
   */
  public record Query(KeyInterval keys, long start, boolean withPrevious, boolean wantsProgress) {}

  /** Receives the events of one watch. */
  public interface Listener {

    /** Called first, with the keyspace's current revision. */
    default void created(long revision) {}

    /**
     * Delivers all further changes up to a revision; never empty. Watches that are served together
     * share the change objects.
     */
    void changed(List<KeyChange> changes, long complete);

    /**
     * Announces a revision that is too large to buffer. Until the result is finished or the watch
     * ends, the stream and its other watches get no changes, progress or actions.
     *
     * @return null to end the watch as TOO_LARGE
     */
    default @Nullable LargeRevision changedInParts(long revision) {
      return null;
    }

    /** The watch has received all its changes up to this revision, and none beyond. */
    default void progressed(long revision) {}

    /**
     * Called last: the next revision is COMPACTED, or that revision or the range bounds are
     * TOO_LARGE. In both cases a new watch can start at {@link HistoryFailure#floor}.
     */
    void ended(HistoryFailure failure);
  }

  /**
   * Receives the changes of one revision twice, in parts that may be empty, and only as fast as the
   * stream is writable. A compaction in between may remove their previous versions.
   */
  public interface LargeRevision {

    /** Takes a part of the first pass. */
    void measure(List<KeyChange> part);

    /** Called after the first pass; true runs that pass again. */
    default boolean measureAgain() {
      return false;
    }

    /** Takes a part of the second pass. */
    void send(List<KeyChange> part);

    /** Called after the second pass. */
    void finish();
  }

  final HubStream stream;
  final Query query;
  final long serial;

  /** The sort key among unsynced watches. It changes only while the watch is in no queue. */
  long queuePosition;

  private final WatchHub hub;
  private final Listener listener;

  /** The lowest revision that the watch still needs. While it is synced, the tail may be ahead. */
  private long next;

  /** This watch's changes from the all-keys batch that the hub is dispatching. */
  private List<KeyChange> collected = new ArrayList<>();

  // Set while the next revision is delivered in parts. The feed is kept between turns.
  private @Nullable LargeRevision large;
  private @Nullable ChangeFeed largeFeed;
  private boolean isMeasured;

  /**
   * Whether its start is known to have been valid. Its reads then count as in flight, so a short
   * lag survives a compaction, as it does in etcd's buffers.
   */
  private boolean hasBegun;

  private boolean isSynced;
  private boolean isIdle = true;
  private boolean hasEnded;

  HubWatch(WatchHub hub, HubStream stream, Query query, Listener listener) {
    this.hub = hub;
    this.stream = stream;
    this.query = query;
    this.listener = listener;
    serial = hub.nextSerial();
    queuePosition = serial;
  }

  static TreeSet<HubWatch> newSet() {
    return new TreeSet<>(Comparator.comparingLong(watch -> watch.serial));
  }

  static TreeSet<HubWatch> newQueue() {
    return new TreeSet<>(Comparator.comparingLong(watch -> watch.queuePosition));
  }

  /** Cancels the watch. Its listener is not called afterwards. */
  public void cancel() {
    if (isSynced) {
      hub.synced.remove(this);
    }
    isSynced = false;
    hasEnded = true;
    hub.unsynced.remove(this);
    stream.parked.remove(this);
    stream.watches.remove(this);
    stream.unlock(this);
  }

  boolean isWritable() {
    return !stream.isLockedAgainst(this) && stream.listener.isWritable();
  }

  /** Whether it can take whole revisions that were read for other watches. */
  boolean takesBatches() {
    return large == null && isWritable();
  }

  /** The feed for the next turn of an unsynced watch. */
  ChangeFeed feed() {
    return largeFeed != null ? largeFeed : feedOf(query.keys(), query.withPrevious());
  }

  /** A feed from this watch's next revision. */
  ChangeFeed feedOf(KeyInterval keys, boolean withPrevious) {
    ChangeFeed feed = hub.calls.changes(keys, next, withPrevious);
    return hasBegun ? feed.rewoundTo(next) : feed;
  }

  /** Whether a batch from its next revision or an earlier one has something for this watch. */
  boolean canContinueWith(ChangeBatch batch) {
    return next <= batch.complete() && (hasBegun || next >= batch.floor());
  }

  /** Starts to deliver the next revision in parts; false if the listener takes no parts. */
  boolean tryBeginParts(ChangeFeed feed) {
    large = listener.changedInParts(next);
    if (large != null) {
      largeFeed = feed.rewoundTo(next);
      isMeasured = false;
      stream.lock(this);
      hub.unsynced.add(this);
    }
    return large != null;
  }

  /** Takes a page of a large revision; false if none is being delivered. */
  boolean tryTakePart(ChangeFeed feed, ChangeBatch batch) {
    LargeRevision receiver = large;
    if (receiver == null) {
      return false;
    }
    boolean isLast = batch.complete() >= next;
    List<KeyChange> part =
        isLast
            ? batch.changes().stream().filter(each -> each.version().revision() == next).toList()
            : feed.takeBuffered();
    if (isMeasured) {
      receiver.send(part);
    } else {
      receiver.measure(part);
    }
    if (isLast && isMeasured) {
      receiver.finish();
      large = null;
      largeFeed = null;
      isIdle = false;
      hasBegun = true;
      next++;
      syncOrQueue();
      stream.unlock(this);
      return true;
    }
    if (isLast) {
      isMeasured = !receiver.measureAgain();
      largeFeed = feed.rewoundTo(next);
    }
    hub.unsynced.add(this);
    return true;
  }

  long next() {
    return next;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  void create(long revision) {
    if (!hasEnded) {
      next = query.start() > 0 ? query.start() : revision + 1;
      hasBegun = next > revision;
      stream.watches.add(this);
      listener.created(revision);
      syncOrQueue();
    }
  }

  void end(HistoryFailure failure) {
    if (!hasEnded) {
      listener.ended(failure); // first, because the cancellation unlocks the stream
      cancel();
    }
  }

  /** Collects a change from an all-keys batch. The first change adds this watch to the list. */
  void collect(KeyChange change, List<HubWatch> touched) {
    if (change.version().revision() >= next) {
      if (collected.isEmpty()) {
        touched.add(this);
      }
      collected.add(change);
    }
  }

  void sendCollected(long complete) {
    List<KeyChange> changes = takeCollected();
    if (isWritable()) {
      send(changes, complete);
    } else {
      leaveTail();
    }
  }

  /** Delivers the collected changes to a queued unsynced watch. */
  void catchUpWithCollected(long complete) {
    List<KeyChange> changes = takeCollected();
    if (takesBatches()) {
      hub.unsynced.remove(this);
      send(changes, complete);
      syncOrQueue();
    }
  }

  private List<KeyChange> takeCollected() {
    List<KeyChange> changes = collected;
    collected = new ArrayList<>();
    return changes;
  }

  void leaveTail() {
    if (isSynced) {
      isSynced = false;
      hub.synced.remove(this);
      next = Math.max(next, hub.complete() + 1);
      hub.unsynced.add(this);
    }
  }

  /** Whether this watch can reuse a batch that was read for another unsynced watch. */
  boolean canShare(HubWatch reader, ChangeBatch batch) {
    return next >= reader.next
        && canContinueWith(batch)
        && query.withPrevious() == reader.query.withPrevious()
        && Arrays.equals(query.keys().key(), reader.query.keys().key())
        && Arrays.equals(query.keys().end(), reader.query.keys().end());
  }

  /** Takes a batch of its keys that includes its next revision. */
  void catchUp(ChangeBatch batch) {
    send(
        batch.changes().stream().filter(each -> each.version().revision() >= next).toList(),
        batch.complete());
    syncOrQueue();
  }

  /** Progress below a sent change, or below the start, would make a reader resume too early. */
  boolean isAtTail() {
    return isSynced && next <= hub.complete() + 1;
  }

  void notifyIfIdle() {
    if (query.wantsProgress() && isIdle && isAtTail() && isWritable()) {
      listener.progressed(hub.complete());
    }
    isIdle = true;
  }

  /** Marks the watch as synced; false if the tail has passed a revision that the watch needs. */
  boolean trySync() {
    isSynced = next > hub.complete();
    if (isSynced) {
      hasBegun = true;
      hub.synced.add(this);
    }
    return isSynced;
  }

  private void syncOrQueue() {
    if (!trySync()) {
      hub.unsynced.add(this);
    }
  }

  private void send(List<KeyChange> changes, long complete) {
    next = complete + 1;
    hasBegun = true;
    if (!changes.isEmpty()) {
      isIdle = false;
      listener.changed(changes, complete);
    }
  }
}
