package io.apexkv.kernel.raft;

/**
 * A follower's side of a {@link ReadLease}. When it first sees a marked ReadIndex round, it
 * promises not to vote for a while, even for itself. The promise survives disconnects, term changes
 * and restarts. Only a leadership transfer ends it early.
 */
final class LeasePromise {

  /**
   * The bit that marks a round. Marked rounds are higher than all others, so rounds stay monotonic.
   */
  static final long ASKED = 1L << 62;

  /**
   * The promise's duration, fixed by the peer protocol. It delays failover by at most this long.
   */
  static final long NANOS = 100_000_000;

  private long endNanos = Long.MIN_VALUE;

  /** The leader has announced a new round. */
  void heard(long nowNanos, long round) {
    if (round >= ASKED) {
      give(nowNanos);
    }
  }

  void give(long nowNanos) {
    endNanos = nowNanos + NANOS;
  }

  /** The leader has given up its lease. */
  void release() {
    endNanos = Long.MIN_VALUE;
  }

  boolean binds(long nowNanos) {
    return nowNanos < endNanos;
  }

  long endNanos() {
    return endNanos;
  }
}
