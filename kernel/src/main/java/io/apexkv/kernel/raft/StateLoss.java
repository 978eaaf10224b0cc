package io.apexkv.kernel.raft;

import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Configuration;

/**
 * Raft's handling of a replica whose state machine is lost and cannot be rebuilt from its own disk.
 * Its log is intact, so it still votes and acknowledges. But it neither applies entries nor leads
 * until it has a {@linkplain #isEndedBy recent enough} snapshot from another server.
 *
 * <p>That server need not lead. This matters if this replica has the longest log, and so blocks
 * every election.
 */
public final class StateLoss {

  private final HardState hardState;
  private final RaftLog log;
  private final Standing standing;
  private final AppendReceiver receiver;
  private final GroupHeartbeats heartbeats;
  private final Activity activity;

  /** Entries up to this one cannot be read from the log. */
  private long damagedIndex;

  private boolean isStuck;
  private boolean needsCorruptBlock;
  private boolean awaitsSalvage;

  /** The last SALVAGE entry whose result this replica computes, or has not seen on a quorum. */
  private long salvageIndex = -1;

  StateLoss(
      HardState hardState,
      RaftLog log,
      Standing standing,
      AppendReceiver receiver,
      GroupHeartbeats heartbeats,
      Activity activity) {
    this.hardState = hardState;
    this.log = log;
    this.standing = standing;
    this.receiver = receiver;
    this.heartbeats = heartbeats;
    this.activity = activity;
  }

  public boolean isLost() {
    return standing.reluctance().isStateLost();
  }

  /**
   * Marks the state as lost. A leader steps down.
   *
   * @param index the last unreadable log entry; 0 if all are readable
   */
  public void begin(long nowNanos, long index) {
    damagedIndex = Math.max(damagedIndex, index);
    standing.reluctance().setStateLost(true);
    standing.reluctance().setLoading(true);
    stepDown(nowNanos);
    reportToLeader();
  }

  public void stepDown(long nowNanos) {
    if (standing.role() != Role.FOLLOWER) {
      standing.becomeFollower(nowNanos, null);
    }
  }

  /** See {@link #isProvisional}. */
  public void setSalvageIndex(long index) {
    salvageIndex = Math.max(salvageIndex, index);
    updateBlocked();
  }

  /**
   * Whether clients must not see the state, because the result of another salvage may replace it.
   */
  public boolean isProvisional() {
    return log.appliedIndex() <= salvageIndex;
  }

  /** Whether a salvage has begun, so that the state may differ from that of peers at its index. */
  public boolean hasDiverged() {
    return log.appliedIndex() < salvageIndex;
  }

  /**
   * Sets whether the next entry needs a corrupt block that no peer can supply. The replica keeps
   * its state, but leaves leading to others, and takes any later snapshot.
   */
  public void setBlocked(boolean isBlocked) {
    needsCorruptBlock = isBlocked;
    updateBlocked();
  }

  /** Like {@link #setBlocked}, if the next entry is a SALVAGE that another replica applies. */
  public void setAwaitsSalvage(boolean awaits) {
    awaitsSalvage = awaits;
    updateBlocked();
  }

  private void updateBlocked() {
    boolean isBlocked = (needsCorruptBlock && !isProvisional()) || awaitsSalvage;
    if (isBlocked != standing.reluctance().isBlocked()) {
      standing.reluctance().setBlocked(isBlocked);
      reportToLeader();
    }
  }

  /** Whether a snapshot with this index gets a blocked replica past its next entry. */
  public boolean isUnblockedBy(long index) {
    return (standing.reluctance().isBlocked() || isProvisional())
        && !standing.reluctance().isLoading()
        && index > log.appliedIndex();
  }

  private void reportToLeader() {
    heartbeats.oweLeaderAnAnswer(); // it must not transfer leadership here
    activity.happened();
  }

  /** Whether no other server has offered a state for long. */
  boolean isStuck() {
    return isStuck && isLost();
  }

  public void setStuck(boolean stuck) {
    isStuck = stuck;
  }

  /** The entry that a snapshot has to cover. */
  public long wantedIndex() {
    long unreadable = Math.max(Math.min(damagedIndex, log.lastIndex()), log.firstIndex() - 1);
    return Math.max(unreadable, log.appliedIndex());
  }

  /** Whether the wanted entry is committed, and survives a crash of all servers. */
  public boolean isWantedCommitted() {
    return wantedIndex() <= Math.min(log.commitIndex(), log.durableIndex());
  }

  /**
   * Whether a snapshot of this entry ends the loss. If it is of a later term than the wanted entry
   * but before it, the wanted entry was never committed.
   */
  public boolean isEndedBy(long index, long term) {
    return isLost() && (index >= wantedIndex() || term > log.termAt(wantedIndex()));
  }

  /** Whether the log is readable, and nothing after this index was applied. */
  public boolean canReplayAfter(long index) {
    return damagedIndex == 0 && log.appliedIndex() <= index && index <= log.lastIndex();
  }

  /** Ends the loss with a corrupt snapshot, which counts as the state at an index. */
  public void endBySalvage(long index, long entryIndex) {
    log.commitToSnapshot(index);
    standing.reluctance().setStateLost(false);
    setSalvageIndex(entryIndex);
  }

  /** Ends the loss: a recent enough snapshot is durable, and the log continues from it. */
  void end(long index, long logTimeMillis, Configuration configuration) {
    log.configurations().covered(configuration); // only the lost snapshot may have had it
    log.covers(logTimeMillis);
    long unreadable = Math.min(Math.min(damagedIndex, index), log.durableIndex());
    log.forgetTo(unreadable, log.termAt(unreadable));
    damagedIndex = 0;
    standing.reluctance().setStateLost(false);
  }

  /**
   * Adopts another server's term. This must precede trusting its commit index, because an earlier
   * leader may lack those entries.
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

  /**
   * Accepts a peer's report that an entry is committed, so that it can be applied without a leader.
   */
  public void hearCommitted(long index, long term) {
    if (!standing.isLeader() && index > log.commitIndex() && log.termAt(index) == term) {
      receiver.committed(index);
      activity.happened();
    }
  }
}
