package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.store.superblock.SuperblockStore;

/**
 * Persists Raft's term and vote in the superblock while the write-ahead log is full.
 *
 * <p>A replica answers no leader before its term is durable, and only a leader can tell it what to
 * apply or fetch. So without this fallback a full log could stay full. Recovery takes the higher of
 * the two terms, and the log gets all hard states before any new entry.
 */
final class HardStateFallback {

  private final SuperblockStore superblocks;
  private final GroupLog[] groups;

  private boolean isStaged;

  /** The version of the superblock write in flight; 0 if there is none. */
  private long version;

  HardStateFallback(SuperblockStore superblocks, GroupLog[] groups) {
    this.superblocks = superblocks;
    this.groups = groups;
  }

  /** A group has a staged term or vote that no batch has. */
  void staged() {
    isStaged = true;
  }

  /** Writes what is staged; false if nothing is. */
  boolean submit() {
    if (!isStaged) {
      return false;
    }
    isStaged = false;
    version = superblocks.write(GroupLog.withHardStates(superblocks.current(), groups));
    return true;
  }

  boolean isInFlight() {
    return version != 0;
  }

  /** A superblock became durable. Returns whether that was the one in flight. */
  boolean complete() {
    if (version == 0 || superblocks.durableVersion() < version) {
      return false;
    }
    version = 0;
    for (GroupLog log : groups) {
      log.term = log.stagedTerm;
      log.votedFor = log.stagedVotedFor;
    }
    return true;
  }
}
