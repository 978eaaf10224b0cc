package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.TimerQueue;

/**
 * The followers that get an extra heartbeat for a round of reads. A majority is enough, so these
 * are the ones that confirmed the last round. If they are late, all are asked.
 */
final class AskedFollowers {
  /** They are late after this part of a heartbeat interval. */
  private static final int PARTS_OF_INTERVAL = 8;

  private final Replicas replicas;
  private final long patienceNanos;

  private long confirmedRound;
  private boolean asksAll = true;
  private long lateAtNanos = TimerQueue.NONE;

  AskedFollowers(Replicas replicas, long heartbeatNanos) {
    this.replicas = replicas;
    patienceNanos = heartbeatNanos / PARTS_OF_INTERVAL;
  }

  boolean has(Replica follower) {
    return asksAll || follower.hasConfirmed;
  }

  /** A majority has answered this round. */
  void confirmed(long round) {
    if (round > confirmedRound) {
      confirmedRound = round;
      asksAll = false;
      lateAtNanos = TimerQueue.NONE;
      for (Replica follower : replicas.followers()) {
        follower.hasConfirmed = follower.isVoter && follower.answeredRound >= round;
      }
    }
  }

  /** Messages are about to be sent. */
  void onFlush(long nowNanos, boolean needsAnswers) {
    asksAll |= needsAnswers && nowNanos >= lateAtNanos;
    lateAtNanos =
        needsAnswers && !asksAll
            ? Math.min(lateAtNanos, nowNanos + patienceNanos)
            : TimerQueue.NONE;
  }

  long nextDeadlineNanos() {
    return lateAtNanos;
  }

  void stepDown() {
    asksAll = true;
    lateAtNanos = TimerQueue.NONE;
  }
}
