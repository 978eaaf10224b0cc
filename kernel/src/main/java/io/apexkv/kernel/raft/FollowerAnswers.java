package io.apexkv.kernel.raft;

/** What a leader does with the answers to its appends and heartbeats. */
final class FollowerAnswers {

  private final HardState hardState;
  private final RaftLog log;
  private final Standing standing;
  private final Replication replication;
  private final Leadership leadership;
  private final ReadIndex readIndex;
  private final Runnable stepped;

  /**
   * @param stepped tells the group that its state may have changed
   */
  FollowerAnswers(
      HardState hardState,
      RaftLog log,
      Standing standing,
      Replication replication,
      Leadership leadership,
      ReadIndex readIndex,
      Runnable stepped) {
    this.hardState = hardState;
    this.log = log;
    this.standing = standing;
    this.replication = replication;
    this.leadership = leadership;
    this.readIndex = readIndex;
    this.stepped = stepped;
  }

  void onAppendAnswer(
      long nowNanos,
      Replica from,
      long term,
      boolean accepted,
      long index,
      long hintTerm,
      long readRound) {
    if (!isAnswerToLeader(nowNanos, from, term)) {
      return;
    }
    // First the reads: one that came before a write must not see it, also if both are decided here.
    readIndex.answered(from, readRound);
    if (accepted) {
      replication.accepted(nowNanos, from, index);
      leadership.advanceCommit();
    } else {
      replication.refused(from, index, hintTerm);
    }
    Invariants.matches(from.progress, log);
    stepped.run();
  }

  void onHeartbeatAnswer(
      long nowNanos,
      Replica from,
      long term,
      long readRound,
      int memoryLevel,
      int diskLevel,
      boolean canTakeOver) {
    if (isAnswerToLeader(nowNanos, from, term)) {
      readIndex.answered(from, readRound);
      from.memoryLevel = memoryLevel;
      from.diskLevel = diskLevel;
      from.canTakeOver = canTakeOver;
    }
    stepped.run();
  }

  /** A node is in a term, which may be a later one. It need not have a replica. */
  void onTerm(long nowNanos, long term) {
    if (term > hardState.term()) {
      standing.enterTerm(nowNanos, term);
      stepped.run();
    }
  }

  /** Whether a follower's answer is for this leader in this term; a later term deposes it. */
  private boolean isAnswerToLeader(long nowNanos, Replica from, long term) {
    onTerm(nowNanos, term);
    if (!standing.isLeader() || term != hardState.term() || !from.isMember) {
      return false;
    }
    replication.heard(nowNanos, from);
    return true;
  }
}
