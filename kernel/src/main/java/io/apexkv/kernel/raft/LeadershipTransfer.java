package io.apexkv.kernel.raft;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;

/**
 * A leader hands its group over to a follower (thesis, 3.10): because a client asks or the map
 * wants it, because its node stops, because its links stay slow, or because it is {@linkplain
 * Reluctance reluctant}.
 *
 * <pre>
 * from              event                                                  to
 * IDLE              the leader has a reason and a successor                CATCHING_UP
 * CATCHING_UP       it has answered all, and the target has the whole log  SENT
 * SENT              the target asks for its pre-vote ({@link Takeover})    AGREED
 * any               the next leader is known, or a timeout                 IDLE
 * </pre>
 *
 * <p>The hand-over ends when the next leader is known. If a step takes too long, it has failed, and
 * the leader goes on. Safety never depends on it: the target needs ordinary votes.
 */
public final class LeadershipTransfer {

  private enum State {
    IDLE,
    /** New requests wait, from here on. */
    CATCHING_UP,
    /** TRANSFER is sent. */
    SENT,
    /** The leader has given up its lease, and waits for the target's campaign. */
    AGREED;

    boolean mayBecome(State next) {
      return switch (next) {
        case IDLE -> true;
        case CATCHING_UP -> this == IDLE;
        case SENT -> this == CATCHING_UP;
        case AGREED -> this == SENT;
      };
    }
  }

  /**
   * Election timeouts after an election or a failure in which clients get no hand-over. So a client
   * that asks without end holds up a group for a third of the time at worst.
   */
  private static final int CLIENT_REST_TIMEOUTS = 10;

  /** Election timeouts after a failure before the leader tries again by itself. */
  private static final int OWN_REST_TIMEOUTS = 4;

  /** Election timeouts for which writes may queue on the links to a majority. */
  private static final int BACKLOG_TIMEOUTS = 6;

  private final Outbox outbox;
  private final GroupView view;
  private final Replicas replicas;
  private final Standing standing;
  private final Leadership leadership;
  private final ReadIndex readIndex;
  private final Successors successors;
  private final RaftListener listener;
  private final long timeoutNanos;

  /** The target that a client or the map has asked for in this batch. */
  private @Nullable Replica asked;

  private State state = State.IDLE;

  /** Null exactly in IDLE. */
  private @Nullable Replica target;

  private boolean holdsRequests;
  private long holdsSinceNanos;

  /** Whether peers have reserved keys. Their requests would fail at the next leader. */
  private boolean isReserved;

  /** When it began, if slow links are its reason; else {@link Long#MIN_VALUE}. */
  private long drainsSinceNanos = Long.MIN_VALUE;

  private long failsAtNanos;
  private long failedNanos = Long.MIN_VALUE;

  /** Since when this leader must go. Each follower then gets one try without a rest. */
  private long leavesSinceNanos = Long.MIN_VALUE;

  LeadershipTransfer(
      RaftNode node,
      GroupView view,
      Replicas replicas,
      Standing standing,
      Leadership leadership,
      ReadIndex readIndex,
      Successors successors) {
    this.view = view;
    this.replicas = replicas;
    this.standing = standing;
    this.leadership = leadership;
    this.readIndex = readIndex;
    this.successors = successors;
    listener = node.listener();
    outbox = node.outbox();
    timeoutNanos = node.config().timing().electionTimeoutNanos();
  }

  public boolean isUnderWay() {
    return target != null;
  }

  /** Whether none is under way or asked for. */
  boolean isIdle() {
    return target == null && asked == null;
  }

  /** Whether new requests must wait for the end of a hand-over. */
  public boolean holdsRequests() {
    return target != null && holdsRequests && !isReserved;
  }

  /** A hand-over waits for all reservations. Returns whether one is under way. */
  public boolean setReserved(long nowNanos, boolean hasReservations) {
    if (isReserved && !hasReservations && target != null) {
      holdsSinceNanos = nowNanos;
      failsAtNanos = nowNanos + timeoutNanos;
    }
    isReserved = hasReservations;
    return target != null;
  }

