package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.Replica.Owed;
import io.apexkv.kernel.raft.log.RaftLog;

/**
 * What {@link Heartbeats} write of one group: its row in a frame, and whether one is due.
 *
 * <p>A leader's row tells the commit index and the round of reads; a follower's answer echoes the
 * round, and says how much room this node has.
 */
final class GroupHeartbeats {

  private final Replicas replicas;
  private final HardState hardState;
  private final RaftLog log;
  private final Standing standing;
  private final DiskRoom room;
  private final AppendReceiver receiver;
  private final ReadIndex readIndex;

  /** Followers hear of the commit of this entry at once. */
  private long announcedIndex;

  GroupHeartbeats(
      Replicas replicas,
      HardState hardState,
      RaftLog log,
      Standing standing,
      DiskRoom room,
      AppendReceiver receiver,
      ReadIndex readIndex) {
    this.replicas = replicas;
    this.hardState = hardState;
    this.log = log;
    this.standing = standing;
    this.room = room;
    this.receiver = receiver;
    this.readIndex = readIndex;
  }

  // As a leader.

  /** The round that a heartbeat carries. */
  long readRound() {
    return readIndex.sentRound();
  }

  /** The commit index that a heartbeat carries: nothing that the follower does not have. */
  long commit(Replica follower) {
    if (follower.progress.matchIndex() == 0) {
      return 0; // so that nothing counts as told
    }
    return Math.min(CommitRule.toldTo(follower, log), follower.progress.matchIndex());
  }

  /** Whether a follower gets a row before the interval is over. */
  boolean wantsRow(Replica follower) {
    return standing.isLeader() && (lacksRound(follower) || lacksCommit(follower));
  }

  /** Whether a round of reads has begun that no message to this follower has carried. */
  private boolean lacksRound(Replica follower) {
    return readIndex.needsAnswers()
        && readIndex.asked().has(follower)
        && follower.rounds.lastSent() < readIndex.sentRound();
  }

  /** While more entries follow, their appends or their own announcement carry the commit index. */
  private boolean lacksCommit(Replica follower) {
    return follower.toldCommit < announcedIndex
        && log.appliedIndex() == log.lastIndex()
        && commit(follower) >= announcedIndex;
  }

  void announceApplied() {
    announcedIndex = log.appliedIndex();
  }

  void sent(Replica follower) {
    follower.rounds.sent(readIndex.sentRound());
    follower.toldCommit = commit(follower);
  }

  // As a follower.

  /** What answers say has changed: the leader is told without being asked. */
  void oweLeaderAnAnswer() {
    Replica leader = standing.leader();
    if (leader != null && leader != replicas.self() && !replicas.isVacant()) {
      oweAnswer(leader);
    }
  }

  void oweAnswer(Replica sender) {
    sender.owe(Owed.HEARTBEAT_ANSWER);
  }

  void answered(Replica sender) {
    sender.settle(Owed.HEARTBEAT_ANSWER);
  }

  /** Whether an answer is due. Nobody hears of a term that a crash might take. */
  boolean owesAnswer(Replica sender) {
    return hardState.isDurable() && sender.isOwed(Owed.HEARTBEAT_ANSWER);
  }

  /** Whether an answer is due to a server that is connected. */
  boolean owesReachable(GroupWriter writer) {
    for (Replica sender : replicas.others()) {
      if (owesAnswer(sender) && writer.reaches(sender)) {
        return true;
      }
    }
    return false;
  }

  /** The round that an answer echoes: the leader's own, nothing to anybody else. */
  long answeredRound(Replica sender) {
    return sender == standing.leader() ? receiver.readRound() : 0;
  }

  /** Whether an answer says that the leader may hand over to this replica. */
  boolean canTakeOver() {
    return standing.canTakeOver();
  }

  /** Whether an answer says that this replica works, but declines to lead. */
  boolean declines() {
    return standing.reluctance().wasSlow() && standing.works();
  }

  /** What an answer says of this node's disk: a {@link RoomLevel}. */
  int diskLevel() {
    return room.level();
  }

  /** What an answer says of this replica's memory: a {@link RoomLevel}. */
  int memoryLevel(boolean nodeIsShort) {
    return nodeIsShort ? RoomLevel.SHORT : RoomLevel.ENOUGH;
  }
}
