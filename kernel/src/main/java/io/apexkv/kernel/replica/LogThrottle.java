package io.apexkv.kernel.replica;

import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.store.snapshot.Snapshots;

/**
 * Throttles writes while a snapshot is written, so that it finishes before the log is full. Clients
 * see a lower rate instead of a write stall. Also enforces the limit of {@link LaggingPeers}.
 *
 * <p>It acts in the second half of the log's budget. If a fraction <i>p</i> of that half is left,
 * the log may grow by <i>p</i>² halves per second, so the remainder lasts long. But each write
 * proceeds before its client times out, so during a very slow snapshot the log may exceed its
 * budget.
 */
public final class LogThrottle {

  private static final long SECOND_NANOS = 1_000_000_000L;

  /** Unused time accumulates up to this limit, so that writes are still batched. */
  private static final long BURST_NANOS = 5_000_000;

  /**
   * Small writes, such as the renewals of leases, must get through whatever others have written.
   */
  private static final long LONGEST_PAUSE_NANOS = 500_000_000;

  /** Clients whose writes can wait in their sockets pause longer. A snapshot may also hang. */
  private static final long LONGEST_DEBT_NANOS = 30 * SECOND_NANOS;

  /** How long {@link #suspend} lasts. */
  private static final long SUSPEND_NANOS = 250_000_000;

  /** The rate stops falling when the remaining fraction is one over this. */
  private static final long MIN_REMAINDER_DIVISOR = 1024;

  private final LogView log;
  private final Snapshots snapshots;
  private final LaggingPeers lags;
  private long nextWriteNanos = Long.MIN_VALUE;

  private long suspendedUntilNanos = Long.MIN_VALUE;

  /** Like {@link #nextWriteNanos} without the pause cap, for writes that can wait in sockets. */
  private long paidAtNanos = Long.MIN_VALUE;

  LogThrottle(LogView log, Snapshots snapshots, LaggingPeers lags) {
    this.log = log;
    this.snapshots = snapshots;
    this.lags = lags;
  }

  /** Whether the next write should wait. */
  public boolean isAhead(long nowNanos) {
    return nowNanos < nextWriteNanos && nowNanos >= suspendedUntilNanos && isPacing();
  }

  private boolean isPacing() {
    return snapshots.isSaving() || lags.limit() != Long.MAX_VALUE;
  }

  /** Briefly suspends throttling, because a client cannot wait any longer. */
  public void suspend(long nowNanos) {
    if (isAhead(nowNanos)) {
      suspendedUntilNanos = nowNanos + SUSPEND_NANOS;
    }
  }

  /** When the current pause ends. */
  public long nextDeadlineNanos(long nowNanos) {
    return isAhead(nowNanos) ? nextWriteNanos : Long.MAX_VALUE;
  }

  /** Whether a new write would owe a delay above the longest pause. */
  public boolean isInDebt(long nowNanos) {
    return nowNanos + LONGEST_PAUSE_NANOS < paidAtNanos && isPacing();
  }

  /**
   * Accounts for an appended entry.
   *
   * @param canWait whether its client's later writes wait in its socket during a debt
   */
  void wrote(long nowNanos, int bytes, boolean canWait) {
    long halfBytes = log.budgetBytes() / 2;
    long leftBytes = snapshots.isSaving() ? 2 * halfBytes - log.usedBytes() : halfBytes;
    lags.wrote(bytes);
    if (leftBytes >= halfBytes && lags.limit() == Long.MAX_VALUE) {
      nextWriteNanos = Long.MIN_VALUE;
      paidAtNanos = Long.MIN_VALUE;
      return;
    }
    nextWriteNanos = Math.max(nextWriteNanos, nowNanos - BURST_NANOS);
    long costNanos = SECOND_NANOS * bytes / lags.limit();
    if (leftBytes < halfBytes) {
      leftBytes = Math.max(leftBytes, halfBytes / MIN_REMAINDER_DIVISOR + 1);
      long nanosForRest =
          SECOND_NANOS / MIN_REMAINDER_DIVISOR * (halfBytes * MIN_REMAINDER_DIVISOR / leftBytes);
      costNanos = Math.max(costNanos, nanosForRest * bytes / leftBytes);
    }
    if (canWait) {
      paidAtNanos = Math.max(paidAtNanos, nowNanos) + costNanos;
      paidAtNanos = Math.min(paidAtNanos, nowNanos + LONGEST_DEBT_NANOS);
    }
    nextWriteNanos += costNanos;
    nextWriteNanos = Math.min(nextWriteNanos, nowNanos + LONGEST_PAUSE_NANOS);
  }
}
