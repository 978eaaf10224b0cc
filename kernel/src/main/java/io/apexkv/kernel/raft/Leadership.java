package io.apexkv.kernel.raft;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.log.Proposal;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.EntryCodec;
import io.apexkv.kernel.wire.LastCampaign;

/** What a leader has of its own term: how it begins, and what it has committed. */
final class Leadership {

  private final DurabilityMode durability;
  private final long electionTimeoutNanos;
  private final Replicas replicas;
  private final HardState hardState;
  private final RaftLog log;
  private final LogTimeSync time;
  private final OutageTracker outage;
  private final Standing standing;
  private final Replication replication;

  /** The index of the first entry of this term. */
  private long firstIndexOfTerm;

  private long beganNanos;

  Leadership(
      Config config,
      Replicas replicas,
      HardState hardState,
      RaftLog log,
      LogTimeSync time,
      Standing standing,
      Replication replication) {
    durability = config.durability();
    electionTimeoutNanos = config.timing().electionTimeoutNanos();
    this.replicas = replicas;
    this.hardState = hardState;
    this.log = log;
    this.time = time;
    outage = time.outage();
    this.standing = standing;
    this.replication = replication;
  }

  /** This replica was elected: it appends the first entry of its term (Raft, section 8). */
  void begin(long nowNanos, long wallMillis) {
    replication.lead(nowNanos, hardState.term());
    long nowMillis = time.beginTerm(nowNanos, wallMillis, hardState.term());
    long gapMillis = nowMillis - log.lastLogTimeMillis();
    boolean isHandOver = standing.lastCampaign().cause() == LastCampaign.Cause.HAND_OVER;
    isHandOver &= !replication.wasCongested(nowNanos); // else renewals may have waited long
    int flags = time.isOn() ? outage.begin(nowNanos, gapMillis, isHandOver) : 0;
    Proposal noop = ttlResetEntry();
    if (!log.beginTerm(hardState.term(), nowMillis, wallMillis, flags, noop)) {
      standing.becomeFollower(nowNanos, null); // no memory even for that: let others lead
      return;
    }
    ttlResetEntryAppended(nowMillis);
    firstIndexOfTerm = log.lastIndex();
    beganNanos = nowNanos;
    standing.becomeLeader(log.lastIndex());
    standing.doubt().heard(log.commitIndex());
    if (replicas.isAlone()) {
      // Nobody is elected without its log. And a full log may have no room for the new entry
      // before a snapshot has covered the old ones.
      log.commitTo(Math.max(log.commitIndex(), log.heldIndex()));
    }
  }

  /** Appends an entry with the log time of now; false if memory has no room. */
  boolean append(long nowNanos, long wallMillis, Proposal proposal) {
    long nowMillis = time.lead(nowNanos, wallMillis, hardState.term());
    if (!giveFreshTime(nowNanos, nowMillis)) {
      return false;
    }
    boolean keepsLeaseTime = time.isOn() && proposal.kind() == EntryCodec.COMMAND;
    int flags = keepsLeaseTime ? EntryCodec.KEEPS_LEASE_TIME : 0;
    return log.append(hardState.term(), nowMillis, proposal, flags | proposal.flags());
  }

  /** Appends what must stand before any other entry of this moment; false if memory has no room. */
  boolean appendOwed(long nowNanos, long wallMillis) {
    return giveFreshTime(nowNanos, time.lead(nowNanos, wallMillis, hardState.term()));
  }

  private boolean giveFreshTime(long nowNanos, long nowMillis) {
    boolean endsOutage = outage.needsTtlReset(nowNanos);
    if (endsOutage || outage.needsStep(nowMillis)) {
      int flags = endsOutage ? EntryCodec.ENDS_OUTAGE : 0;
      if (!log.append(hardState.term(), nowMillis, ttlResetEntry(), flags)) {
        return false;
      }
      ttlResetEntryAppended(nowMillis);
    }
    if (endsOutage) {
      outage.ttlResetAppended(nowNanos);
    }
    return true;
  }

  private Proposal ttlResetEntry() {
    return time.isOn() ? Proposal.ttlResetStep() : new Proposal();
  }

  private void ttlResetEntryAppended(long nowMillis) {
    if (time.isOn()) {
      outage.stepAppended(log.lastIndex(), nowMillis);
    }
  }

  /** Clients could not renew their leases for so long. */
  void missed(long nowNanos, long missedNanos) {
    if (standing.isLeader() && time.isOn()) {
      outage.missed(nowNanos, missedNanos);
    }
  }

  /** When this replica was elected. */
  long beganNanos() {
    return beganNanos;
  }

  /** More is held, here or on a follower. */
  void advanceCommit(long nowNanos) {
    long before = log.commitIndex();
    long reached = CommitRule.reached(durability, replication.reachedByMajority(), log.heldIndex());
    log.commitTo(
        CommitRule.commitIndex(log.commitIndex(), reached, log.termAt(reached), hardState.term()));
    if (log.commitIndex() == before) {
      return;
    }
    Check.that(replication.isCommitHeldByMajority(), "a majority holds what is committed", before);
    Check.that(
        log.termAt(log.commitIndex()) == hardState.term(),
        "only an entry of this term is committed by counting");
    if (time.isOn()) {
      outage.committed(nowNanos, log.commitIndex() == log.lastIndex());
    }
  }

  /** An entry may have been appended. If memory counts, the only voter has nothing to wait for. */
  void appended(long nowNanos) {
    if (time.isOn() && log.commitIndex() < log.lastIndex()) {
      outage.appended(nowNanos);
    }
    if (replicas.isAlone()) {
      advanceCommit(nowNanos);
    }
  }

  /** When this leader next has something to do. */
  long nextDeadlineNanos(long nowNanos) {
    return Math.min(quorumLostAtNanos(nowNanos), replication.nextRetryNanos());
  }

  /** When this leader steps down, unless it hears a majority before (CheckQuorum; thesis, 6.2). */
  long quorumLostAtNanos(long nowNanos) {
    return replicas.isAlone()
        ? TimerQueue.NONE
        : replication.majorityHeardNanos(nowNanos) + electionTimeoutNanos;
  }

  /** Whether this leader waits for nothing but the answers to its heartbeats. */
  boolean isSettled() {
    return !replicas.isAlone() && replication.isComplete();
  }

  /** Whether an entry of this term is committed. */
  boolean hasCommitted() {
    return log.commitIndex() >= firstIndexOfTerm;
  }

  /**
   * The least index that a read needs that comes now. It is served from a state that has the term's
   * first entry: only with that one committed does a leader know what else is (thesis, 6.4, step
   * 1).
   */
  long readIndex() {
    return Math.max(log.commitIndex(), firstIndexOfTerm);
  }

  /**
   * Whether this replica leads and answers soon: it has applied what earlier terms left, which may
   * be a long log after a restart.
   */
  boolean isUpToDate() {
    return standing.isLeader() && log.appliedIndex() >= firstIndexOfTerm;
  }

  /** Bytes of what earlier terms have left to apply; {@link Long#MAX_VALUE} if nobody knows. */
  long inheritedBytes() {
    return log.unappliedBytes(firstIndexOfTerm - 1);
  }
}
