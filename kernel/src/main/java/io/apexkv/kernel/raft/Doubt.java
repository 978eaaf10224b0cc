package io.apexkv.kernel.raft;

import io.apexkv.kernel.Trace;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Ballot;

/**
 * Whether a replica may have lost entries that it had acknowledged. That is so after a crash with
 * unsafe durability, and after damage of the log.
 *
 * <p>A replica in doubt follows and acknowledges like any other. But its vote does not count toward
 * a majority ({@link VoteCount#isWon}), because it could elect a leader that lacks a committed
 * entry. In doubt <em>from damage</em> it <em>abstains</em>: it neither votes nor campaigns. Else
 * all voters together could elect a leader that lacks an entry which was durable on a majority. It
 * still confirms reads, because that rests on its term alone.
 *
 * <p>The doubt ends when the replica holds everything that was committed with its help:
 *
 * <ul>
 *   <li>an entry of the leader's own term, and so all that earlier leaders committed;
 *   <li>all entries up to a commit index that this leader has sent since the boot. Later commits do
 *       not count what was acknowledged before ({@link Replica#connected}).
 * </ul>
 *
 * <p>Sources: Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage (FAST 2018),
 * and the model {@code docs/models/Doubt.tla}.
 */
final class Doubt {

  private final long group;
  private final HardState hardState;
  private final RaftLog log;
  private final RaftListener listener;

  private boolean isInDoubt;
  private boolean isFromDamage;
  private boolean abstains;

  /** The term of the last leader that was heard; 0 if none was. */
  private long term;

  /** The first commit index that this leader has sent. */
  private long commitIndex;

  Doubt(long group, HardState hardState, RaftLog log, RaftListener listener) {
    this.group = group;
    this.hardState = hardState;
    this.log = log;
    this.listener = listener;
  }

  boolean isInDoubt() {
    return isInDoubt;
  }

  /** Whether it neither votes nor campaigns. */
  boolean abstains() {
    return abstains;
  }

  /** What this replica answers to a candidate, or to itself. */
  Ballot ballot(boolean wouldGrant) {
    return Ballot.of(wouldGrant && !abstains, isInDoubt);
  }

  /** Recovery has found that the log may lack its end. */
  void begin() {
    if (!isInDoubt) {
      isInDoubt = true;
      listener.trace(Trace.IN_DOUBT, group, hardState.term(), log.lastIndex());
    }
  }

  /** The same, although that end was durable. */
  void beginFromDamage() {
    begin();
    isFromDamage = true;
    abstains = true;
  }

  /** An operator has decided to go on with this log. */
  void acceptLoss() {
    abstains = false;
  }

  /**
   * The leader of the current term has committed so far. A heartbeat does not tell this, because
   * its commit index is cut to what the follower has.
   */
  void heard(long leaderCommit) {
    if (term != hardState.term()) {
      term = hardState.term();
      commitIndex = leaderCommit;
    }
  }

  /** Ends the doubt if the log holds enough by now. */
  void reconsider() {
    if (isInDoubt && term != 0 && hasEnough()) {
      isInDoubt = false;
      abstains = false;
      listener.trace(Trace.DOUBT_ENDED, group, term, log.heldIndex());
    }
  }

  /** After damage only the disk counts: a crash would leave a doubt that does not abstain. */
  private boolean hasEnough() {
    return isFromDamage
        ? isWhole(log.durableIndex()) && !log.owesStart()
        : isWhole(log.heldIndex());
  }

  private boolean isWhole(long heldIndex) {
    return heldIndex >= commitIndex && log.termAt(heldIndex) == term;
  }
}
