package io.apexkv.kernel.raft;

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

  private VoteAnswers() {}

  static void owePreVote(Replica candidate, Ballot ballot, long asked) {
    candidate.preVoteOwed = true;
    candidate.preVoteBallot = ballot;
    candidate.preVoteAsked = asked;
  }

  static void oweVote(Replica candidate, long asked) {
    candidate.voteOwed = true;
    candidate.voteAsked = asked;
  }

  static void send(
      long nowNanos, Replicas replicas, GroupWriter writer, HardState hardState, Doubt doubt) {
    boolean voteIsDurable = hardState.isDurable();
    for (Replica candidate : replicas.others()) {
      if (candidate.preVoteOwed
          && writer.preVoteAnswer(
              nowNanos, candidate, candidate.preVoteBallot, candidate.preVoteAsked)) {
        candidate.preVoteOwed = false;
      }
      if (candidate.voteOwed
          && voteIsDurable
          && writer.voteAnswer(
              nowNanos,
              candidate,
              doubt.ballot(hasVote(hardState, candidate)),
              candidate.voteAsked)) {
        candidate.voteOwed = false;
      }
    }
  }

  private static boolean hasVote(HardState hardState, Replica candidate) {
    return hardState.term() == candidate.voteAsked && hardState.votedFor() == candidate.id();
  }
}
