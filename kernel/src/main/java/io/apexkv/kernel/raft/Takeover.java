package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Ballot;

/**
 * The election that a leader asks for ({@link LeadershipTransfer}), as its target and the voters
 * see it. Requests for pre-votes and votes have a flag, so that voters leave a leader that works.
 *
 * <p>The thesis skips the pre-vote here. We keep it, and the target stays a follower meanwhile. So
 * a takeover that cannot succeed changes no term, and the leader goes on:
 *
 * <ul>
 *   <li>The leader must agree. So a late or repeated TRANSFER does nothing.
 *   <li>Followers agree only after a test write. So disks that hang, even unnoticed, begin no
 *       election.
 * </ul>
 */
final class Takeover {

  private final Replicas replicas;
  private final HardState hardState;
  private final RaftLog log;
  private final Standing standing;
  private final LeadershipTransfer transfer;
  private final long timeoutNanos;
  private final VoteCount count;

  /** As the target: the term that it wants to lead, and how long it counts pre-votes. */
  private long wantedTerm;

  private long asksUntilNanos;

  /** As the target: the term in which it became a candidate. */
  private long candidateTerm;

  /** As a voter: who gets a pre-vote after the test write, and for which term. */
  private @Nullable Replica asker;

  private long askedTerm;

  private long oldLeaderAnswersUntilNanos = Long.MIN_VALUE;

  Takeover(
      Replicas replicas,
      HardState hardState,
      RaftLog log,
      Standing standing,
      LeadershipTransfer transfer,
      long timeoutNanos) {
    this.replicas = replicas;
    this.hardState = hardState;
    this.log = log;
    this.standing = standing;
    this.transfer = transfer;
    this.timeoutNanos = timeoutNanos;
    count = new VoteCount(replicas);
  }

  /** A leader that has handed over lives, so requests that went to it get answers until then. */
  long oldLeaderAnswersUntilNanos() {
    return Math.max(oldLeaderAnswersUntilNanos, standing.leaderGaveWayNanos() + timeoutNanos);
  }

  // The target's side.

  void onTransfer(long nowNanos, Replica from, long term) {
    if (term == hardState.term()
        && from == standing.leader()
        && standing.mayCampaign()
        && standing.canTakeOver()
        && !asksForPreVotes(nowNanos)) {
      wantedTerm = term + 1;
      asksUntilNanos = nowNanos + timeoutNanos;
      count.begin();
      hardState.testDisk();
    }
  }

  boolean asksForPreVotes(long nowNanos) {
    return wantedTerm == hardState.term() + 1
        && standing.leader() != null
        && nowNanos < asksUntilNanos;
  }

  boolean asksForVotes() {
    return candidateTerm == hardState.term();
  }

  void onPreVoteAnswer(long nowNanos, Replica voter, Ballot ballot, long asked) {
    Replica leader = standing.leader();
    if (leader == null || asked != wantedTerm || !asksForPreVotes(nowNanos)) {
      return;
    }
    count.granted(voter, ballot);
    if (count.hasGranted(leader)
        && count.hasGranted(replicas.self())
        && count.isMajority()
        && standing.canTakeOver()) {
      candidateTerm = wantedTerm;
      oldLeaderAnswersUntilNanos = nowNanos + 2 * timeoutNanos;
      standing.becomeCandidate(nowNanos, log.lastIndex());
      count.begin();
    }
  }

  // The voter's side.

  void onPreVote(long nowNanos, Replica candidate, long term, long lastIndex, long lastTerm) {
    boolean isNext = term == hardState.term() + 1;
    boolean wouldVote = LogOrder.upToDate(lastTerm, lastIndex, log.lastTerm(), log.lastIndex());
    if (isNext && standing.isLeader()) {
      boolean counts =
          wouldVote && !standing.reluctance().diskHangs() && !standing.doubt().isInDoubt();
      VoteAnswers.owePreVote(
          candidate, Ballot.of(transfer.agrees(nowNanos, candidate), !counts), term);
    } else if (isNext && wouldVote) {
      asker = candidate;
      askedTerm = term;
      hardState.testDisk();
    } else {
      VoteAnswers.owePreVote(candidate, Ballot.REFUSED, term);
    }
  }

  /** Leaves the leader that has asked for this campaign. The vote itself is an ordinary one. */
  void beforeVote(long nowNanos, long term) {
    if (term == hardState.term() + 1) {
      oldLeaderAnswersUntilNanos = nowNanos + timeoutNanos;
      transfer.onCampaign(nowNanos);
      standing.promise().release();
      standing.enterTerm(nowNanos, term);
    }
  }

  /** A batch of the log is durable, perhaps with the test write. */
  void onDurable(long nowNanos) {
    if (hardState.isTestingDisk()) {
      return;
    }
    if (asker != null) {
      VoteAnswers.owePreVote(asker, standing.doubt().ballot(true), askedTerm);
      asker = null;
    }
    onPreVoteAnswer(nowNanos, replicas.self(), Ballot.GRANTED, wantedTerm);
  }
}
