package io.apexkv.embedded;

import java.util.function.LongSupplier;

/**
 * Distinguishes a replica that catches up from one that only keeps up with new writes. It follows
 * the replica toward a sample of the leader's commit index, and samples again on arrival.
 */
final class CatchUpProgress {

  /** A replica that keeps up reaches each sample within this many polls. */
  static final int REPLICATION_POLLS = 10;

  private long target;
  private long position;
  private int pollsToIgnore;

  /**
   * Whether the replica has made progress on a backlog since the last poll.
   *
   * @param committed the leader's commit index; 0 if it is unknown
   */
  boolean poll(long applied, long snapshotBytes, LongSupplier committed) {
    if (applied >= target) {
      pollsToIgnore = target == 0 ? 0 : REPLICATION_POLLS;
      target = Math.max(target, committed.getAsLong());
    } else if (pollsToIgnore > 0) {
      pollsToIgnore--;
    }
    boolean hasAdvanced = applied + snapshotBytes != position;
    position = applied + snapshotBytes;
    return hasAdvanced && applied < target && pollsToIgnore == 0;
  }
}
