package io.apexkv.kernel.watch;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ChangeRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.TreeMap;

/**
 * The recent changes of one replica, and its watches. The ring has every change with a version
 * above the {@link #floor}. Recording never fails and never waits: the floor rises instead.
 */
public final class GroupHistory {
  /** How far the replica is. */
  public interface Clock {
    /** The version of the last entry that it has applied. The one that it applies is the next. */
    long applied();

    /** The log time of the entry that it applies. */
    long logTimeMillis();
  }

  /** Sees {@link ChangeRow}s. */
  public interface Visitor {
    /** Returns false to stop. */
    boolean accept(ByteBuffer buffer, int row);
  }

  final ChangeRing ring;
  final ReadyWatches ready;
  private final long group;
  private final Clock clock;
  private final Topics topics = new Topics();
  private final ArrayList<Topic> found = new ArrayList<>();

  /** By serial. A tree, because it shrinks. */
  private final TreeMap<Long, WatchCursor> watches = new TreeMap<>();

  /** For each chunk with changes of this group: the first link, and the last version. */
  private final LongQueue spans = new LongQueue();

  private long lastLink = ChangeRing.NONE;

  /** The last link that was visited. A later visit need not begin at the start of its chunk. */
  private long visitedLink = ChangeRing.NONE;

  /** Like the floor, for {@link ChangeRow#RETIMED}. */
  private long retimedFloor;

  private long lastSerial;
  private long floor;

  /** The version of the last change, recorded or not. */
  private long lastVersion;

  private long jumps;
  private boolean isRecording;
  private boolean recordsTtls;

  /**
   * The history of an empty replica. It does not record yet.
   *
   * @param ready the node's watches that have something to do
   */
  public GroupHistory(long group, ChangeRing ring, ReadyWatches ready, Clock clock) {
    this.group = group;
    this.ring = ring;
    this.ready = ready;
    this.clock = clock;
  }

  /** The number of its group. */
  public long group() {
    return group;
  }

  /** See {@link Clock#applied}. */
  public long applied() {
    return clock.applied();
  }

  long logTimeMillis() {
    return clock.logTimeMillis();
  }

  public boolean isRecording() {
    return isRecording;
  }

  /** Keeps changes from now on. */
  public void startRecording() {
    isRecording = true;
  }

  /** Whether to record changes of TTLs too. They take much room, and watches skip them. */
  public void recordTtls(boolean isWanted) {
    recordsTtls = isWanted;
  }

  /** Forgets its changes, and keeps no more. It must have no watches. */
  public void stopRecording() {
    Check.that(watches.isEmpty(), "a watched group keeps recording");
    isRecording = false;
    floor = spans.isEmpty() ? floor : Math.max(floor, spans.last());
    spans.clear();
    lastLink = ChangeRing.NONE;
    Check.that(accountsFor(lastVersion), "forgotten changes count as missing", lastVersion);
    visitedLink = ChangeRing.NONE;
  }

  /** The highest version of which a change may be missing; 0 if none is. */
  public long floor() {
    while (!spans.isEmpty() && !ring.holds(spans.first())) {
      spans.removeFirst();
      floor = Math.max(floor, spans.removeFirst());
    }
    return floor;
  }

  /** Whether a watch from just before this version would get a change, or learn of a gap. */
  public boolean accountsFor(long version) {
    return version <= floor || (!spans.isEmpty() && version <= spans.last());
  }

  /** A change of this version is not kept. */
  void miss(long version) {
    floor = version;
    lastVersion = version;
  }

  /**
   * The state jumps to that after an entry: the changes on the way are missing. Ends all watches.
   */
  public void jumpTo(long version) {
    jumps++;
    floor = Math.max(floor, version);
    endWatches();
  }

  /** The number of calls of {@link #jumpTo}. */
  public long jumps() {
    return jumps;
  }

  /** Ends all watches, which send nothing more. Their clients watch again. */
  public void endWatches() {
    watches.values().forEach(WatchCursor::replace);
  }

  /** A link at or before the first change above a version; none if there is no such change. */
  long linkBefore(long version) {
    for (int i = 0; i < spans.size(); i += 2) {
      if (spans.get(i + 1) > version) {
        return spans.get(i);
      }
    }
    return ChangeRing.NONE;
  }

  /** Whether the ring has every change above a version. */
  public boolean hasAllAfter(long version, boolean withTtls) {
    return floor() <= version && (!withTtls || retimedFloor <= version);
  }

  /** Visits the changes above one version and up to another; false if the visitor stopped. */
  public boolean visit(long after, long until, Visitor visitor) {
    Check.that(floor() <= after, "a visit misses no change", after);
    boolean resumes = ring.holds(visitedLink) && versionAt(visitedLink) <= after;
    long link = resumes ? Math.max(visitedLink, linkBefore(after)) : linkBefore(after);
    for (; link != ChangeRing.NONE && versionAt(link) <= until; link = ring.next(link)) {
      visitedLink = link;
      if (versionAt(link) > after
          && !visitor.accept(ring.buffer(link), ring.offset(ring.change(link)))) {
        return false;
      }
    }
    return true;
  }

  private long versionAt(long link) {
    return ChangeRow.version(ring.buffer(link), ring.offset(ring.change(link)));
  }

  /** Whether a prefix of this length may be watched: see {@link Topics#MOST_PREFIX_LENGTHS}. */
  public boolean takesPrefix(int length) {
    return topics.takesPrefix(length);
  }

