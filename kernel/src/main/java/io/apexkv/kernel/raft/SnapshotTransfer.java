package io.apexkv.kernel.raft;

import java.nio.ByteBuffer;

/** Gets a group's state to replicas whose next entries are gone from the leader's log. */
public interface SnapshotTransfer {

  /**
   * A follower has the entries up to an index, and takes no more. Returns whether there is a later
   * snapshot to offer. A newer or smaller one may be saved for it.
   */
  default boolean hasBeyond(long group, long index) {
    return false;
  }

  /** The index that the snapshot for an empty learner should cover; 0 if the log is as cheap. */
  default long indexForLearner(long group) {
    return 0;
  }

  /** The bytes of a group's data in memory, which a new snapshot would contain. */
  default long itemBytes(long group) {
    return 0;
  }

  /** Bytes that {@link #putOffer} writes, with the commit index. */
  int offerBytes(long group);

  /** Writes the body of SNAPSHOT: what this node's newest snapshot of a group is; it has one. */
  void putOffer(long group, ByteBuffer buffer, int body);

  /**
   * A leader offers a snapshot that this replica needs. It will offer it again.
   *
   * @param peer the leader's node
   * @param body where the body of SNAPSHOT begins; valid during the call
   */
  void offered(long nowNanos, long group, int peer, ByteBuffer buffer, int body, int bodyBytes);
}
