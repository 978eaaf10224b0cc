package io.apexkv.kernel.raft;

import io.apexkv.kernel.ReadLeases;

/**
 * The time in which a leader knows without asking that no other one is elected (thesis, 6.4.1). A
 * majority has answered a round of reads, and each has given a {@link LeasePromise} after that
 * round began. So the lease counts from the round's beginning, never from an answer.
 *
 * <p>It is shorter than the promises by a fifth, because clocks may differ in speed. It is not safe
 * if this node's clock stands still while the others run.
 */
final class ReadLease {

  private static final long NANOS = LeasePromise.NANOS / 5 * 4;
  private static final long NO_ROUND = 0;

  private final boolean isWanted;
  private final NodeClock clock;

  /** The round on which the lease rests. */
  private long heldRound = NO_ROUND;

  private long endNanos = Long.MIN_VALUE;

  /** The round that will renew it, and the end that it will give. */
  private long askedRound = NO_ROUND;

  private long askedEndNanos;

  private boolean isGivenUp;

  ReadLease(ReadLeases use, NodeClock clock) {
    isWanted = use == ReadLeases.USED;
    this.clock = clock;
  }

  /**
   * Below level 2 a follower may run a program that answers a marked round, and promises nothing.
   */
  boolean isUsed() {
    return isWanted && clock.isRealTime() && !isGivenUp;
  }

  boolean holds(long nowNanos) {
    return nowNanos < endNanos;
  }

  /** {@link Long#MIN_VALUE} if there is no lease. */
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

  /**
   * Voters drop their promises for a takeover, and that may come at any later time of this term.
   */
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
