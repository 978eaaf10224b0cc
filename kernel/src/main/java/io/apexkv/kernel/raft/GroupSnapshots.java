package io.apexkv.kernel.raft;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.kernel.wire.SnapshotOffer;
import java.nio.ByteBuffer;

/**
 * How a replica gets behind entries that no leader has any more: it takes the state after the last
 * of them from another server.
 */
final class GroupSnapshots {

  private final long group;
  private final HardState hardState;
  private final RaftLog log;
  private final LogClock clock;
  private final Standing standing;
  private final AppendReceiver receiver;
  private final SnapshotTransfer transfer;
  private final RaftListener listener;
  private final Activity activity;
  private final StateLoss loss;

  GroupSnapshots(
      long group,
      RaftNode node,
      HardState hardState,
      RaftLog log,
      LogClock clock,
      Standing standing,
      AppendReceiver receiver,
      GroupHeartbeats heartbeats,
      Activity activity) {
    this.group = group;
    this.hardState = hardState;
    this.log = log;
    this.clock = clock;
    this.standing = standing;
    this.receiver = receiver;
    transfer = node.transfer();
    listener = node.listener();
    this.activity = activity;
    loss = new StateLoss(hardState, log, standing, receiver, heartbeats, activity);
  }

  StateLoss loss() {
    return loss;
  }

  /** The leader of {@code term} has the next entries no more, and offers its snapshot instead. */
  void onOffer(long nowNanos, Replica from, long term, ByteBuffer buffer, int body, int bodyBytes) {
    activity.happened();
    if (term < hardState.term()) {
      receiver.refuseStale(from);
      return;
    }
    standing.follow(nowNanos, from, term);
    standing.doubt().heard(SnapshotOffer.commit(buffer, body));
    long index = SnapshotOffer.index(buffer, body);
    if (needs(index, SnapshotOffer.term(buffer, body))) {
      transfer.offered(nowNanos, group, from.node(), buffer, body, bodyBytes);
    } else {
      log.commitTo(Math.max(log.commitIndex(), index));
      receiver.matchesTo(index);
    }
  }

  /** Whether a snapshot of an entry that is committed gets this replica further than its log. */
  boolean needs(long index, long term) {
    return lacks(index, term) || closesHole(index);
  }

  /** Whether the state after an entry that is committed would close a hole. */
  private boolean closesHole(long index) {
    return index > log.holes().intactTo();
  }

  /** Whether this replica needs the state after an entry that is committed. */
  boolean lacks(long index, long term) {
    return index > log.commitIndex()
        && switch (LogStart.of(log.firstIndex(), log.termAt(index), index, term)) {
          case STAYS -> false;
          case VOID -> true;
          case GAP -> term > log.termAt(log.firstIndex() - 1); // else the log may follow it
        };
  }

  /**
   * A snapshot of another server is durable here. From now on this replica has all up to its last
   * entry, and says so.
   *
   * @param logTimeMillis of that entry
   * @param configuration that holds there
   * @return whether its state has to take the place of the present one
   */
  boolean arrived(
      long nowNanos, long index, long term, long logTimeMillis, Configuration configuration) {
    if (term > hardState.term()) {
      // A crash came when the snapshot was durable, but the term of its offer was not yet.
      standing.enterTerm(nowNanos, term);
    }
    if (standing.isLeader() && index > log.appliedIndex()) {
      standing.becomeFollower(nowNanos, null); // it cannot answer the writes that it skips
    }
    boolean endsLoss = loss.isEndedBy(index, term) || (loss.isLost() && lacks(index, term));
    if (lacks(index, term)) {
      listener.trace(Trace.LOG_GIVEN_UP, group, index, log.lastIndex());
      log.beginBehind(index, term, logTimeMillis);
      log.configurations().covered(configuration);
      clock.follow(nowNanos, logTimeMillis);
    } else {
      if (closesHole(index)) {
        log.covers(logTimeMillis);
      }
      log.commitToSnapshot(index);
    }
    Check.that(log.commitIndex() >= index, "a snapshot holds committed entries only", index);
    receiver.matchesTo(index);
    activity.happened();
    boolean isState = loss.isLost() ? endsLoss : log.appliedIndex() < index;
    if (endsLoss) {
      loss.end(index, logTimeMillis, configuration);
      if (log.lastIndex() == index) {
        clock.follow(nowNanos, logTimeMillis);
      }
    }
    if (isState) {
      standing.reluctance().setLoading(true);
    }
    return isState;
  }
}