  /**
   * A client asks this leader to hand over. That begins at the end of the next flush that visits
   * the group.
   *
   * @param node the next leader, or 0 for any follower
   * @param isUrgent whether one election timeout after an election is enough
   * @return null, or the message of an error for the client
   */
  public @Nullable String ask(long nowNanos, int node, boolean isUrgent) {
    if (node == replicas.self().node()) {
      return null;
    }
    Replica wanted = node == 0 ? successors.best(nowNanos, RoomLevel.SHORT) : replicas.onNode(node);
    if (wanted == null && node != 0) {
      return "MALFORMED: node " + node + " has no replica of group " + view.group();
    }
    if (wanted != null && !wanted.isVoter()) {
      return "BUSY: node " + node + " has no vote in group " + view.group() + " now";
    }
    if (successors.isAnyDiskFull()) {
      return "LOG_FULL: a disk is full, and its last room is kept for necessary elections";
    }
    if (wanted == null) {
      return "BUSY: no follower can take over now";
    }
    if (!successors.isReady(nowNanos, wanted)) {
      return "BUSY: node " + node + " does not answer, or cannot lead now";
    }
    if (wanted.health.memoryLevel() != RoomLevel.ENOUGH) {
      return "BUSY: node " + wanted.node() + " is short of memory, and would refuse values";
    }
    if (!successors.isClose(wanted)) {
      return "BUSY: node " + node + " is too far behind";
    }
    long restBeganNanos = isUrgent ? failedNanos : Math.max(failedNanos, leadership.beganNanos());
    if (asked != null
        || target != null
        || nowNanos < leadership.beganNanos() + timeoutNanos
        || nowNanos < restBeganNanos + CLIENT_REST_TIMEOUTS * timeoutNanos) {
      return "BUSY: the last election or hand-over was a moment ago";
    }
    asked = wanted;
    return null;
  }

  /**
   * The cluster's map wants another leader. The hand-over begins at the end of the next flush that
   * visits the group, unless one has just failed.
   */
  void prefer(long nowNanos, Replica wanted) {
    if (target == null && nowNanos >= failedNanos + OWN_REST_TIMEOUTS * timeoutNanos) {
      asked = wanted;
    }
  }

  /** Begins a hand-over if this replica leads, and has a reason and a successor. */
  void consider(long nowNanos) {
    if (target != null || !standing.isLeader()) {
      return;
    }
    target = asked;
    asked = null;
    if (target == null) {
      Replica best = successors.best(nowNanos, standing.reluctance().betterBelow());
      boolean hasRested = nowNanos >= failedNanos + OWN_REST_TIMEOUTS * timeoutNanos;
      target =
          hasRested || (best != null && best.health.takeoverFailedNanos() < leavesSinceNanos)
              ? best
              : null;
      if (target == null && hasRested && hasSlowLinks(nowNanos)) {
        target = successors.best(nowNanos, RoomLevel.SHORT);
        if (target != null) {
          drainsSinceNanos = nowNanos;
          standing.reluctance().setSlow(nowNanos);
        }
      }
    }
    if (target != null) {
      listener.trace(Trace.HANDS_OVER, view.group(), view.term(), target.node());
      // With too few working disks in sight it will probably fail, so reads must not wait for it.
      holdsRequests = !standing.reluctance().diskHangs() || successors.areMajority(nowNanos);
      holdsSinceNanos = nowNanos;
      moveTo(State.CATCHING_UP);
      failsAtNanos = nowNanos + timeoutNanos;
    }
  }

