package io.apexkv.etcd.service;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The memory budget for all in-flight etcd requests and responses. Large responses may fill three
 * quarters, smaller ones a further sixteenth, and requests and watches all but a sixteenth. So
 * lists block neither a write nor the read of one value, and nothing large blocks a lease renewal.
 *
 * <p>While calls wait for memory or are refused, those whose clients have stopped reading are
 * aborted.
 */
final class CallMemoryBudget {

  static final int SMALL_CALL_BYTES = 64 << 10;
  static final int MAX_WAIT_TICKS = 600;

  /** Longer than a usual pause of a client, and shorter than etcdctl's timeout. */
  private static final int STALL_TICKS = 30;

  /** Protobuf can't write a message of 2 GiB. */
  private static final long MAX_CALL_BYTES = 1L << 30;

  private record Waiter(long minBytes, long wantedBytes, long sinceTick, Consumer<Boolean> then) {}

  private final long maxBytes;
  private final long responseLimit;
  private final Executor later;

  /** In order of arrival. */
  private final SequencedMap<Account, Waiter> waiters = new LinkedHashMap<>();

  /** The calls that wait for their clients to read. */
  private final Set<Account> sending = new LinkedHashSet<>();

  private long usedBytes;
  private long ticks;
  private long abortTick = -STALL_TICKS;
  private boolean hasRefused;

  /**
   * @param later queues an action on the thread that uses the budget
   */
  CallMemoryBudget(long maxBytes, Executor later) {
    this.maxBytes = maxBytes;
    this.later = later;
    responseLimit = maxBytes - maxBytes / 4;
  }

  long maxBytesPerCall() {
    return Math.min(responseLimit, MAX_CALL_BYTES);
  }

  long usedBytes() {
    return usedBytes;
  }

  int waitingCalls() {
    return waiters.size();
  }

  /** Whether memory may be spent on saving reads. */
  boolean isPlentiful() {
    return usedBytes < maxBytes / 2 && waiters.isEmpty();
  }

  void tick() {
    ticks++;
    if (hasRefused || !waiters.isEmpty()) {
      for (Account account : List.copyOf(sending)) {
        if (ticks - account.progressTick >= STALL_TICKS) {
          abortTick = ticks;
          account.abort.run();
        }
      }
    }
    hasRefused = false;
    serveWaiters();
  }

  /** Skips a waiter that does not fit, because watches may hold their memory indefinitely. */
  private void serveWaiters() {
    // After an abort the newest go first, because many stalled clients may be queued before them.
    var inTurn = ticks - abortTick < STALL_TICKS ? waiters.reversed() : waiters;
    inTurn.entrySet().removeIf(each -> each.getKey().tryServe(each.getValue()));
  }

  /**
   * The memory of one call. It holds what it has reserved, or what it was granted if that is more.
   */
  final class Account {

    private final Runnable abort;
    private long reservedBytes;
    private long grantedBytes;
    private long progressTick;

    Account(Runnable abort) {
      this.abort = abort;
    }

    /** Sets whether the call waits for its client to read. */
    void setSending(boolean isSending) {
      var _ = isSending ? sending.add(this) : sending.remove(this);
      noteProgress();
    }

    /** The client has read some of the response. */
    void noteProgress() {
      progressTick = ticks;
    }

    long reservedBytes() {
      return reservedBytes;
    }

    boolean tryReserveRequest(long bytes) {
      boolean fits = tryReserve(bytes, maxBytes - maxBytes / 16);
      hasRefused |= !fits;
      return fits;
    }

    boolean tryReserveResponse(long bytes) {
      return tryReserve(bytes, responseLimit);
    }

    private boolean tryReserve(long bytes, long limit) {
      boolean fits = reservedBytes + bytes <= capacity(limit);
      if (fits) {
        set(reservedBytes + bytes, grantedBytes);
      }
      return fits;
    }

    void release(long bytes) {
      set(Math.max(0, reservedBytes - bytes), grantedBytes);
    }

    /**
     * Waits until {@code minBytes} more can be reserved, and then holds up to {@code wantedBytes}.
     *
     * @param then gets false after a timeout, or if two calls might wait for each other's memory
     */
    void await(long minBytes, long wantedBytes, Consumer<Boolean> then) {
      dropGrant();
      if (reservedBytes > SMALL_CALL_BYTES
          && waiters.keySet().stream().anyMatch(each -> each.reservedBytes > SMALL_CALL_BYTES)) {
        later.execute(() -> then.accept(false));
        return;
      }
      waiters.put(this, new Waiter(minBytes, wantedBytes, ticks, then));
      later.execute(CallMemoryBudget.this::serveWaiters);
    }

    /** Stops waiting, and returns granted memory that is not reserved. */
    void dropGrant() {
      waiters.remove(this);
      set(reservedBytes, 0);
    }

    private boolean tryServe(Waiter waiter) {
      long capacity = capacity(responseLimit);
      boolean fits = reservedBytes + waiter.minBytes <= capacity;
      if (fits) {
        set(reservedBytes, Math.min(capacity, reservedBytes + waiter.wantedBytes));
      } else if (ticks - waiter.sinceTick < MAX_WAIT_TICKS) {
        return false;
      }
      later.execute(() -> waiter.then.accept(fits));
      return true;
    }

    /** The most that this call could hold now. */
    private long capacity(long limit) {
      long ofOthers = usedBytes - heldBytes();
      long asSmall = Math.min(SMALL_CALL_BYTES, maxBytes - ofOthers);
      long asLarge = Math.min(maxBytesPerCall(), limit - ofOthers);
      long asMedium = Math.min(maxBytes / 16, responseLimit + maxBytes / 16 - ofOthers);
      return Math.max(Math.max(heldBytes(), asSmall), Math.max(asMedium, asLarge));
    }

    private long heldBytes() {
      return Math.max(reservedBytes, grantedBytes);
    }

    private void set(long reserved, long granted) {
      long freed = heldBytes() - Math.max(reserved, granted);
      usedBytes -= freed;
      reservedBytes = reserved;
      grantedBytes = granted;
      if (freed > SMALL_CALL_BYTES && !waiters.isEmpty()) { // the next tick notices smaller amounts
        later.execute(CallMemoryBudget.this::serveWaiters);
      }
    }
  }
}
