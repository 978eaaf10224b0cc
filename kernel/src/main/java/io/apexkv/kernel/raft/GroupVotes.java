package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.Ballot;

/** Gives the messages of elections to the parts of one group. */
final class GroupVotes {

  private final Elections elections;
  private final Takeover takeover;
  private final Leadership leadership;
  private final Runnable stepped;

  /**
   * @param stepped tells the group that its state may have changed
   */
  GroupVotes(Elections elections, Takeover takeover, Leadership leadership, Runnable stepped) {
    this.elections = elections;
    this.takeover = takeover;
    this.leadership = leadership;
    this.stepped = stepped;
  }

  void onTransfer(long nowNanos, Replica from, long term) {
    takeover.onTransfer(nowNanos, from, term);
    stepped.run();
  }

  void onPreVote(
      long nowNanos,
      Replica from,
      long askedTerm,
      long lastIndex,
      long lastTerm,
      boolean takesOver) {
    if (takesOver) {
      takeover.onPreVote(nowNanos, from, askedTerm, lastIndex, lastTerm);
    } else {
      elections.onPreVote(nowNanos, from, askedTerm, lastIndex, lastTerm);
    }
    stepped.run();
  }

  void onVote(
      long nowNanos, Replica from, long term, long lastIndex, long lastTerm, boolean takesOver) {
    if (takesOver) {
      takeover.beforeVote(nowNanos, term);
    }
    elections.onVote(nowNanos, from, term, lastIndex, lastTerm);
    stepped.run();
  }

  void onPreVoteAnswer(long nowNanos, Replica from, long term, Ballot ballot, long asked) {
    elections.onPreVoteAnswer(nowNanos, from, term, ballot, asked);
    stepped.run();
  }

  void onVoteAnswer(
      long nowNanos, long wallMillis, Replica from, long term, Ballot ballot, long asked) {
    if (elections.onVoteAnswer(nowNanos, from, term, ballot, asked)) {
      leadership.begin(nowNanos, wallMillis);
    }
    stepped.run();
  }
}
