package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.ReadLeaseMode;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.log.Configurations;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.LastCampaign;

/**
 * Where a replica stands in its group: its role, its term, the leader it knows, and how long it has
 * waited for one. All changes of role and of term go through here; {@link Group} has the table.
 */
final class Standing {

  /** The parts that a change of role concerns. */
  interface Changes {
    /**
     * The role or the leader changed.
     *
     * @param leader the leader that is known now, or null
     */
    void changed(Role from, Role to, @Nullable Replica leader);
  }

  private final long group;
  private final Replicas replicas;
  private final HardState hardState;
  private final RaftLog log;
  private final int windowBytes;
  private final long seed;
  private final long electionTimeoutNanos;
  private final RaftListener listener;
  private final Outbox outbox;
  private final Changes changes;
  private final Reluctance reluctance;
  private final Doubt doubt;
  private final QuickFailover failover;
  private final LeasePromise promise = new LeasePromise();
  private final boolean mayHavePromised;

  private Role role = Role.FOLLOWER;

  /** The leader of the current term as far as it is known; this replica if it leads. */
  private @Nullable Replica leader;

  /** While following a leader: when it was last heard. */
  private long leaderHeardNanos;

  /** When a leader that was not silent last gave way to the next one. */
  private long leaderGaveWayNanos = Long.MIN_VALUE;

  /** While not leading: when to campaign. */
  private long electionAtNanos = TimerQueue.NONE;

  private boolean draining;

  /** The server that it has followed last, and whether the connection to it closed then. */
  private int formerLeader;

  private boolean wasDisconnected;
  private LastCampaign lastCampaign = LastCampaign.NONE;

  Standing(
      long group,
      RaftNode node,
      Replicas replicas,
      HardState hardState,
      RaftLog log,
      Changes changes) {
    this.group = group;
    this.replicas = replicas;
    this.hardState = hardState;
    this.changes = changes;
    this.log = log;
    windowBytes = node.config().limits().appendWindowBytes();
    seed = node.seed();
    electionTimeoutNanos = node.config().timing().electionTimeoutNanos();
    listener = node.listener();
    outbox = node.outbox();
    mayHavePromised = node.config().timing().readLeases() != ReadLeaseMode.NONE;
    reluctance = new Reluctance(node.room(), node.memory());
    doubt = new Doubt(group, hardState, log, listener);
    failover = new QuickFailover(group, replicas, electionTimeoutNanos);
  }

  Role role() {
    return role;
  }

  boolean isLeader() {
    return role == Role.LEADER;
  }

  @Nullable
  Replica leader() {
    return leader;
  }

  LastCampaign lastCampaign() {
    return lastCampaign;
  }

  long electionAtNanos() {
    return electionAtNanos;
  }

  /** Whether this replica should leave leading to others; see {@link #reconsider}. */
  Reluctance reluctance() {
    return reluctance;
  }

  /** Whether its vote counts toward a majority. */
  Doubt doubt() {
    return doubt;
  }

  LeasePromise promise() {
    return promise;
  }

  /** Recovery is over. A promise is not stored, so it may have given one just before. */
  void recovered(long nowNanos) {
    if (mayHavePromised && (hardState.term() > 0 || doubt.isInDoubt())) {
      promise.give(nowNanos);
    }
    resetElectionTimer(nowNanos);
    // The sole voter of a partition or the map has no leader to wait for. But the first election
    // of a partition waits for hurry, so that a new cluster has its identity before it takes a key.
    boolean isSoleVoter = replicas.isAlone() && group != Config.LOCAL_GROUP;
    if (isSoleVoter && hardState.term() > 0 && !doubt.isInDoubt() && !draining) {
      electionAtNanos = Math.max(nowNanos, promise.endNanos());
    }
  }

  /** Something changed that makes this replica reluctant, or no longer so. */
  void reconsider(long nowNanos) {
    if (role != Role.LEADER) {
      resetElectionTimer(nowNanos);
    }
  }

  /**
   * Whether this replica votes. If the configuration that took its vote is not known to be
   * committed, it may still campaign: its log may be the only one that can win (thesis, 4.2.2). A
   * replica with {@code RaftLogHoles} may not, because a leader must have every entry.
   */
  boolean mayCampaign() {
    if (doubt.abstains()) {
      return false;
    }
    Configurations configurations = log.configurations();
    long newest = configurations.newest().index();
    long self = replicas.self().id();
    return log.holes().isEmpty()
        && (configurations.newest().hasVote(self)
            || (newest > log.commitIndex() && configurations.at(newest - 1).hasVote(self)));
  }

