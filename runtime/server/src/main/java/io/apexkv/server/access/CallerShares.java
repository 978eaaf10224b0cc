package io.apexkv.server.access;

import io.apexkv.kernel.base.Nullable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeSet;

/**
 * How many of some limited places each caller holds. One caller may use all of them while nobody
 * else wants one. When they run out, the largest share gives way. Not for several threads.
 *
 * @param <T> what holds places, such as a connection
 */
public final class CallerShares<T> {
  private record Holding(long sequence, int places) {}

  private static final class Share<T> {
    final RemoteCaller caller;
    final SequencedMap<T, Holding> holders = new LinkedHashMap<>();
    int places;

    Share(RemoteCaller caller) {
      this.caller = caller;
    }

    long oldestSequence() {
      return holders.firstEntry().getValue().sequence();
    }
  }

  private final Map<T, Share<T>> byHolder = new HashMap<>();
  private final Map<RemoteCaller, Share<T>> byCaller = new HashMap<>();

  /** A share must be taken out of this set while it changes. */
  private final NavigableSet<Share<T>> largestFirst =
      new TreeSet<>(
          Comparator.<Share<T>>comparingInt(share -> -share.places)
              .thenComparingLong(Share::oldestSequence));

  private long lastSequence;

  /** The number of holders. */
  public int size() {
    return byHolder.size();
  }

  public boolean has(T holder) {
    return byHolder.containsKey(holder);
  }

  public int placesOf(RemoteCaller caller) {
    Share<T> share = byCaller.get(caller.party());
    return share == null ? 0 : share.places;
  }

  /** Makes a holder the newest one of a caller. What it held before counts no more. */
  public void add(RemoteCaller caller, T holder, int places) {
    remove(holder);
    Share<T> share = byCaller.computeIfAbsent(caller.party(), Share::new);
    if (!share.holders.isEmpty()) {
      largestFirst.remove(share);
    }
    share.holders.put(holder, new Holding(++lastSequence, places));
    share.places += places;
    largestFirst.add(share);
    byHolder.put(holder, share);
  }

  /** Returns false if it held nothing. */
  public boolean remove(T holder) {
    Share<T> share = byHolder.remove(holder);
    if (share == null) {
      return false;
    }
    largestFirst.remove(share);
    share.places -= Objects.requireNonNull(share.holders.remove(holder)).places();
    if (share.holders.isEmpty()) {
      byCaller.remove(share.caller);
    } else {
      largestFirst.add(share);
    }
    return true;
  }

  /** For when somebody has to go, whoever comes. Null if nobody holds a place. */
  public @Nullable T oldestOfLargest() {
    return largestFirst.isEmpty() ? null : largestFirst.getFirst().holders.firstEntry().getKey();
  }

  /**
   * Who gives way to a caller that wants more places: the newest holder of the largest share. Null
   * unless that share stays at least as large as the caller's becomes, so two never take turns.
   */
  public @Nullable T yieldingTo(RemoteCaller caller, int places) {
    if (largestFirst.isEmpty()) {
      return null;
    }
    Share<T> largest = largestFirst.getFirst();
    Map.Entry<T, Holding> newest = largest.holders.lastEntry();
    boolean staysLarger = largest.places - newest.getValue().places() >= placesOf(caller) + places;
    return staysLarger ? newest.getKey() : null;
  }
}
