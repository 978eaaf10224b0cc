package io.apexkv.client.core;

import io.apexkv.client.core.WatchPosition.Place;
import io.apexkv.kernel.base.Nullable;
import java.util.LinkedList;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The events of one watch between the {@link WatchCore} and their reader. The two may have
 * different threads. It holds at most a window and one event for each group.
 */
public final class WatchInbox {
  /**
   * Why no more events come.
   *
   * @param message {@code WORD: sentence}; the word is HISTORY_GONE, TIMEOUT, CLOSED or MALFORMED
   * @param group whose history is gone; 0 for the other words
   * @param floor the version after which that group has a history
   */
  public record End(String message, long group, long floor) {
    End(String message) {
      this(message, 0, 0);
    }

    /** Whether changes are lost to the reader. */
    public boolean isHistoryGone() {
      return group != 0;
    }
  }

  /** What came of one group. */
  private static final class Lane {
    Place received;

    /** Where the reader is, while events wait. */
    Place taken;

    long waitingBytes;

    /** Whether the leader has left the last question of the {@link LagCheck} unanswered. */
    boolean isCutOff;

    Lane(Place start) {
      received = start;
      taken = start;
    }
  }

  private record Waiting(WatchEvent event, Place behind, int bytes) {}

  WatchRequest request;

  /** The core's own; only its thread uses this field. */
  @Nullable Subscription subscription;

  private final Runnable onNews;

  @SuppressWarnings("JdkObsolete") // an ArrayDeque loses its elements if it runs out of heap
  private final Queue<Waiting> waiting = new LinkedList<>();

  private final SortedMap<Long, Lane> lanes = new TreeMap<>();
  private long freedBytes;
  private long addedEvents;

  /** Whether the event that was taken last has a shared turn, and the reader may still need it. */
  private boolean isLongOneOut;

  private int cluster;
  private long timeoutNanos;
  private boolean hasBegun;
  private @Nullable End end;

  /**
   * @param onNews runs when the watch has begun or ended, and for each event. It runs under this
   *     inbox's lock and inside an input of the core, so it must only wake the reader
   */
  public WatchInbox(WatchRequest request, Runnable onNews) {
    this.request = request;
    this.onNews = onNews;
  }

  /** Whether all groups have taken the watch. */
  public synchronized boolean hasBegun() {
    return hasBegun;
  }

  /** Why the watch has ended, once all its events are taken; else null. */
  public synchronized @Nullable End end() {
    return waiting.isEmpty() || !hasBegun ? end : null;
  }

  /** Takes the next event; null if none waits. Then ask {@link #isTimeForCredit}. */
  public synchronized @Nullable WatchEvent poll() {
    Waiting next = waiting.peek();
    if (next == null) {
      return null;
    }
    Lane lane = lane(next.event.group());
    waiting.remove();
    lane.taken = next.behind;
    lane.waitingBytes -= next.bytes;
    freedBytes += next.bytes;
    isLongOneOut = request.sharesTurns() && next.bytes > request.windowBytes();
    return next.event;
  }

  /**
   * The reader no longer needs the events that it has taken. If this returns true, call {@link
   * WatchCore#taken}. Only a watch with shared turns needs this.
   */
  public synchronized boolean letGo() {
    boolean wasOut = isLongOneOut;
    isLongOneOut = false;
    return wasOut;
  }

  synchronized long addedEvents() {
    return addedEvents;
  }

  /** How many events the reader has taken, without a long one that it may still need. */
  synchronized long finishedEvents() {
    return addedEvents - waiting.size() - (isLongOneOut ? 1 : 0);
  }

  /** Whether an event waits. */
  public synchronized boolean hasEvent() {
    return !waiting.isEmpty();
  }

  /** Whether the leader of one of its groups has not answered within the client's timeout. */
  public synchronized boolean isCutOff() {
    return lanes.values().stream().anyMatch(lane -> lane.isCutOff);
  }

  /** Whether a reader that has waited so long in vain must be told of {@link #isCutOff}. */
  public synchronized boolean failsAfter(long waitedNanos) {
    return waitedNanos / 2 >= timeoutNanos && isCutOff();
  }

  /** True once for each quarter of a window that was taken. Then call {@link WatchCore#taken}. */
  public synchronized boolean isTimeForCredit() {
    boolean isTime = freedBytes >= request.windowBytes() / 4;
    freedBytes = isTime ? 0 : freedBytes;
    return isTime;
  }

  /** Behind the last event that was taken, and before the next one. */
  public synchronized WatchPosition position() {
    SortedMap<Long, Place> places = new TreeMap<>();
    lanes.forEach(
        (group, lane) -> places.put(group, lane.waitingBytes == 0 ? lane.received : lane.taken));
    return new WatchPosition(places, cluster);
  }

  synchronized void add(WatchEvent event, Place behind, int bytes) {
    Lane lane = lane(event.group());
    waiting.add(new Waiting(event, behind, bytes));
    if (lane.waitingBytes == 0) {
      lane.taken = lane.received;
    }
    lane.received = behind;
    lane.waitingBytes += bytes;
    addedEvents++;
    if (hasBegun) {
      onNews.run();
    }
  }

  /** A group has no further changes up to a place. */
  synchronized void reach(long group, Place place) {
    lanes.computeIfAbsent(group, first -> new Lane(place)).received = place;
  }

  synchronized void checked(long group, boolean isAnswered, long clientTimeoutNanos) {
    timeoutNanos = clientTimeoutNanos;
    Lane lane = lanes.get(group);
    if (lane != null) {
      lane.isCutOff = !isAnswered;
    }
  }

  synchronized long waitingBytes(long group) {
    Lane lane = lanes.get(group);
    return lane == null ? 0 : lane.waitingBytes;
  }

  synchronized void begin(int clusterDigest) {
    cluster = clusterDigest;
    if (!hasBegun) {
      hasBegun = true;
      onNews.run();
    }
  }

  /** Changes the request, so that another core continues behind the received events. */
  synchronized void prepareResume() {
    if (hasBegun) {
      SortedMap<Long, Place> places = new TreeMap<>();
      lanes.forEach((group, lane) -> places.put(group, lane.received));
      request = request.after(new WatchPosition(places, cluster));
    } else {
      waiting.clear();
      lanes.clear();
    }
  }

  synchronized void finish(End why) {
    end = why;
    onNews.run();
  }

  private Lane lane(long group) {
    return Objects.requireNonNull(lanes.get(group));
  }
}
