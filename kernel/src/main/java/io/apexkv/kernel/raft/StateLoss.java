package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.Configuration;

/**
 * A replica whose state is lost, and cannot be made again from its own disk. Its log is intact, so
 * it votes and acknowledges as always. But it applies nothing and never leads, until the snapshot
 * of another server has come that {@linkplain #isEndedBy reaches far enough}.
 *
 * <p>That server need not lead. This matters if this replica has the longest log, and so lets
 * nobody else win.
 */
public final class StateLoss {

  private final HardState hardState;
  private final RaftLog log;
  private final Standing standing;
  private final AppendReceiver receiver;
  private final Activity activity;

  /** Entries up to this one cannot be read from the log. */
  private long damagedIndex;

  private boolean isStuck;

  StateLoss(
      HardState hardState,
      RaftLog log,
      Standing standing,
      AppendReceiver receiver,
      Activity activity) {
    this.hardState = hardState;
    this.log = log;
    this.standing = standing;
    this.receiver = receiver;
    this.activity = activity;
  }

  public boolean isOn() {
    return standing.reluctance().isStateLost();
  }

  /**
   * The state is lost. A leader steps down.
   *
   * @param index the last entry that the log cannot give; 0 if it can give all
   */
  public void begin(long nowNanos, long index) {
    damagedIndex = Math.max(damagedIndex, index);
    standing.reluctance().setStateLost(true);
    standing.reluctance().setLoading(true);
    if (standing.role() != Role.FOLLOWER) {
      standing.becomeFollower(nowNanos, null);
    }
    Replica leader = standing.leader();
    if (leader != null) {
      leader.heartbeatOwed = true; // it must not hand over to this replica
    }
    activity.happened();
  }

  /** Whether no other server has offered a state for long. */
  boolean isStuck() {
    return isStuck && isOn();
  }

  public void setStuck(boolean stuck) {
    isStuck = stuck;
  }

  /** The entry that a snapshot has to cover. */
  public long wantedIndex() {
    long unreadable = Math.max(Math.min(damagedIndex, log.lastIndex()), log.firstIndex() - 1);
    return Math.max(unreadable, log.appliedIndex());
  }

  /** Whether that entry is committed, and survives a crash of all servers. */
  public boolean isWantedCommitted() {
    return wantedIndex() <= Math.min(log.commitIndex(), log.durableIndex());
  }

  /**
   * Whether a snapshot of this entry ends the loss. If it is of a later term than the wanted entry
   * but before it, the wanted entry was never committed.
   */
  public boolean isEndedBy(long index, long term) {
    return isOn() && (index >= wantedIndex() || term > log.termAt(wantedIndex()));
  }

  /** Such a snapshot is durable, and the log goes on from it. */
  void end(long index, long logTimeMillis, Configuration configuration) {
    log.configurations().covered(configuration); // only the lost snapshot may have had it
    log.covers(logTimeMillis);
    long unreadable = Math.min(Math.min(damagedIndex, index), log.durableIndex());
    log.forgetTo(unreadable, log.termAt(unreadable));
    damagedIndex = 0;
    standing.reluctance().setStateLost(false);
  }

  /**
   * Another server is in a term. Whoever takes its word for what is committed must know that term:
   * an earlier leader may lack those entries.
   *
   * @return false if the term is implausible
   */
  public boolean hearTerm(long nowNanos, long term) {
    if (term - hardState.term() > RaftMessages.MOST_TERMS_AHEAD) {
      return false;
    }
    if (term > hardState.term()) {
      standing.enterTerm(nowNanos, term);
      activity.happened();
    }
    return true;
  }

  /** That server says that an entry is committed. So this replica can apply it without a leader. */
  public void hearCommitted(long index, long term) {
    if (!standing.isLeader() && index > log.commitIndex() && log.termAt(index) == term) {
      receiver.committed(index);
      activity.happened();
    }
  }
}
