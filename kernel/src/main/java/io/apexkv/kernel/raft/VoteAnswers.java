package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.Replica.Owed;
import io.apexkv.kernel.wire.Ballot;

/**
 * The answers to pre-votes and votes that this replica owes, at most one of each kind to each
 * voter: a newer question replaces an older one.
 *
 * <p>An answer to a pre-vote promises nothing and goes at once. An answer to a vote is read off the
 * hard state when that is durable (Raft, figure 2: "updated on stable storage before responding to
 * RPCs").
 */
final class VoteAnswers {

  /** The terms that one candidate has last asked for, and the pre-vote that it gets. */
  static final class Questions {
    private long preVoteTerm;
    private Ballot preVote = Ballot.REFUSED;
    private long voteTerm;
  }

  private VoteAnswers() {}

  static void owePreVote(Replica candidate, Ballot ballot, long asked) {
    candidate.owe(Owed.PRE_VOTE_ANSWER);
    candidate.questions.preVote = ballot;
    candidate.questions.preVoteTerm = asked;
  }

  static void oweVote(Replica candidate, long asked) {
    candidate.owe(Owed.VOTE_ANSWER);
    candidate.questions.voteTerm = asked;
  }

  static void send(
      long nowNanos, Replicas replicas, GroupWriter writer, HardState hardState, Doubt doubt) {
    boolean voteIsDurable = hardState.isDurable();
    for (Replica candidate : replicas.others()) {
      if (candidate.isOwed(Owed.PRE_VOTE_ANSWER)
          && writer.preVoteAnswer(
              nowNanos, candidate, candidate.questions.preVote, candidate.questions.preVoteTerm)) {
        candidate.settle(Owed.PRE_VOTE_ANSWER);
      }
      if (candidate.isOwed(Owed.VOTE_ANSWER)
          && voteIsDurable
          && writer.voteAnswer(
              nowNanos,
              candidate,
              doubt.ballot(hasVote(hardState, candidate)),
              candidate.questions.voteTerm)) {
        candidate.settle(Owed.VOTE_ANSWER);
      }
    }
  }

  private static boolean hasVote(HardState hardState, Replica candidate) {
    return hardState.term() == candidate.questions.voteTerm
        && hardState.votedFor() == candidate.id();
  }
}
