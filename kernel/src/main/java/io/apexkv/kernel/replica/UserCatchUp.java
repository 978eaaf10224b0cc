package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.raft.Group;

/**
 * Tracks whether this node may have missed changes of the user table, because it was away: down,
 * paused, or without any leader for long. On its return, another group may get a leader before
 * group 0 has delivered those changes. The wait for group 0 has a timeout, so that the other groups
 * outlive it.
 */
final class UserCatchUp {

  private final GroupServices groups;
  private final KernelClock clock;
  private final long timeoutNanos;

  private boolean isBehind;
  private long restartDeadlineNanos;

  /** When some group last had a leader. */
  private long lastContactNanos;

  /** Whether a leader has been heard since this node was away, and when that began. */
  private boolean hasReturned;

  private long returnedNanos;

  /** Group 0's term while this node was away without a restart; else -1. */
  private long awayTerm = -1;

  /** When group 0 last had no leader, or one from before this node was away. */
  private long lastLeaderlessNanos;

  UserCatchUp(GroupServices groups, KernelClock clock, long timeoutNanos) {
    this.groups = groups;
    this.clock = clock;
    this.timeoutNanos = timeoutNanos;
  }

  /** The log is read. */
  void recovered(boolean isRestart) {
    isBehind = isRestart;
    lastContactNanos = clock.nowNanos();
    restartDeadlineNanos = lastContactNanos + timeoutNanos;
  }

  /** The process did not run for this long. */
  void missed(Group groupZero, long missedNanos) {
    if (missedNanos >= timeoutNanos) {
      fallBehind(groupZero);
    }
  }

  private void fallBehind(Group groupZero) {
    isBehind = true;
    hasReturned = false;
    awayTerm = groupZero.view().term();
    lastLeaderlessNanos = clock.nowNanos();
  }

  /**
   * Call it after entries of group 0 were applied.
   *
   * @param isRead whether the user table has been read from the replica's current state
   */
  void refresh(Group groupZero, boolean isRead) {
    long nowNanos = clock.nowNanos();
    boolean hasLeader = groupZero.leaderNode() != 0;
    lastLeaderlessNanos = hasLeader ? lastLeaderlessNanos : nowNanos;
    if (hasLeader || groups.hasAnyLeader()) {
      lastContactNanos = nowNanos;
      returnedNanos = hasReturned ? returnedNanos : nowNanos;
      hasReturned = true;
    } else if (nowNanos - lastContactNanos >= timeoutNanos) {
      fallBehind(groupZero);
    }
    if (isBehind && hasReturned) {
      boolean hasCaughtUp = isRead && groupZero.hasCaughtUp() && hasWaitedForAppend(groupZero);
      isBehind = !hasCaughtUp && nowNanos - returnedNanos < timeoutNanos;
    }
  }

  /**
   * Only an append announces the leader's commit index. A leader whose term has continued sends
   * none if nothing is missing, so it gets some time to send one.
   */
  private boolean hasWaitedForAppend(Group groupZero) {
    return groupZero.view().term() != awayTerm
        || clock.nowNanos() - lastLeaderlessNanos >= timeoutNanos / 4;
  }

  /** Whether this node was away, and has neither caught up nor given up since. */
  boolean isBehind() {
    return isBehind;
  }

  /** Whether it is behind, and has restarted less than a timeout ago. */
  boolean isRestarting() {
    return isBehind && clock.nowNanos() < restartDeadlineNanos;
  }

  /** Whether it is behind, and its replicas may have received new data. */
  boolean isBehindAfterReturn() {
    return isBehind && (hasReturned || groups.hasAnyLeader());
  }
}
