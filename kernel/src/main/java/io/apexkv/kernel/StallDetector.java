package io.apexkv.kernel;

/** Detects a {@linkplain RepairTracker#stuck stuck} repair, which cannot progress for too long. */
public final class StallDetector {

  private static final int STUCK_TIMEOUTS = 10;

  private final long stuckNanos;
  private long progressNanos;

  public StallDetector(Timing timing) {
    stuckNanos = STUCK_TIMEOUTS * timing.electionTimeoutNanos();
  }

  /** The repair begins, or has made progress. */
  public void reset(long nowNanos) {
    progressNanos = nowNanos;
  }

  /** Records whether the repair can progress now. Returns whether it has been blocked too long. */
  public boolean isStuck(long nowNanos, boolean canProgress) {
    if (canProgress) {
      reset(nowNanos);
    }
    return nowNanos - progressNanos >= stuckNanos;
  }
}
