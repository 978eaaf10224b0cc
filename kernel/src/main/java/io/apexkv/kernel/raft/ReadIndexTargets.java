package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.TimerQueue;

/**
 * The followers that get an extra heartbeat for a ReadIndex round. A majority is enough, so only
 * those that confirmed the last round are asked. If they are late, all are asked.
 */
final class ReadIndexTargets {
  /** Followers are late after the heartbeat interval divided by this. */
  private static final int INTERVAL_DIVISOR = 8;

  private final Replicas replicas;
  private final long timeoutNanos;

  private long confirmedRound;
  private boolean asksAll = true;
  private long lateAtNanos = TimerQueue.NONE;

  ReadIndexTargets(Replicas replicas, long heartbeatNanos) {
    this.replicas = replicas;
    timeoutNanos = heartbeatNanos / INTERVAL_DIVISOR;
  }

  boolean has(Replica follower) {
    return asksAll || follower.rounds.isInLastQuorum();
  }

  /** A majority has answered this round. */
  void confirmed(long round) {
    if (round > confirmedRound) {
      confirmedRound = round;
      asksAll = false;
      lateAtNanos = TimerQueue.NONE;
      for (Replica follower : replicas.followers()) {
        follower.rounds.confirmed(round, follower.isVoter());
      }
    }
  }

  long confirmedRound() {
    return confirmedRound;
  }

  /** Messages are about to be sent. */
  void onFlush(long nowNanos, boolean needsAnswers) {
    asksAll |= needsAnswers && nowNanos >= lateAtNanos;
    lateAtNanos =
        needsAnswers && !asksAll ? Math.min(lateAtNanos, nowNanos + timeoutNanos) : TimerQueue.NONE;
  }

  long nextDeadlineNanos() {
    return lateAtNanos;
  }

  void stepDown() {
    asksAll = true;
    lateAtNanos = TimerQueue.NONE;
  }
}
