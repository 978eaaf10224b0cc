package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.wire.HeartbeatRow;
import java.nio.ByteBuffer;

/**
 * A group <em>rests</em> while it has applied its whole log and nothing is under way. A heartbeat
 * or an answer without news then only moves a timer, and the flush need not visit the group. Visits
 * were two thirds of the cost of idle groups ({@code IdleGroupsBenchmark}).
 *
 * <p>The group does not sleep: the same messages travel at the same times. A row with any news
 * takes the ordinary way, and any visit ends the rest. {@link IdleHeartbeatCache} repeats what this
 * class has done once.
 */
final class Rest {

  private final Group group;
  private final Standing standing;
  private final Leadership leadership;
  private final Activity activity;
  private final TimerQueue timers;
  private final IdleHeartbeatCache rows;

  /** Whether the fields below were looked up since the last visit. */
  private boolean isKnown;

  private boolean rests;
  private long replica;
  private long term;
  private long commitIndex;
  private long readRound;
  private long waitNanos;
  private @Nullable Replica leader;
  private Replica[] followers = {};

  Rest(Group group, RaftNode node, Standing standing, Leadership leadership, Activity activity) {
    this.group = group;
    this.standing = standing;
    this.leadership = leadership;
    this.activity = activity;
    timers = node.timers();
    rows = node.resting();
  }

  /** A flush has visited the group. */
  void end() {
    isKnown = false;
    rows.forget(activity.place());
  }

  /** Takes a row of HEARTBEAT if it has no news; else false. */
  boolean takesHeartbeat(long nowNanos, int peer, ByteBuffer buffer, int row) {
    Replica from = rests() ? leader : null;
    if (from == null
        || !isBetween(from, peer, buffer, row)
        || HeartbeatRow.commit(buffer, row) > commitIndex
        || HeartbeatRow.readRound(buffer, row) > readRound) {
      return false;
    }
    if (replica != Replicas.NONE) {
      from.heartbeatOwed = true;
      activity.owesAnswer();
    }
    standing.heardLeader(nowNanos, waitNanos);
    timers.set(activity.place(), nowNanos + waitNanos);
    rows.received(from, activity.place(), standing, waitNanos, buffer, row);
    return true;
  }

  /** Takes a row of HEARTBEAT_ANSWER if it has no news; else false. */
  boolean takesAnswer(long nowNanos, int peer, ByteBuffer buffer, int row) {
    if (!rests() || leader != null) {
      return false;
    }
    for (Replica from : followers) {
      if (isBetween(from, peer, buffer, row) && saysTheSame(from, buffer, row)) {
        from.heardNanos = nowNanos;
        long lostAtNanos = leadership.quorumLostAtNanos(nowNanos);
        timers.set(activity.place(), lostAtNanos);
        if (group.replicas().isMajorityWith(from)) {
          rows.received(from, activity.place(), null, lostAtNanos - nowNanos, buffer, row);
        }
        return true;
      }
    }
    return false;
  }

  /** The group has written a row for a peer. */
  void said(int peer, ByteBuffer buffer, int row) {
    if (rests()) {
      rows.sent(peer, activity.place(), buffer, row);
    }
  }

  private boolean isBetween(Replica from, int peer, ByteBuffer buffer, int row) {
    return from.node() == peer
        && HeartbeatRow.sender(buffer, row) == from.id()
        && HeartbeatRow.receiver(buffer, row) == replica
        && HeartbeatRow.term(buffer, row) == term;
  }

  private static boolean saysTheSame(Replica from, ByteBuffer buffer, int row) {
    return HeartbeatRow.answeredRound(buffer, row) <= from.answeredRound
        && HeartbeatRow.memoryLevel(buffer, row) == from.memoryLevel
        && HeartbeatRow.diskLevel(buffer, row) == from.diskLevel
        && HeartbeatRow.canTakeOver(buffer, row) == from.canTakeOver;
  }

  private boolean rests() {
    if (activity.isDue()) {
      return false;
    }
    if (!isKnown) {
      lookUp();
    }
    return rests;
  }

  private void lookUp() {
    GroupView view = group.view();
    isKnown = true;
    replica = view.replica();
    term = view.term();
    commitIndex = view.commitIndex();
    readRound = group.heartbeats().heardRound();
    waitNanos = standing.waitNanos();
    leader = standing.isLeader() ? null : standing.leader();
    followers = group.replicas().followers();
    rests =
        view.appliedIndex() == view.lastIndex()
            && view.durableIndex() == view.lastIndex()
            && view.durableTerm() == term
            && standing.isSettled()
            && group.leadershipTransfer().isIdle()
            && group.replicas().hasOneOnEachNode()
            && (!standing.isLeader() || leadership.isSettled());
  }
}