  /**
   * Whether several entries wait for slow links, and a majority could do without this replica. A
   * former slow leader is not ready, so a cluster whose links are all slow keeps the next one.
   */
  private boolean hasSlowLinks(long nowNanos) {
    int slow = 0;
    for (Replica follower : replicas.followers()) {
      long nanos = outbox.backlogNanos(nowNanos, follower.node(), timeoutNanos);
      slow += follower.isVoter() && nanos >= BACKLOG_TIMEOUTS * timeoutNanos ? 1 : 0;
    }
    return 2 * slow >= replicas.voters().size()
        && view.lastIndex() - view.commitIndex() > 1
        && successors.areMajority(nowNanos);
  }

  /** This replica cannot go on leading. */
  void leave(long nowNanos) {
    leavesSinceNanos = nowNanos;
    consider(nowNanos);
  }

  /** The leader's part of a flush. */
  void send(long nowNanos, GroupWriter writer) {
    consider(nowNanos);
    Replica to = target;
    if (to == null || isReserved) {
      return;
    }
    if (!successors.isReady(nowNanos, to)) {
      failsAtNanos = nowNanos;
    } else if (state == State.CATCHING_UP
        && (isFinished(to) || cannotFinish(nowNanos))
        && writer.transfer(to)) {
      moveTo(State.SENT);
      failsAtNanos = nowNanos + timeoutNanos;
    }
  }

  /** A blocked leader can't apply its entries, so their clients have to retry. */
  private boolean isFinished(Replica to) {
    return to.progress.matchIndex() == view.lastIndex()
        && (view.appliedIndex() == view.lastIndex() || standing.reluctance().isBlocked())
        && !readIndex.isBusy();
  }

  /** A leader that is stuck waits half of the time. Answers to heartbeats wake it after that. */
  private boolean cannotFinish(long nowNanos) {
    return standing.reluctance().diskHangs() && nowNanos >= failsAtNanos - timeoutNanos / 2;
  }

  /**
   * Whether this leader still wants a replica to campaign. If so, it waits for the test write and
   * the vote of that replica: a write that it accepted in between would make the campaign fail.
   */
  boolean agrees(long nowNanos, Replica candidate) {
    boolean agrees = candidate == target && state != State.CATCHING_UP;
    if (agrees && state == State.SENT) {
      moveTo(State.AGREED);
      readIndex.lease().giveUp();
      failsAtNanos = nowNanos + 2 * timeoutNanos;
    }
    return agrees;
  }

  /** The campaign has begun, and the voters have to save their votes. */
  void onCampaign(long nowNanos) {
    failsAtNanos = nowNanos + timeoutNanos;
  }

  /** Time in which the node did not run does not count against the target. */
  void missed(long missedNanos) {
    failsAtNanos += missedNanos;
  }

  long nextDeadlineNanos() {
    return target == null || isReserved ? TimerQueue.NONE : failsAtNanos;
  }

  void onTime(long nowNanos) {
    Replica to = target;
    if (to != null && successors.isReady(nowNanos, to)) {
      failsAtNanos =
          Math.max(
              failsAtNanos, outbox.requestDeadlineNanos(to.node(), drainsSinceNanos, timeoutNanos));
    }
    if (to != null && !isReserved && nowNanos >= failsAtNanos) {
      listener.trace(Trace.HAND_OVER_FAILED, view.group(), view.term(), to.node());
      failedNanos = nowNanos;
      to.health.takeoverFailed(nowNanos);
      leadership.missed(nowNanos, holdsRequests ? nowNanos - holdsSinceNanos : 0);
      end();
      consider(nowNanos);
    }
  }

  /** The next leader is known, or nobody waits for it any more. */
  void end() {
    asked = null;
    target = null;
    drainsSinceNanos = Long.MIN_VALUE;
    moveTo(State.IDLE);
  }

  private void moveTo(State next) {
    Check.that(state.mayBecome(next), "a leadership transfer follows its table", next.ordinal());
    state = next;
  }

  /** Checks the target and the lease against the state. */
  void audit() {
    Check.that((target == null) == (state == State.IDLE), "a transfer has a target");
    Check.that(
        state != State.AGREED || view.leaseEndNanos() == Long.MIN_VALUE,
        "a leader that lets its target campaign has no lease");
  }
}
