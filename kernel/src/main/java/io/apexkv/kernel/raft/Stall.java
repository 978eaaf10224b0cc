package io.apexkv.kernel.raft;

/**
 * A leader's view of a follower that has no memory for its next entry.
 *
 * <p>The follower's data may have been too large only at that entry, or its groups may wait for
 * each other's deletions. The log cannot lead it past that point, but a snapshot can. If the node
 * is simply too small, snapshots help nothing, so the leader saves them more and more rarely.
 */
final class Stall {

  /** Most stalls end sooner than so many election timeouts. */
  private static final int FIRST_WAIT = 8;

  private static final int LONGEST_WAIT = 2048;

  /** The present wait in election timeouts; 0 if the follower is not stalled. */
  private int waitTimeouts;

  private long renewAtNanos;
  private long offerAtNanos;
  private long wantedIndex;

  /** The follower is not stalled, or a term begins. */
  void end() {
    waitTimeouts = 0;
    wantedIndex = 0;
  }

  /**
   * The follower says that it is stalled.
   *
   * @param appliedIndex of the leader
   * @return the entry that a snapshot must cover to be offered now; 0 if no offer is due
   */
  long heard(long nowNanos, long timeoutNanos, long appliedIndex) {
    if (waitTimeouts == 0 || nowNanos >= renewAtNanos) {
      wantedIndex = waitTimeouts == 0 ? 0 : appliedIndex;
      waitTimeouts = Math.clamp(2L * waitTimeouts, FIRST_WAIT, LONGEST_WAIT);
      renewAtNanos = nowNanos + waitTimeouts * timeoutNanos;
      offerAtNanos = nowNanos;
    }
    if (nowNanos < offerAtNanos) {
      return 0;
    }
    offerAtNanos = nowNanos + timeoutNanos / 2;
    return wantedIndex;
  }
}
