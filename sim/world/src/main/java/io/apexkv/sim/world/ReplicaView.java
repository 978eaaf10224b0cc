package io.apexkv.sim.world;

import io.apexkv.kernel.wire.Configuration;

/** What checks may see of one group on one node. Reading it changes nothing. */
public interface ReplicaView {

  /** The group; group 0 holds the map. */
  int group();

  /** The id of the node's replica; 0 if it has none, and only knows term and leader. */
  long replica();

  /** The newest configuration in the log. */
  Configuration configuration();

  /** Whether this replica believes that it leads. */
  boolean leads();

  /** Until when on its node's clock it answers reads without asking anybody. */
  default long leaseEndNanos() {
    return Long.MIN_VALUE;
  }

  /** The current term. */
  long term();

  /** Whom it voted for in the current term, 0 for nobody. */
  long votedFor();

  /** The highest index known to be committed. */
  long commitIndex();

  /** The highest index applied to the state. */
  long appliedIndex();

  /** The last index of the log. */
  long lastIndex();

  /** The term of the entry at an index from 1 to {@link #lastIndex}; -1 if it was forgotten. */
  long termAt(long index);

  /** The CRC32C of the entry at an index, header and payload; -1 if the entry is not in memory. */
  long entryChecksum(long index);

  /** Whether it may have lost entries that it had acknowledged. */
  boolean isInDoubt();

  /** Whether it loads a snapshot or waits for one, so that its state is incomplete. */
  default boolean isLoading() {
    return false;
  }

  /** Whether it waits for a peer's snapshot. Until then it may not know its configuration. */
  default boolean isStateLost() {
    return false;
  }

  /** Whether it has held or rejected a write that may be a renewal, and accepted none since. */
  default boolean blocksRenewals() {
    return false;
  }

  /** Whether the next entry is applied in part. Then the state is that of no index. */
  default boolean isInsideEntry() {
    return false;
  }

  /** Whether it is between two entries of a TTL reset. */
  default boolean isResettingTtls() {
    return false;
  }

  /** Whether its watch history has a change of this version, or reports a gap for it. */
  default boolean accountsForChange(long version) {
    return true;
  }

  /** Open sessions. */
  int sessions();

  /** A digest of the applied state, equal for equal states. */
  long stateDigest();
}
