package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.Ballot;

/**
 * One campaign, for pre-votes or for votes: who was asked and who granted. What was asked and
 * answered, and what it means, is in {@link Elections}.
 */
final class VoteCount {

  private final Replicas replicas;

  VoteCount(Replicas replicas) {
    this.replicas = replicas;
  }

  /** Begins a campaign: everybody else is to be asked, nobody has granted. */
  void begin() {
    replicas.self().ballot = Ballot.REFUSED;
    for (Replica other : replicas.others()) {
      other.ballot = Ballot.REFUSED;
      other.isUnasked = other.isMember;
    }
  }

  /** A connection came up: what was asked before may be lost. */
  void askAgain(Replica voter) {
    voter.isUnasked |= voter.isMember && !voter.ballot.isGranted();
  }

  /** A voter granted; granting twice counts once. */
  void granted(Replica voter, Ballot ballot) {
    voter.ballot = ballot;
  }

  /**
   * A majority elects, in which replicas in {@link Doubt} do not count. All voters together elect
   * in any case: then the winner has every committed entry that still exists.
   */
  boolean isWon() {
    return isMajority() || replicas.voters().isAll(voter -> voter.ballot.isGranted());
  }

  boolean isMajority() {
    return replicas.voters().isMajority(voter -> voter.ballot == Ballot.GRANTED);
  }
}
