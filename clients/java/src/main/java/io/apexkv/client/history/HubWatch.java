package io.apexkv.client.history;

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
   * @param start the first revision, which may lie ahead; 0 for the one after its creation
   * @param withPrevious if not, changes may still come with their previous versions
   * @param wantsProgress whether it gets reports while it has no changes
   */
  public record Query(KeyInterval keys, long start, boolean withPrevious, boolean wantsProgress) {}

  /** Hears of one watch. */
  public interface Listener {

    /** Comes first, with the keyspace's newest revision. */
    default void created(long revision) {}

    /**
     * All its further changes up to a revision; at least one. Watches that are served together get
     * the same instances of them.
     */
    void changed(List<KeyChange> changes, long complete);

    /** It has got all its changes up to this revision, and no later one. */
    default void progressed(long revision) {}

    /**
     * Comes last: its next revision is COMPACTED, or that or its bounds are TOO_LARGE. In both
     * cases a new watch can start at the failure's floor.
     */
    void ended(HistoryFailure failure);
  }

  final HubStream stream;
  final Query query;

  /** Its place among the late watches. It changes only while the watch is in no queue. */
  long place;

  private final WatchHub hub;
  private final Listener listener;
  private final long serial;

  /** It needs no change below this revision. While it is joined, the tail may be further. */
  private long next;

  /** Its part of a batch of all keys, while the hub goes through that. */
  private List<KeyChange> collected = new ArrayList<>();

  private boolean isJoined;
  private boolean isQuiet = true;
  private boolean hasEnded;

  HubWatch(WatchHub hub, HubStream stream, Query query, Listener listener) {
    this.hub = hub;
    this.stream = stream;
    this.query = query;
    this.listener = listener;
    serial = hub.nextSerial();
    place = serial;
  }

  static TreeSet<HubWatch> newSet() {
    return new TreeSet<>(Comparator.comparingLong(watch -> watch.serial));
  }

  static TreeSet<HubWatch> newQueue() {
    return new TreeSet<>(Comparator.comparingLong(watch -> watch.place));
  }

  /** Its listener hears nothing after this. */
  public void cancel() {
    if (isJoined) {
      hub.joined.remove(this);
    }
    isJoined = false;
    hasEnded = true;
    hub.late.remove(this);
    stream.parked.remove(this);
    stream.watches.remove(this);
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
      stream.watches.add(this);
      listener.created(revision);
      joinOrQueue();
    }
  }

  void end(HistoryFailure failure) {
    if (!hasEnded) {
      cancel();
      listener.ended(failure);
    }
  }

  /** Notes a change of such a batch. With the first one, it adds itself to the list. */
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
    if (stream.listener.isWritable()) {
      send(changes, complete);
    } else {
      leaveTail();
    }
  }

  /** The same for one that waits for its turn. */
  void catchUpWithCollected(long complete) {
    List<KeyChange> changes = takeCollected();
    if (stream.listener.isWritable()) {
      hub.late.remove(this);
      send(changes, complete);
      joinOrQueue();
    }
  }

  private List<KeyChange> takeCollected() {
    List<KeyChange> changes = collected;
    collected = new ArrayList<>();
    return changes;
  }

  void leaveTail() {
    if (isJoined) {
      isJoined = false;
      hub.joined.remove(this);
      next = Math.max(next, hub.complete() + 1);
      hub.late.add(this);
    }
  }

  /** Whether it can go on with a batch that was read for another late watch. */
  boolean canShare(HubWatch reader, ChangeBatch batch) {
    return next >= reader.next
        && next <= batch.complete()
        && query.withPrevious() == reader.query.withPrevious()
        && Arrays.equals(query.keys().key(), reader.query.keys().key())
        && Arrays.equals(query.keys().end(), reader.query.keys().end());
  }

  /** Takes a batch of its keys that includes its next revision. */
  void catchUp(ChangeBatch batch) {
    send(
        batch.changes().stream().filter(each -> each.version().revision() >= next).toList(),
        batch.complete());
    joinOrQueue();
  }

  /** Progress below a sent change, or below the start, would make a reader resume too early. */
  boolean isLevelWithTail() {
    return isJoined && next <= hub.complete() + 1;
  }

  void reportIfQuiet() {
    if (query.wantsProgress() && isQuiet && isLevelWithTail() && stream.listener.isWritable()) {
      listener.progressed(hub.complete());
    }
    isQuiet = true;
  }

  /** False if the tail has passed a revision that it needs. */
  boolean tryJoin() {
    isJoined = next > hub.complete();
    if (isJoined) {
      hub.joined.add(this);
    }
    return isJoined;
  }

  private void joinOrQueue() {
    if (!tryJoin()) {
      hub.late.add(this);
    }
  }

  private void send(List<KeyChange> changes, long complete) {
    next = complete + 1;
    if (!changes.isEmpty()) {
      isQuiet = false;
      listener.changed(changes, complete);
    }
  }
}
