package io.apexkv.kernel.replica;

import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.store.snapshot.Snapshots;

/**
 * Slows writes down while a snapshot is written, so that it is done before the log is full. Clients
 * then see a lower rate, and no long stop. It also keeps the limit of {@link LaggingPeers}.
 *
 * <p>It acts in the second half of the log's budget. If a part <i>p</i> of that half is left, the
 * log may grow by <i>p</i>² halves in a second. So the rest lasts for a long time. But each write
 * goes on before its client gives up, so during a very slow snapshot the log may exceed its budget.
 */
public final class LogPace {

  private static final long SECOND_NANOS = 1_000_000_000L;

  /** Time that was not used is kept for so long, so that writes still come in batches. */
  private static final long BURST_NANOS = 5_000_000;

  /**
   * Small writes, such as the renewals of leases, must get through whatever others have written.
   */
  private static final long LONGEST_PAUSE_NANOS = 500_000_000;

  /** Clients whose writes can wait in their sockets pause longer. A snapshot may also hang. */
  private static final long LONGEST_DEBT_NANOS = 30 * SECOND_NANOS;

  /** How long it gives way. */
  private static final long WAY_NANOS = 250_000_000;

  /** The rate falls no further when one part in so many is left. */
  private static final long LEAST_PART = 1024;

  private final LogView log;
  private final Snapshots snapshots;
  private final LaggingPeers lags;
  private long nextWriteNanos = Long.MIN_VALUE;

  private long givesWayUntilNanos = Long.MIN_VALUE;

  /** The same without the longest pause, for the writes of those clients alone. */
  private long paidAtNanos = Long.MIN_VALUE;

  LogPace(LogView log, Snapshots snapshots, LaggingPeers lags) {
    this.log = log;
    this.snapshots = snapshots;
    this.lags = lags;
  }

  /** Whether the next write should wait. */
  public boolean isAhead(long nowNanos) {
    return nowNanos < nextWriteNanos && nowNanos >= givesWayUntilNanos && isPacing();
  }

  private boolean isPacing() {
    return snapshots.isSaving() || lags.limit() != Long.MAX_VALUE;
  }

  /** Holds no write up for a moment, because a client could not wait any longer. */
  public void giveWay(long nowNanos) {
    if (isAhead(nowNanos)) {
      givesWayUntilNanos = nowNanos + WAY_NANOS;
    }
  }

  /** When that ends by itself. */
  public long nextDeadlineNanos(long nowNanos) {
    return isAhead(nowNanos) ? nextWriteNanos : Long.MAX_VALUE;
  }

  /** Whether a write that came now would be let through too early, by the longest pause. */
  public boolean isInDebt(long nowNanos) {
    return nowNanos + LONGEST_PAUSE_NANOS < paidAtNanos && isPacing();
  }

  /**
   * An entry of so many bytes was appended.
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
      leftBytes = Math.max(leftBytes, halfBytes / LEAST_PART + 1);
      long nanosForRest = SECOND_NANOS / LEAST_PART * (halfBytes * LEAST_PART / leftBytes);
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