  /** The leader is silent, and this replica can't take its place. */
  void giveUpLeader(long nowNanos) {
    if (leader != null || role != Role.FOLLOWER) {
      becomeFollower(nowNanos, null);
    }
    resetElectionTimer(nowNanos);
  }

  boolean canTakeOver() {
    return works() && !reluctance.wasSlow();
  }

  /** Whether this replica would serve at once if it were elected now. */
  boolean works() {
    return reluctance.works()
        && !doubt.isInDoubt()
        && log.holes().isEmpty()
        && log.unappliedBytes(log.commitIndex()) <= windowBytes;
  }

  /** The connection to a replica's server has closed. If it led, see {@link QuickFailover}. */
  void disconnected(long nowNanos, Replica other) {
    if (other != leader || draining) {
      return;
    }
    wasDisconnected = true;
    listener.trace(Trace.LEADER_DISCONNECTED, group, hardState.term(), other.node());
    becomeFollower(nowNanos, null);
    if (canTakeOver() && !reluctance.isReluctant() && mayCampaign()) {
      electionAtNanos =
          failover.begin(Math.max(nowNanos, promise.endNanos()), hardState.term(), other);
    }
  }

  /** In a quick failover, turns are short. This replica stands back, so that votes do not split. */
  void grantedPreVote(long nowNanos, Replica candidate) {
    if (failover.isOn(nowNanos, hardState.term())) {
      if (role == Role.PRE_CANDIDATE && failover.isEarlier(candidate)) {
        becomeFollower(nowNanos, null);
      }
      resetElectionTimer(nowNanos);
    }
  }

  /** Whether a leader works, as far as this replica can know: it is one, or heard one lately. */
  boolean attendsLeader(long nowNanos) {
    return role == Role.LEADER || promise.binds(nowNanos) || hearsLeader(nowNanos);
  }

  private boolean hearsLeader(long nowNanos) {
    return leader != null
        && !outbox.isOverdue(nowNanos, leader.node(), leaderHeardNanos, electionTimeoutNanos);
  }

  /** The election timer has fired. True if heartbeats or votes may be waiting on a slow link. */
  boolean postponeElection(long nowNanos) {
    if (leader != null || role == Role.CANDIDATE) {
      int peer = leader == null ? Outbox.ANY_PEER : leader.node();
      long sinceNanos = leader == null ? lastCampaign.beganNanos() : leaderHeardNanos;
      electionAtNanos =
          Math.max(electionAtNanos, outbox.postponedNanos(peer, sinceNanos, waitNanos()));
    }
    return nowNanos < electionAtNanos;
  }

  /** That is all which a node without a vote sees of a hand-over. */
  long leaderGaveWayNanos() {
    return leaderGaveWayNanos;
  }

  void becomePreCandidate(long nowNanos, long lastIndex) {
    change(Role.PRE_CANDIDATE, null);
    listener.trace(Trace.PRE_CANDIDATE, group, hardState.term() + 1, lastIndex);
    resetElectionTimer(nowNanos);
  }

  /** Enters the next term, with its own vote. */
  void becomeCandidate(long nowNanos, long lastIndex) {
    Check.that(
        role == Role.FOLLOWER || !promise.binds(nowNanos),
        "only a leadership transfer overrides a promise");
    hardState.enter(hardState.term() + 1);
    hardState.vote(replicas.self().id());
    lastCampaign = new LastCampaign(hardState.term(), causeOfCampaign(), formerLeader, nowNanos);
    change(Role.CANDIDATE, null);
    listener.trace(Trace.CANDIDATE, group, hardState.term(), lastIndex);
    resetElectionTimer(nowNanos);
  }

  /** Only the target of a hand-over is still a follower when it asks for votes. */
  private LastCampaign.Cause causeOfCampaign() {
    if (role == Role.FOLLOWER) {
      return LastCampaign.Cause.HAND_OVER;
    }
    return wasDisconnected ? LastCampaign.Cause.DISCONNECTION : LastCampaign.Cause.SILENCE;
  }

  void becomeLeader(long lastIndex) {
    electionAtNanos = TimerQueue.NONE;
    change(Role.LEADER, replicas.self());
    listener.trace(Trace.LEADER, group, hardState.term(), lastIndex);
  }

  void becomeFollower(long nowNanos, @Nullable Replica newLeader) {
    change(Role.FOLLOWER, newLeader);
    int leaderNode = newLeader == null ? 0 : newLeader.node();
    listener.trace(Trace.FOLLOWER, group, hardState.term(), leaderNode);
    resetElectionTimer(nowNanos);
  }

