package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Ballot;

/**
 * Both sides of elections (Raft, 5.2 and 5.4.1; thesis, 9.6): what this replica asks for when it
 * campaigns, and what it grants to others.
 *
 * <p>An election goes in two rounds. In the first, a <em>pre-vote</em>, nobody changes anything: it
 * asks whether a second one could be won, so that a replica which was cut off does not depose a
 * working leader with its higher term when it comes back. Only then the term goes up.
 */
final class Elections {

  private final Replicas replicas;
  private final HardState hardState;
  private final RaftLog log;
  private final Standing standing;
  private final Takeover takeover;
  private final LogTimeSync time;
  private final VoteCount count;

  Elections(
      Replicas replicas,
      HardState hardState,
      RaftLog log,
      Standing standing,
      Takeover takeover,
      LogTimeSync time) {
    this.replicas = replicas;
    this.hardState = hardState;
    this.log = log;
    this.standing = standing;
    this.takeover = takeover;
    this.time = time;
    count = new VoteCount(replicas);
  }

  // The voter's side.

  /** A pre-vote is asked for a campaign in {@code askedTerm}; term and vote do not change. */
  void onPreVote(long nowNanos, Replica candidate, long askedTerm, long lastIndex, long lastTerm) {
    boolean granted =
        askedTerm > hardState.term()
            && !standing.attendsLeader(nowNanos)
            && LogOrder.upToDate(lastTerm, lastIndex, log.lastTerm(), log.lastIndex());
    // Its vote would never come, and each failed term resets the timers of better candidates.
    granted &= !standing.reluctance().diskHangs();
    Ballot ballot = standing.doubt().ballot(granted);
    VoteAnswers.owePreVote(candidate, ballot, askedTerm);
    if (ballot.isGranted()) {
      standing.grantedPreVote(nowNanos, candidate);
    }
  }

  /** A vote is asked. */
  void onVote(long nowNanos, Replica candidate, long term, long lastIndex, long lastTerm) {
    if (term > hardState.term()) {
      if (standing.attendsLeader(nowNanos)) {
        return; // a campaign must not depose a leader that works (Raft, section 6, last paragraph)
      }
      standing.enterTerm(nowNanos, term);
    }
    boolean free = hardState.votedFor() == HardState.NOBODY && standing.leader() == null;
    if (term == hardState.term()
        && free
        && !standing.promise().binds(nowNanos)
        && !standing.doubt().abstains()
        && LogOrder.upToDate(lastTerm, lastIndex, log.lastTerm(), log.lastIndex())) {
      hardState.vote(candidate.id());
      standing.becomeFollower(nowNanos, null); // it may have been about to campaign itself
    }
    VoteAnswers.oweVote(candidate, term);
  }

  // The candidate's side.

  /** Begins a campaign, if this replica votes: asks everybody whether it could be won. */
  void campaign(long nowNanos) {
    if (!standing.mayCampaign() || standing.reluctance().isStateLost()) {
      standing.giveUpLeader(nowNanos);
      return;
    }
    if (standing.role() == Role.CANDIDATE && !hardState.isDurable()) {
      // It has asked nobody yet. Each further term would only end a campaign of the others.
      standing.resetElectionTimer(nowNanos);
      return;
    }
    standing.becomePreCandidate(nowNanos, log.lastIndex());
    count.begin();
    grantItself();
    voteIfWouldWin(nowNanos);
  }

  void onPreVoteAnswer(long nowNanos, Replica voter, long term, Ballot ballot, long asked) {
    if (term > hardState.term()) {
      standing.enterTerm(nowNanos, term);
    } else if (standing.role() == Role.PRE_CANDIDATE
        && ballot.isGranted()
        && asked == hardState.term() + 1) {
      count.granted(voter, ballot);
      voteIfWouldWin(nowNanos);
    } else {
      takeover.onPreVoteAnswer(nowNanos, voter, ballot, asked);
    }
  }

  /** Returns whether this replica was elected. */
  boolean onVoteAnswer(long nowNanos, Replica voter, long term, Ballot ballot, long asked) {
    if (term > hardState.term()) {
      standing.enterTerm(nowNanos, term);
      return false;
    }
    if (standing.role() != Role.CANDIDATE || !ballot.isGranted() || asked != hardState.term()) {
      return false;
    }
    count.granted(voter, ballot);
    return count.isWon();
  }

  /**
   * The disk has more than before. A candidate's own vote counts once it is durable, like that of
   * any other voter. Returns whether this replica was elected.
   */
  boolean onDurable() {
    if (standing.role() != Role.CANDIDATE || !hardState.isDurable()) {
      return false;
    }
    grantItself();
    return count.isWon();
  }

  /** A connection came up: what was asked before may be lost. */
  void askAgain(Replica voter) {
    count.askAgain(voter);
  }

  /** Writes what is owed to candidates, and questions while this replica is one. */
  void send(long nowNanos, GroupWriter writer) {
    VoteAnswers.send(nowNanos, replicas, writer, hardState, standing.doubt());
    // To ask for votes is to tell that it has voted for itself, so this waits for the disk too.
    boolean votes = standing.role() == Role.CANDIDATE && hardState.isDurable();
    if (votes || standing.role() == Role.PRE_CANDIDATE || takeover.asksForPreVotes(nowNanos)) {
      for (Replica voter : replicas.others()) {
        if (count.isUnasked(voter) && ask(writer, voter)) {
          count.asked(voter);
        }
      }
    }
  }

  private void grantItself() {
    count.granted(replicas.self(), standing.doubt().ballot(true));
  }

  private void voteIfWouldWin(long nowNanos) {
    if (count.isWon() && !standing.promise().binds(nowNanos) && !time.waitsForReadings(nowNanos)) {
      standing.becomeCandidate(nowNanos, log.lastIndex());
      count.begin();
    }
  }

  /** Asks one voter for what this replica campaigns for; false if there was no room. */
  private boolean ask(GroupWriter writer, Replica voter) {
    boolean follows = standing.role() == Role.FOLLOWER;
    return standing.role() == Role.CANDIDATE
        ? writer.vote(voter, log.lastIndex(), log.lastTerm(), takeover.asksForVotes())
        : writer.preVote(voter, hardState.term() + 1, log.lastIndex(), log.lastTerm(), follows);
  }
}
