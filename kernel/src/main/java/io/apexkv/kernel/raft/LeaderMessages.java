package io.apexkv.kernel.raft;

import java.nio.ByteBuffer;

/** What a follower does with the appends and heartbeats of leaders. */
final class LeaderMessages {

  private final HardState hardState;
  private final RaftLog log;
  private final LogClock clock;
  private final Standing standing;
  private final AppendReceiver receiver;
  private final Activity activity;
  private final Runnable stepped;

  /**
   * @param stepped tells the group that its state may have changed
   */
  LeaderMessages(
      HardState hardState,
      RaftLog log,
      LogClock clock,
      Standing standing,
      AppendReceiver receiver,
      Activity activity,
      Runnable stepped) {
    this.hardState = hardState;
    this.log = log;
    this.clock = clock;
    this.standing = standing;
    this.receiver = receiver;
    this.activity = activity;
    this.stepped = stepped;
  }

  /** Entries, or a probe, of the leader of {@code term}; whole and valid. */
  void onAppend(
      long nowNanos,
      Replica from,
      long term,
      long previousIndex,
      long previousTerm,
      long commit,
      long readRound,
      int count,
      ByteBuffer buffer,
      int offset) {
    activity.happened(); // so that a full disk counts each entry before it takes the next one
    if (term < hardState.term()) {
      receiver.refuseStale(from);
      return;
    }
    standing.follow(nowNanos, from, term);
    standing.doubt().heard(commit);
    if (readRound > receiver.readRound()) {
      from.heartbeatOwed = true; // reads need not wait for this follower's disk
    }
    if (receiver.append(previousIndex, previousTerm, commit, readRound, count, buffer, offset)) {
      clock.follow(nowNanos, log.lastLogTimeMillis());
    }
    stepped.run();
  }

  void onHeartbeat(long nowNanos, Replica from, long term, long commit, long readRound) {
    from.heartbeatOwed = true;
    if (term >= hardState.term()) {
      standing.follow(nowNanos, from, term);
      receiver.heartbeat(commit, readRound);
    }
    stepped.run();
  }

  /** A heartbeat that is for no replica here. It only tells this node where requests must go. */
  void onLeaderSeen(long nowNanos, Replica from, long term) {
    if (term >= hardState.term()) {
      standing.follow(nowNanos, from, term);
    } else {
      from.heartbeatOwed = true; // else this node would never follow a leader of the group again
    }
    stepped.run();
  }
}
