package io.apexkv.kernel.raft;

import io.apexkv.kernel.ReadLeaseMode;

/**
 * A leader lease: the period in which no other leader can be elected (Raft thesis, 6.4.1). A
 * majority has answered a ReadIndex round, each giving a {@link LeasePromise} after the round
 * began. So the lease counts from the round's start, never from an answer.
 *
 * <p>It is a fifth shorter than the promises, to allow for clock drift. It is not safe if this
 * node's clock stops while the others run.
 */
final class ReadLease {

  private static final long NANOS = LeasePromise.NANOS / 5 * 4;
  private static final long NO_ROUND = 0;

  private final boolean isWanted;

  /** The round on which the lease rests. */
  private long heldRound = NO_ROUND;

  private long endNanos = Long.MIN_VALUE;

  /** The round that will renew the lease, and the resulting expiry. */
  private long askedRound = NO_ROUND;

  private long askedEndNanos;

  private boolean isGivenUp;

  ReadLease(ReadLeaseMode use) {
    isWanted = use == ReadLeaseMode.USED;
  }

  boolean isUsed() {
    return isWanted && !isGivenUp;
  }

  boolean holds(long nowNanos) {
    return nowNanos < endNanos;
  }

  /** When the lease expires; {@link Long#MIN_VALUE} if there is none. */
  long endNanos() {
    return endNanos;
  }

  /** Whether a round should begin, so that the lease does not run out. */
  boolean isDue(long nowNanos) {
    return !isAsking() && nowNanos + NANOS * 3 / 4 >= endNanos;
  }

  boolean isAsking() {
    return askedRound != NO_ROUND;
  }

  /** A marked round begins. */
  void began(long nowNanos, long round) {
    if (!isAsking() || nowNanos >= askedEndNanos) {
      askedRound = round;
      askedEndNanos = nowNanos + NANOS;
    }
  }

  /**
   * A majority has answered this round. It is a lower one than before if the voters have changed.
   */
  void confirmed(long round) {
    if (isAsking() && round >= askedRound) {
      heldRound = askedRound;
      endNanos = askedEndNanos;
      askedRound = NO_ROUND;
    } else if (round < heldRound) {
      endNanos = Long.MIN_VALUE;
    }
  }

  /** Ends leases for this term: a leadership transfer may void the promises at any later time. */
  void giveUp() {
    isGivenUp = true;
    endNanos = Long.MIN_VALUE;
    askedRound = NO_ROUND;
  }

  void stepDown() {
    giveUp();
    isGivenUp = false;
  }
}
