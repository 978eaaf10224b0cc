package io.apexkv.kernel.replica;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.raft.Group;

/**
 * Tracks whether this node may have missed changes of the user table, because it was away: down,
 * paused, or without any leader for long. On its return, another group may get a leader before
 * group 0 has delivered those changes. The wait for group 0 has a timeout, so that the other groups
 * stay available without group 0.
 */
final class UserCatchUp {

  private final GroupServices groups;
  private final KernelClock clock;
  private final long timeoutNanos;
  private final long electionTimeoutNanos;

  private boolean isBehind;
  private long restartDeadlineNanos;

  /** When some group last had a leader. */
  private long lastContactNanos;

  /** Until this time, a known leader may only be remembered from before a pause. */
  private long staleLeadersUntilNanos;

  /** Whether a leader has been heard since this node was away. */
  private boolean hasReturned;

  /** When the first such leader was heard. */
  private long returnedNanos;

  /** Group 0's term when this node was last paused or isolated; -1 if it never was. */
  private long awayTerm = -1;

  /** When group 0 last had no leader, or this node resumed. */
  private long lastLeaderlessNanos;

  UserCatchUp(GroupServices groups, KernelClock clock, Timing timing) {
    this.groups = groups;
    this.clock = clock;
    timeoutNanos = timing.patienceNanos();
    electionTimeoutNanos = timing.electionTimeoutNanos();
  }

  /** The log is read. */
  void recovered(boolean isRestart) {
    isBehind = isRestart;
    lastContactNanos = clock.nowNanos();
    staleLeadersUntilNanos = lastContactNanos;
    restartDeadlineNanos = lastContactNanos + timeoutNanos;
  }

  /** The process did not run for this long. A sole server can't have missed anything. */
  void missed(Group groupZero, long missedNanos) {
    if (missedNanos >= timeoutNanos && groupZero.view().configuration().rows().size() > 1) {
      fallBehind(groupZero);
      staleLeadersUntilNanos = clock.nowNanos() + 2 * electionTimeoutNanos;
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
    boolean isNewTerm = groupZero.view().term() != awayTerm;
    lastLeaderlessNanos = hasLeader ? lastLeaderlessNanos : nowNanos;
    if (nowNanos < staleLeadersUntilNanos && !(hasLeader && isNewTerm)) {
      return;
    }
    if (hasLeader || groups.hasAnyLeader()) {
      lastContactNanos = nowNanos;
      returnedNanos = hasReturned ? returnedNanos : nowNanos;
      hasReturned = true;
    } else if ((hasReturned || !isBehind) && nowNanos - lastContactNanos >= timeoutNanos) {
      fallBehind(groupZero);
    }
    if (isBehind && hasReturned) {
      // Only an append announces the commit index. In an unchanged term, the leader sends none if
      // nothing is missing, so wait a while for one.
      boolean knowsCommit = isNewTerm || nowNanos - lastLeaderlessNanos >= timeoutNanos / 4;
      boolean hasCaughtUp = isRead && knowsCommit && groupZero.hasCaughtUp();
      if (hasCaughtUp || nowNanos - returnedNanos >= timeoutNanos) {
        isBehind = false;
        clock.requestFlush(); // for the requests that wait
      }
    }
  }

  /** Whether this node was away, and has neither caught up nor given up since. */
  boolean isBehind() {
    return isBehind;
  }

  /** Whether this node is behind, and has restarted less than a timeout ago. */
  boolean isRestarting() {
    return isBehind && clock.nowNanos() < restartDeadlineNanos;
  }

  /** Whether this node is behind, and its replicas may have received new data. */
  boolean isBehindAfterReturn() {
    return isBehind && (hasReturned || groups.hasAnyLeader());
  }
}
