package io.apexkv.kernel.raft;

/**
 * When a follower campaigns after the connection to its leader has closed. A process that dies
 * closes its connections, so the follower need not wait for a whole election timeout.
 *
 * <p>The remaining voters take turns within an eighth of that timeout, and each group begins with
 * another voter. They repeat this, because the others may notice the loss later. The hurry ends
 * with the term, when the leader is heard again, or after one election timeout. Pre-votes need a
 * majority that has lost the leader, so one broken connection deposes nobody.
 */
final class QuickFailover {

  private static final int ROUNDS = 8;

  private final long group;
  private final Replicas replicas;
  private final long roundNanos;

  private long term;
  private int leaderPlace;
  private long untilNanos = Long.MIN_VALUE;

  QuickFailover(long group, Replicas replicas, long electionTimeoutNanos) {
    this.group = group;
    this.replicas = replicas;
    roundNanos = electionTimeoutNanos / ROUNDS;
  }

  /** The leader of a term is gone. Returns when this replica campaigns first. */
  long begin(long nowNanos, long leaderTerm, Replica leader) {
    term = leaderTerm;
    leaderPlace = replicas.voters().placeOf(leader);
    untilNanos = nowNanos + ROUNDS * roundNanos;
    long turnNanos = roundNanos / turns();
    // Even the first one gives the others a moment to notice.
    return nowNanos + turnNanos / 4 + turn(replicas.self()) * turnNanos;
  }

  void end() {
    untilNanos = Long.MIN_VALUE;
  }

  boolean isOn(long nowNanos, long currentTerm) {
    return nowNanos < untilNanos && currentTerm == term;
  }

  /** The time between two campaigns of one voter. */
  long roundNanos() {
    return roundNanos;
  }

  /** Whether a voter's turn comes before this replica's. */
  boolean isEarlier(Replica voter) {
    return turn(voter) < turn(replicas.self());
  }

  private long turn(Replica voter) {
    int place = replicas.voters().placeOf(voter);
    return (group + (place > leaderPlace ? place - 1 : place)) % turns();
  }

  /** One for each voter but the leader. */
  private int turns() {
    int voters = replicas.voters().size();
    return Math.max(1, leaderPlace < voters ? voters - 1 : voters);
  }
}
