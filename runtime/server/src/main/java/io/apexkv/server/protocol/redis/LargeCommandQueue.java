package io.apexkv.server.protocol.redis;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Admission control for large Redis commands and transactions, so that connections do not evict
 * each other from the {@link HeldMemory}. They run concurrently within a shared budget. Beyond it
 * only the head of the queue continues, and may use the remaining memory.
 */
final class LargeCommandQueue {

  /** A connection that needs no more than this never waits. */
  static final int SMALL_BYTES = 64 << 10;

  /**
   * The shared budget. Its use may double during execution, and the head of the queue needs twice
   * the largest command.
   */
  static final int SHARED_BYTES = HeldMemory.NODE_BYTES / 8;

  /**
   * If no connection finishes within this time, the running connections are dequeued. The timeout
   * halves each round, so many stalled clients delay others only by seconds. Time does not count
   * while the head waits for the cluster, or this node is paused.
   */
  static final long TIMEOUT_MILLIS = 3_000;

  private static final long MIN_TIMEOUT_MILLIS = 50;

  /** Waiters poll every few milliseconds. A longer gap means that this node was paused. */
  private static final long MAX_GAP_MILLIS = 50;

  /** One connection's queue entry. */
  final class Entry {

    private final HeldMemory.Account account;
    private final BooleanSupplier awaitsResponse;
    private boolean isInQueue;
    private boolean waits;

    private Entry(HeldMemory.Account account, BooleanSupplier awaitsResponse) {
      this.account = account;
      this.awaitsResponse = awaitsResponse;
    }

    /** Whether the connection may take a command of this size now. If not, it must ask again. */
    boolean mayTake(int commandBytes) {
      if (account.bytes() + commandBytes <= SMALL_BYTES) {
        return true;
      }
      if (entries.isEmpty()) {
        resetTimeout(TIMEOUT_MILLIS);
      }
      isInQueue = true;
      account.isSlow = false;
      entries.add(this);
      waits = entries.getFirst() != this && isOverBudget();
      if (waits && hasTimedOut()) {
        evictSlowEntries();
      }
      return !waits;
    }

    /** A command or the connection has ended. */
    void leaveIfSmall() {
      if (isInQueue && account.bytes() <= SMALL_BYTES) {
        isInQueue = false;
        account.isSlow = false;
        if (entries.remove(this)) {
          resetTimeout(TIMEOUT_MILLIS);
        }
      }
    }
  }

  private final SequencedSet<Entry> entries = new LinkedHashSet<>();
  private final LongSupplier wallMillis;
  private long polledMillis;
  private long waitedMillis;
  private long timeoutMillis;

  LargeCommandQueue(LongSupplier wallMillis) {
    this.wallMillis = wallMillis;
  }

  /**
   * @param awaitsResponse whether the connection waits for a response from the cluster
   */
  Entry newEntry(HeldMemory.Account account, BooleanSupplier awaitsResponse) {
    return new Entry(account, awaitsResponse);
  }

  private boolean hasTimedOut() {
    long nowMillis = wallMillis.getAsLong();
    if (!entries.getFirst().awaitsResponse.getAsBoolean()) {
      waitedMillis += Math.clamp(nowMillis - polledMillis, 0, MAX_GAP_MILLIS);
    }
    polledMillis = nowMillis;
    return waitedMillis > timeoutMillis;
  }

  private boolean isOverBudget() {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.account.bytes();
      if (bytes > SHARED_BYTES) {
        return true;
      }
    }
    return false;
  }

  /** Slow connections keep their memory until others need it, and must queue again for more. */
  private void evictSlowEntries() {
    Entry first = entries.getFirst();
    for (Entry entry : entries) {
      entry.account.isSlow =
          entry == first || !(entry.waits || entry.awaitsResponse.getAsBoolean());
    }
    entries.removeIf(entry -> entry.account.isSlow);
    resetTimeout(Math.max(MIN_TIMEOUT_MILLIS, timeoutMillis / 2));
  }

  private void resetTimeout(long nextTimeoutMillis) {
    polledMillis = wallMillis.getAsLong();
    waitedMillis = 0;
    timeoutMillis = nextTimeoutMillis;
  }
}
