package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;

/**
 * A group <em>rests</em> while it has applied its whole log and nothing is under way. A heartbeat
 * or an answer without news then only moves a timer, and the flush need not visit the group. Visits
 * were two thirds of the cost of idle groups ({@code IdleGroupsBenchmark}).
 *
 * <p>The group does not sleep: the same messages travel at the same times, and {@link Group}
 * handles each in the same way. This class only decides whether a visit follows.
 *
 * <pre>
 * from     event                                     to
 * UNKNOWN  a row comes while no visit is due         RESTING or BUSY
 * any      a flush has visited the group             UNKNOWN
 * </pre>
 */
final class Rest {

  private enum State {
    UNKNOWN,
    BUSY,
    RESTING
  }

  /** The last row that one replica has sent since the group was visited. It had no news. */
  static final class LastRow {
    private static final long NONE = -1;

    private long commit = NONE;
    private long round;
    private boolean isRepeated;

    /** Whether the row before it was the same. */
    boolean isRepeated() {
      return isRepeated;
    }
  }

  private final Group group;
  private final Standing standing;
  private final Leadership leadership;
  private final Activity activity;
  private final TimerQueue timers;
  private final long electionTimeoutNanos;

  private State state = State.UNKNOWN;

  Rest(Group group, RaftNode node, Standing standing, Leadership leadership, Activity activity) {
    this.group = group;
    this.standing = standing;
    this.leadership = leadership;
    this.activity = activity;
    timers = node.timers();
    electionTimeoutNanos = node.config().timing().electionTimeoutNanos();
  }

  /** A flush has visited the group. */
  void end() {
    if (state == State.RESTING) {
      for (Replica other : group.replicas().others()) {
        other.lastRow.commit = LastRow.NONE;
        other.lastRow.isRepeated = false;
      }
    }
    state = State.UNKNOWN;
  }

  /** Only a visit can change the result, so it is computed once. */
  boolean rests() {
    if (activity.isDue()) {
      return false;
    }
    if (state == State.UNKNOWN) {
      state =
          isIdle() && standing.isSettled() && group.replicas().hasOneOnEachNode()
              ? State.RESTING
              : State.BUSY;
    }
    return state == State.RESTING;
  }

  /** Moves the timer after a row without news, as a visit would. */
  void postpone(long nowNanos, Replica from, long commit, long round) {
    LastRow last = from.lastRow;
    last.isRepeated = last.commit == commit && last.round == round;
    last.commit = commit;
    last.round = round;
    // A timer that fires too early is set again. So it may lag, if this row alone renews it.
    boolean mayLag =
        last.isRepeated && (!standing.isLeader() || group.replicas().isMajorityWith(from));
    long dueNanos =
        mayLag && standing.isLeader()
            ? nowNanos + electionTimeoutNanos
            : silenceEndsNanos(nowNanos);
    if (!mayLag || timers.deadlineNanos(activity.place()) - nowNanos < (dueNanos - nowNanos) / 2) {
      timers.set(activity.place(), dueNanos);
    }
  }

  private boolean isIdle() {
    GroupView view = group.view();
    return view.appliedIndex() == view.lastIndex()
        && view.durableIndex() == view.lastIndex()
        && view.durableTerm() == view.term()
        && group.leadershipTransfer().isIdle()
        && (!standing.isLeader() || leadership.isSettled());
  }

  /** Checks the cached state and the timer of a group that the next flush would skip. */
  void audit(long nowNanos) {
    if (activity.isDue()) {
      return;
    }
    Check.that(state != State.RESTING || isIdle(), "only a visit ends a rest");
    long dueNanos =
        state == State.RESTING ? silenceEndsNanos(nowNanos) : group.nextDeadlineNanos(nowNanos);
    Check.that(timers.deadlineNanos(activity.place()) <= dueNanos, "a group's timer is never late");
  }

  /** When a leader would step down, or a follower campaign. */
  private long silenceEndsNanos(long nowNanos) {
    return standing.isLeader()
        ? leadership.quorumLostAtNanos(nowNanos)
        : standing.electionAtNanos();
  }
}
