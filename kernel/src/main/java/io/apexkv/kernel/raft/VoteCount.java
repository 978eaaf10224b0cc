package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.Replica.Owed;
import io.apexkv.kernel.wire.Ballot;

/**
 * One campaign, for pre-votes or for votes: who was asked and who granted. What was asked and
 * answered, and what it means, is in {@link Elections}.
 */
final class VoteCount {

  /** What one voter has granted in the current campaign. */
  static final class Vote {
    private Ballot ballot = Ballot.REFUSED;
  }

  private final Replicas replicas;

  VoteCount(Replicas replicas) {
    this.replicas = replicas;
  }

  /** Begins a campaign: everybody else is to be asked, nobody has granted. */
  void begin() {
    replicas.self().vote.ballot = Ballot.REFUSED;
    for (Replica other : replicas.others()) {
      other.vote.ballot = Ballot.REFUSED;
      other.settle(Owed.VOTE_REQUEST);
      askAgain(other);
    }
  }

  /** A connection came up: what was asked before may be lost. */
  void askAgain(Replica voter) {
    if (voter.isMember() && !hasGranted(voter)) {
      voter.owe(Owed.VOTE_REQUEST);
    }
  }

  boolean isUnasked(Replica voter) {
    return voter.isOwed(Owed.VOTE_REQUEST);
  }

  void asked(Replica voter) {
    voter.settle(Owed.VOTE_REQUEST);
  }

  boolean hasGranted(Replica voter) {
    return voter.vote.ballot.isGranted();
  }

  /** A voter granted; granting twice counts once. */
  void granted(Replica voter, Ballot ballot) {
    voter.vote.ballot = ballot;
  }

  /**
   * A majority elects, in which replicas in {@link Doubt} do not count. All voters together elect
   * in any case: then the winner has every committed entry that still exists.
   */
  boolean isWon() {
    return isMajority() || replicas.voters().isAll(voter -> voter.vote.ballot.isGranted());
  }

  boolean isMajority() {
    return replicas.voters().isMajority(voter -> voter.vote.ballot == Ballot.GRANTED);
  }
}
