package io.apexkv.kernel.raft;

/**
 * A follower's part of a {@link ReadLease}. When it first hears a marked round of reads, it
 * promises to vote for nobody for a while, not even for itself. That outlasts the leader's
 * connection, the term and the process. Only the leader can end it early, by a hand-over.
 */
final class LeasePromise {

  /** The mark of a round. Marked rounds are higher than all others, so rounds still only grow. */
  static final long ASKED = 1L << 62;

  /** Part of the peer protocol. A killed leader is replaced at most so much later. */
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
