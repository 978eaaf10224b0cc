package io.apexkv.etcd.service;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The memory budget for all in-flight etcd requests and responses. Large responses may fill three
 * quarters, and large requests and watches seven eighths. So lists block no write, and nothing
 * large blocks a lease renewal.
 */
final class CallMemoryBudget {

  static final int SMALL_CALL_BYTES = 64 << 10;
  static final int MAX_WAIT_TICKS = 600;

  /** Protobuf can't write a message of 2 GiB. */
  private static final long MAX_CALL_BYTES = 1L << 30;

  private record Waiter(long minBytes, long wantedBytes, long sinceTick, Consumer<Boolean> then) {}

  private final long maxBytes;
  private final long responseLimit;
  private final Executor later;

  /** In order of arrival. */
  private final Map<Account, Waiter> waiters = new LinkedHashMap<>();

  private long usedBytes;
  private long ticks;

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
    serveWaiters();
  }

  /** Skips a waiter that does not fit, because watches may hold their memory indefinitely. */
  private void serveWaiters() {
    waiters.entrySet().removeIf(each -> each.getKey().tryServe(each.getValue()));
  }

  /**
   * The memory of one call. It holds what it has reserved, or what it was granted if that is more.
   */
  final class Account {

    private long reservedBytes;
    private long grantedBytes;

    long reservedBytes() {
      return reservedBytes;
    }

    boolean tryReserveRequest(long bytes) {
      return tryReserve(bytes, maxBytes - maxBytes / 8);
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
      return Math.max(heldBytes(), Math.max(asSmall, asLarge));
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
