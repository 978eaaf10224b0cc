package io.apexkv.kernel.store.wal;

/**
 * Terms and votes that go into the superblock alone, because the log has no room for them.
 *
 * <p>A replica answers no leader before its term is durable, and only a leader can tell it what to
 * apply or to fetch. So without these a full log could stay full. A boot takes the higher term of
 * the two places, and the log gets all hard states before it gets anything else again.
 */
final class BareVotes {

  private final SuperblockStore superblocks;
  private final GroupLog[] groups;

  private boolean isStaged;

  /** Of the superblock under way; 0 if there is none. */
  private long version;

  BareVotes(SuperblockStore superblocks, GroupLog[] groups) {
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

  boolean isUnderWay() {
    return version != 0;
  }

  /** A superblock became durable. Returns whether that was the one under way. */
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
