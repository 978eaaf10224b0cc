package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.Configuration;

/** What may be seen of a group from outside: by a status page, and by a simulator's checks. */
public interface GroupView {

  /** The group's number: from 1, or 0 for that of the cluster's map. */
  long group();

  /** This replica's id; 0 if this node has no replica of the group. */
  long replica();

  /** The newest configuration in the log, committed or not. */
  Configuration configuration();

  /** The one that holds at an index, which must not be before the newest snapshot. */
  Configuration configurationAt(long index);

  /** Whether this replica votes from now on, by the newest configuration. */
  boolean isVoter();

  Role role();

  long term();

  /** The replica that got this replica's vote in the current term, 0 if none. */
  long votedFor();

  /** The term on disk. */
  long durableTerm();

  /** The vote on disk. */
  long durableVote();

  /** The replica that leads in this term as far as is known, 0 if unknown. */
  long leaderReplica();

  /** The first index of the log. */
  long firstIndex();

  /** The last index of the log, one below the first if it is empty. */
  long lastIndex();

  /** The last index that is known to be committed. */
  long commitIndex();

  /** The last index that the service has applied. */
  long appliedIndex();

  /** Whether the state is being loaded from a snapshot, so that nothing is applied or read. */
  boolean isLoading();

  /** Whether it waits for a peer's snapshot, as {@link StateLoss} says. It counts as loading. */
  boolean isStateLost();

  /** Whether it may have lost entries that it had acknowledged, and has not got them back yet. */
  boolean isInDoubt();

  /** The first entry that damage has taken, and that no peer has given back yet; 0 if none. */
  long firstHole();

  /** The last index that is durable here; may be below the commit index. */
  long durableIndex();

  /** False from when a snapshot has replaced the log until the log on disk says so. */
  default boolean isStartDurable() {
    return true;
  }

  /**
   * Until when on the node's clock it answers reads without asking; mostly {@link Long#MIN_VALUE}.
   */
  default long leaseEndNanos() {
    return Long.MIN_VALUE;
  }

  /** The term at an index from {@code firstIndex - 1} to {@code lastIndex}, else -1. */
  long termAt(long index);

  /** The CRC32C of the whole entry at an index, from 0 up; -1 if it is not in memory. */
  long entryChecksum(long index);
}
