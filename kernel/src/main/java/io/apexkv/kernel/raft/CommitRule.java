package io.apexkv.kernel.raft;

import io.apexkv.kernel.DurabilityMode;
import io.apexkv.kernel.raft.log.RaftLog;
import io.apexkv.kernel.wire.Configuration;

/** When a leader may call an entry committed (Raft, 5.3 and 5.4.2). */
final class CommitRule {

  private CommitRule() {}

  /**
   * The leader's next commit index.
   *
   * <p>Only an entry of the leader's own term is committed by counting replicas; the ones before it
   * are committed with it (Raft, 5.4.2 and figure 8: an entry of an older term on a majority can
   * still be overwritten).
   *
   * @param reached the largest index that enough replicas hold
   * @param termOfReached the term of the entry there
   */
  static long commitIndex(long commitIndex, long reached, long termOfReached, long currentTerm) {
    boolean advances = reached > commitIndex && termOfReached == currentTerm;
    return advances ? reached : commitIndex;
  }

  /**
   * The commit index that a leader tells a follower. Where memory counts, all voters together may
   * lose a committed entry, and elect a leader without it. A learner is not asked in that election,
   * so it must not apply what is only in memory.
   *
   * <p>Nothing is withheld before the follower's first acknowledgement, because its {@link Doubt}
   * rests on the first commit index that it hears.
   */
  static long toldTo(Replica follower, RaftLog log) {
    long index = log.tellCommit(/* mayWithhold= */ follower.progress.matchIndex() > 0);
    boolean mayKnow =
        log.durableIndex() >= index || votes(follower, log.configurations().at(index));
    return mayKnow ? index : log.durableIndex();
  }

  /** Whether a replica votes; a server that joined has no rows for the founders' configuration. */
  static boolean votes(Replica replica, Configuration configuration) {
    return configuration.index() == 0
        ? replica.id() == replica.node()
        : configuration.hasVote(replica.id());
  }

  /** The largest index that enough replicas hold. */
  static long reached(DurabilityMode durability, long heldByMajority, long heldByLeader) {
    return durability == DurabilityMode.STRICT
        ? Math.min(heldByMajority, heldByLeader)
        : heldByMajority;
  }
}
