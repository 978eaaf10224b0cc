package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.raft.log.RaftLog;

/** To which followers a leader can hand over, by what they said last. */
final class Successors {

  private final long group;
  private final Replicas replicas;
  private final RaftLog log;
  private final GroupWriter writer;
  private final DiskRoom disk;
  private final long electionTimeoutNanos;
  private final int windowBytes;

  Successors(RaftNode node, long group, Replicas replicas, RaftLog log, GroupWriter writer) {
    this.group = group;
    this.replicas = replicas;
    this.log = log;
    this.writer = writer;
    disk = node.room();
    electionTimeoutNanos = node.config().timing().electionTimeoutNanos();
    windowBytes = node.config().limits().appendWindowBytes();
  }

  /** Whether a follower answers, and says that it can take over. */
  boolean isReady(long nowNanos, Replica follower) {
    return follower.health.canTakeOver() && works(nowNanos, follower);
  }

  /** Whether a follower answers, and says that it works. It may decline to lead. */
  boolean works(long nowNanos, Replica follower) {
    return (follower.health.canTakeOver() || follower.health.declines)
        && writer.reaches(follower)
        && nowNanos - follower.health.heardNanos() < electionTimeoutNanos;
  }

  /** Whether a follower lacks at most one window of committed entries. */
  boolean isClose(Replica follower) {
    long match = follower.progress.matchIndex();
    return match >= log.commitIndex()
        || log.bytesFrom(match + 1) - log.uncommittedBytes() <= windowBytes;
  }

  /** Whether the followers that are ready are a majority without the leader. */
  boolean areMajority(long nowNanos) {
    return replicas.voters().isMajority(voter -> isReady(nowNanos, voter));
  }

  boolean isAnyDiskFull() {
    boolean isFull = disk.level() != RoomLevel.ENOUGH;
    for (Replica follower : replicas.followers()) {
      isFull |= follower.health.diskLevel() != RoomLevel.ENOUGH && writer.reaches(follower);
    }
    return isFull;
  }

  /**
   * The ready voter with the most room and then the longest log, or null. Among equal ones each
   * group prefers another, so that leaders stay spread.
   *
   * @param diskBelow the {@link RoomLevel} of its disk must be below this
   */
  @Nullable
  Replica best(long nowNanos, int diskBelow) {
    Replica[] followers = replicas.followers();
    Replica best = null;
    for (int i = 0; i < followers.length; i++) {
      Replica each = followers[(int) ((group + i) % followers.length)];
      // A hanging disk gives no old entries, so a follower may never come closer.
      if (each.isVoter()
          && each.health.diskLevel() < diskBelow
          && isReady(nowNanos, each)
          && (isClose(each) || disk.hangs())
          && (best == null || isBetter(each, best))) {
        best = each;
      }
    }
    return best;
  }

  /** After a failure the other followers get their turn: this one may not reach a majority. */
  private static boolean isBetter(Replica one, Replica other) {
    if (one.health.takeoverFailedNanos() != other.health.takeoverFailedNanos()) {
      return one.health.takeoverFailedNanos() < other.health.takeoverFailedNanos();
    }
    int shortage =
        one.health.diskLevel()
            + one.health.memoryLevel()
            - other.health.diskLevel()
            - other.health.memoryLevel();
    return shortage == 0 ? one.progress.matchIndex() > other.progress.matchIndex() : shortage < 0;
  }
}
