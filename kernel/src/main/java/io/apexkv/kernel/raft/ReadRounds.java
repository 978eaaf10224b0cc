package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Check;

/** The {@link ReadIndex} rounds that a leader has exchanged with one replica. */
final class ReadRounds {

  /** The latest round that a message of this term has carried to it. */
  private long sent;

  /** The latest round that it has answered. Like the rounds, it rises across terms. */
  private long answered;

  /** Whether it was among those that confirmed the last round: see {@link ReadIndexTargets}. */
  private boolean isInLastQuorum;

  void beginTerm() {
    sent = 0;
  }

  void sent(long round) {
    Check.that(round >= sent, "messages carry the latest round of reads", round);
    sent = round;
  }

  /** Returns whether the round is new. */
  boolean answered(long round) {
    boolean isNew = round > answered;
    answered = Math.max(answered, round);
    return isNew;
  }

  /** A majority has answered a round. */
  void confirmed(long round, boolean isVoter) {
    isInLastQuorum = isVoter && answered >= round;
  }

  long lastSent() {
    return sent;
  }

  long lastAnswered() {
    return answered;
  }

  boolean isInLastQuorum() {
    return isInLastQuorum;
  }
}
