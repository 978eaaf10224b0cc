package io.apexkv.etcd.service;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The memory budget for all in-flight etcd requests and responses. Large responses may fill three
 * quarters, smaller ones a further sixteenth, and requests and watches all but a sixteenth. So
 * lists block neither a write nor the read of one value, and nothing large blocks a lease renewal.
 *
 * <p>A call whose client has stopped reading is aborted only if such calls keep others out.
 */
final class CallMemoryBudget {

  static final int SMALL_CALL_BYTES = 64 << 10;
  static final int MAX_WAIT_TICKS = 600;

  /** The last 1/32 of the memory is for such calls, which short pages must not keep out. */
  private static final int TINY_CALL_BYTES = 4 << 10;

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

  /** The calls that wait for their clients to read, in the order of their last progress. */
  private final SequencedSet<Account> sending = new LinkedHashSet<>();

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
      abortStalled();
    }
    hasRefused = false;
    serveWaiters();
  }

  /** The shortest stalls may keep half of the memory, and less if that makes other calls fail. */
  private void abortStalled() {
    boolean isStarving =
        !waiters.isEmpty()
            && ticks - waiters.firstEntry().getValue().sinceTick >= MAX_WAIT_TICKS / 2;
    long leftBytes = isStarving ? 0 : maxBytes / (hasRefused ? 4 : 2);
    for (Account account : List.copyOf(sending.reversed())) {
      boolean isStalled = ticks - account.progressTick >= STALL_TICKS;
      leftBytes -= isStalled ? account.heldBytes() : 0;
      if (isStalled && leftBytes < 0) {
        abortTick = ticks;
        account.abort.run();
      }
    }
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
      if (sending.contains(this)) {
        sending.addLast(this);
      }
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
      long asTiny = Math.min(TINY_CALL_BYTES, maxBytes - ofOthers);
      long asSmall = Math.clamp(maxBytes - maxBytes / 32 - ofOthers, asTiny, SMALL_CALL_BYTES);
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