  /** Whether anybody watches here. */
  public boolean hasWatches() {
    return !watches.isEmpty();
  }

  /**
   * Adds a watch, which reads after its first {@link WatchCursor#grant}. It must be recording.
   *
   * @param key from its position to its limit
   * @param after the version after which it begins
   */
  public WatchCursor watch(
      WatchCursor.Reader reader, ByteBuffer key, boolean isPrefix, long after) {
    Topic topic = topics.join(key, key.position(), key.remaining(), isPrefix);
    WatchCursor watch = new WatchCursor(this, topic, ++lastSerial, reader, after);
    watches.put(watch.serial, watch);
    if (floor() <= after && linkBefore(after) == ChangeRing.NONE) {
      topic.idle.addLast(watch);
    } else {
      watch.beginInThePast();
    }
    return watch;
  }

  /** Frees all that a watch has. */
  public void remove(WatchCursor watch) {
    CursorList.remove(watch);
    topics.leave(watch.topic);
    watches.remove(watch.serial);
  }

  /** Records that the entry which is being applied removes an item. */
  void removes(ValueRef item, boolean isDue) {
    int kind = isDue ? ChangeRow.EXPIRED : ChangeRow.DELETED;
    record(
        kind, item.buffer(), item.keyOffset(), item.keyLength(), item.buffer(), 0, 0, item, item);
  }

  /** Records that the entry which is being applied stores an item. */
  void stores(int kind, ValueRef item, @Nullable ValueRef previous) {
    ByteBuffer buffer = item.buffer();
    int key = item.keyOffset();
    record(
        kind, buffer, key, item.keyLength(), buffer, item.offset(), item.length(), previous, item);
  }

  /** The entry that is being applied changes only the TTL of this item. */
  void retimes(ValueRef item) {
    if (isRecording && recordsTtls) {
      stores(ChangeRow.RETIMED, item, item);
    } else {
      retimedFloor = clock.applied() + 1;
    }
  }

  /**
   * Records a change of the entry that is being applied.
   *
   * @param previous null if the key was absent
   * @param item the new or removed one; null for a plain PUT, which has no TTL
   */
  void record(
      int kind,
      ByteBuffer key,
      int keyOffset,
      int keyLength,
      ByteBuffer value,
      int valueOffset,
      int valueLength,
      @Nullable ValueRef previous,
      @Nullable ValueRef item) {
    long version = clock.applied() + 1;
    int previousLength = previous == null || kind == ChangeRow.RETIMED ? 0 : previous.length();
    int rowBytes = ChangeRow.FIXED_BYTES + keyLength + valueLength + previousLength;
    lastLink = ring.addChange(lastLink, rowBytes + ChangeRow.TRAILER_BYTES);
    long change = lastLink == ChangeRing.NONE ? ChangeRing.NONE : ring.change(lastLink);
    if (change == ChangeRing.NONE) {
      miss(version);
    } else {
      ByteBuffer buffer = ring.buffer(change);
      int row = ring.offset(change);
      buffer.putLong(row, version).put(row + ChangeRow.KIND, (byte) kind);
      int at = ChangeRow.putString(buffer, row + ChangeRow.KEY_LENGTH, key, keyOffset, keyLength);
      at = ChangeRow.putString(buffer, at, value, valueOffset, valueLength);
      if (previous == null) {
        buffer.putLong(at, 0).putInt(at + 8, 0);
      } else {
        buffer.putLong(at, previous.changed());
        ChangeRow.putString(buffer, at + 8, previous.buffer(), previous.offset(), previousLength);
      }
      buffer.putLong(row + rowBytes, previous == null ? version : previous.created());
      buffer.putLong(row + rowBytes + 8, item == null ? Items.NEVER : item.expiresAtMillis());
      extendSpans(version);
    }
    if (kind != ChangeRow.RETIMED) {
      topics.find(key, keyOffset, keyLength, found);
    }
    while (!found.isEmpty()) {
      announce(found.removeLast(), change, version);
    }
  }

  private void extendSpans(long version) {
    lastVersion = version;
    if (!spans.isEmpty() && ring.areInOneChunk(spans.get(spans.size() - 2), lastLink)) {
      spans.set(spans.size() - 1, version);
    } else {
      floor = floor(); // forgets the spans of lost chunks
      spans.addLast(lastLink);
      spans.addLast(version);
    }
  }

  private void announce(Topic topic, long change, long version) {
    topic.extend(ring.addLink(topic.lastLink, change));
    for (WatchCursor watch = topic.idle.first(); watch != null; watch = topic.idle.first()) {
      watch.wake(topic.lastLink, version);
    }
  }

  /** Checks the spans against the ring, and the topics against the cursors, which it counts. */
  public int audit() {
    Check.that(isRecording || watches.isEmpty(), "a watched group records its changes");
    Check.that(
        accountsFor(lastVersion), "the last change is kept, or counts as missing", lastVersion);
    for (int i = 0; i < spans.size(); i += 2) {
      long link = spans.get(i);
      Check.that(i == 0 || spans.get(i - 2) < link, "spans are in the order of the ring");
    }
    if (ring.holds(lastLink)) {
      long version = versionAt(lastLink);
      Check.that(version == spans.last(), "the last span ends with the last change", version);
    }
    Check.that(topics.audit() == watches.size(), "the topics count each watch once");
    for (WatchCursor watch : watches.values()) {
      Check.that(topics.has(watch.topic), "a change finds the topic of each watch");
      watch.audit();
    }
    return watches.size();
  }
}
