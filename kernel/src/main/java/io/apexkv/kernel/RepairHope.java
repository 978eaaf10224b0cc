package io.apexkv.kernel;

/** Tells when a repair is {@linkplain Repairs#stuck stuck}: after a time without any hope. */
public final class RepairHope {

  private static final int STUCK_TIMEOUTS = 10;

  private final long stuckNanos;
  private long hopedNanos;

  public RepairHope(Timing timing) {
    stuckNanos = STUCK_TIMEOUTS * timing.electionTimeoutNanos();
  }

  /** The repair begins, or has made progress. */
  public void renew(long nowNanos) {
    hopedNanos = nowNanos;
  }

  /** Notes whether the repair can go on now. Returns whether it could not for too long. */
  public boolean isGone(long nowNanos, boolean canGoOn) {
    if (canGoOn) {
      renew(nowNanos);
    }
    return nowNanos - hopedNanos >= stuckNanos;
  }
}