  /** A later term than this replica knew, whose leader is not known (Raft, 5.1). */
  void enterTerm(long nowNanos, long term) {
    hardState.enter(term);
    becomeFollower(nowNanos, null);
  }

  /** A message of the leader of a term that is not below this replica's. True if it is news. */
  boolean follow(long nowNanos, Replica newLeader, long term) {
    boolean isLater = term > hardState.term();
    Check.that(isLater || role != Role.LEADER, "at most one leader in a term", term);
    if (isLater) {
      if (role == Role.FOLLOWER && hearsLeader(nowNanos)) {
        leaderGaveWayNanos = nowNanos;
      }
      hardState.enter(term);
    }
    boolean isNews = isLater || role != Role.FOLLOWER || leader != newLeader;
    if (isNews) {
      becomeFollower(nowNanos, newLeader);
    }
    failover.end();
    heardLeader(nowNanos, waitNanos());
    Check.that(
        term == 0 || electionAtNanos >= nowNanos + electionTimeoutNanos,
        "a follower waits for its leader as long as it refuses candidates");
    return isNews;
  }

  /** It has heard the leader that it follows, and begins its {@linkplain #waitNanos wait} anew. */
  private void heardLeader(long nowNanos, long waitNanos) {
    leaderHeardNanos = nowNanos;
    reluctance.heardLeader(nowNanos);
    electionAtNanos = draining ? TimerQueue.NONE : nowNanos + waitNanos;
  }

  /** The node could not listen for so long, so that time is no silence of the leader. */
  void missed(long nowNanos, long missedNanos) {
    leaderHeardNanos = Math.min(nowNanos, leaderHeardNanos + missedNanos);
    if (electionAtNanos != TimerQueue.NONE) {
      electionAtNanos += missedNanos;
    }
  }

  /** Whether it knows the leader, and has no reason to act by itself. */
  boolean isSettled() {
    return leader != null
        && !draining
        && !reluctance.isReluctant()
        && !reluctance.isStopping()
        && !doubt.isInDoubt();
  }

  /** From now on it never campaigns. */
  void drain(long nowNanos) {
    draining = true;
    electionAtNanos = TimerQueue.NONE;
    if (role != Role.FOLLOWER) {
      becomeFollower(nowNanos, null);
    }
  }

  /** Waits anew. */
  void resetElectionTimer(long nowNanos) {
    if (!draining) {
      boolean isQuick = failover.isOn(nowNanos, hardState.term()) && !reluctance.isReluctant();
      electionAtNanos = nowNanos + (isQuick ? failover.roundNanos() : waitNanos());
    }
  }

  /**
   * The silence after which it campaigns. Before the first election of all, the voter that it
   * prefers waits less. A reluctant replica leaves the others time to elect one of them, and
   * campaigns as they do if they can't.
   */
  private long waitNanos() {
    long replica = replicas.self().id();
    long term = hardState.term();
    return (isPreferred()
            ? ElectionTimeout.preferredNanos(electionTimeoutNanos, seed, replica, group)
            : ElectionTimeout.nanos(electionTimeoutNanos, seed, replica, group, term))
        + (role == Role.FOLLOWER ? reluctance.moreNanos(electionTimeoutNanos) : 0);
  }

  private boolean isPreferred() {
    VoterSet voters = replicas.voters();
    return hardState.term() == 0
        && replicas.self().isVoter()
        && ElectionTimeout.isPreferred(group, voters.placeOf(replicas.self()), voters.size());
  }

  /** Campaigns now, if the first election of all prefers this replica. */
  void hurry(long nowNanos) {
    if (isPreferred() && !draining) {
      electionAtNanos = nowNanos;
    }
  }

  private void change(Role next, @Nullable Replica nextLeader) {
    Check.that(role.mayBecome(next), "roles follow their table", next.ordinal());
    Role previous = role;
    role = next;
    leader = nextLeader;
    if (nextLeader != null) {
      formerLeader = nextLeader.node();
      wasDisconnected = false;
    }
    changes.changed(previous, next, nextLeader);
  }

  /** Checks the leader and the timer against the role. */
  void audit() {
    Check.that(
        (leader == replicas.self()) == isLeader(), "a replica names itself exactly while it leads");
    Check.that(
        leader == null || role == Role.FOLLOWER || isLeader(), "a candidate knows no leader");
    Check.that(
        (electionAtNanos == TimerQueue.NONE) == (isLeader() || draining),
        "the election timer runs unless a replica leads or is drained");
    Check.that(!draining || role == Role.FOLLOWER, "a drained replica only follows");
    Check.that(!doubt.abstains() || doubt.isInDoubt(), "only a replica in doubt abstains");
  }
}
