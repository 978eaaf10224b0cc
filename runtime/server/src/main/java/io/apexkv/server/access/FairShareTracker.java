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
 * Tracks each caller's use of a limited resource, for fair eviction. Without contention one caller
 * may use all slots. When they run out, the heaviest caller loses some. Not thread-safe.
 *
 * @param <T> what holds slots, such as a connection
 */
public final class FairShareTracker<T> {
  private record Allocation(long sequence, int slots) {}

  private static final class Usage<T> {
    final RemoteCaller caller;
    final SequencedMap<T, Allocation> holders = new LinkedHashMap<>();
    int slots;

    Usage(RemoteCaller caller) {
      this.caller = caller;
    }

    long oldestSequence() {
      return holders.firstEntry().getValue().sequence();
    }
  }

  private final Map<T, Usage<T>> byHolder = new HashMap<>();
  private final Map<RemoteCaller, Usage<T>> byCaller = new HashMap<>();

  /** An element must be removed from this set while its sort key changes. */
  private final NavigableSet<Usage<T>> largestFirst =
      new TreeSet<>(
          Comparator.<Usage<T>>comparingInt(usage -> -usage.slots)
              .thenComparingLong(Usage::oldestSequence));

  private long lastSequence;

  /** The number of holders. */
  public int size() {
    return byHolder.size();
  }

  public boolean has(T holder) {
    return byHolder.containsKey(holder);
  }

  public int slotsOf(RemoteCaller caller) {
    Usage<T> usage = byCaller.get(caller.quotaKey());
    return usage == null ? 0 : usage.slots;
  }

  /** Registers a caller's newest holder, replacing that holder's earlier allocation. */
  public void add(RemoteCaller caller, T holder, int slots) {
    remove(holder);
    Usage<T> usage = byCaller.computeIfAbsent(caller.quotaKey(), Usage::new);
    if (!usage.holders.isEmpty()) {
      largestFirst.remove(usage);
    }
    usage.holders.put(holder, new Allocation(++lastSequence, slots));
    usage.slots += slots;
    largestFirst.add(usage);
    byHolder.put(holder, usage);
  }

  /** Returns false if it held nothing. */
  public boolean remove(T holder) {
    Usage<T> usage = byHolder.remove(holder);
    if (usage == null) {
      return false;
    }
    largestFirst.remove(usage);
    usage.slots -= Objects.requireNonNull(usage.holders.remove(holder)).slots();
    if (usage.holders.isEmpty()) {
      byCaller.remove(usage.caller);
    } else {
      largestFirst.add(usage);
    }
    return true;
  }

  /**
   * The unconditional eviction victim: the heaviest caller's oldest holder. Null if none exists.
   */
  public @Nullable T oldestOfLargest() {
    return largestFirst.isEmpty() ? null : largestFirst.getFirst().holders.firstEntry().getKey();
  }

  /**
   * The holder to evict so that a caller gets more slots: the heaviest caller's newest. Null if the
   * victim's caller would then hold fewer slots than this caller, which prevents thrashing.
   */
  public @Nullable T victimFor(RemoteCaller caller, int slots) {
    if (largestFirst.isEmpty()) {
      return null;
    }
    Usage<T> largest = largestFirst.getFirst();
    Map.Entry<T, Allocation> newest = largest.holders.lastEntry();
    boolean staysLarger = largest.slots - newest.getValue().slots() >= slotsOf(caller) + slots;
    return staysLarger ? newest.getKey() : null;
  }
}
