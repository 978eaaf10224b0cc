package io.apexkv.sim.marks;

import io.apexkv.sim.plan.Plan;

/**
 * A condition under which a run skips or weakens a check. A run counts each one as a mark. A
 * campaign reports them separately from the rare paths, and requires none.
 */
public enum Exemption implements Mark {
  STOPPED_CLUSTER(383, "Unrepairable corruption has stopped the cluster. Only safety is checked."),
  LOST_WRITES(
      72,
      "Unsafe durability or a refounding has lost a committed entry. Histories are not checked,"
          + " except that of the plain keys until the loss."),
  SESSION_LIMIT(
      51,
      "Clients exceed the session limit, and eviction takes over a second. No service is owed."),
  SURPLUS_SESSIONS(51, "Clients beyond the session limit are stopped before the liveness phase."),
  FULL_MEMORY(
      304,
      "Memory was full. Only GET and DEL must succeed in the liveness phase, and `validation` sends"
          + " no probes."),
  FULL_MEMORY_OF_SEVERAL_GROUPS(
      602,
      "Memory was full with several groups. No value must fit afterwards, and quorum copies need"
          + " not converge."),
  FULL_DISKS(
      225,
      "Most disks are full. Values may fail, and repairs may wait until the keys are deleted."),
  UNCOUNTED_KEYS(0, "A node has refused the final key count or scan, so they are not compared."),
  SECOND_COMPACTION(
      305,
      "With unequal disks or a full store, a history keyspace is emptied and compacted twice."),
  BACKUP_OF_FULL_STORE(
      0,
      "A backup of a full store ends only after the history keyspaces are emptied, so it may have"
          + " none of their keys."),
  LONG_REPLAY(
      0, "Leaders still replay their logs and make progress, which delays the liveness deadline."),
  SLOW_PROGRESS(
      48, "A wait has passed its timeout, but continues while the cluster makes progress."),
  IDLE_STUCK_DISK(49, "A leader has not written to its stuck disk yet, and so may keep leading."),
  STALLED_LOG(211, "A full log does not shrink during a fault of its node or a replay."),
  BLOCKED_NODE(
      350, "After 20 s, a node still waits for a repair or a commit, so `leaks` skips it."),
  UNFLUSHABLE_MEMORY(254, "A node has exceeded its memory by half, in a plan with full disks."),
  CORRUPTED_DISK(
      231,
      "A corrupted node may lose entries that others have, and its corrupt snapshots and parked"
          + " files. Its count of disk space is not checked."),
  MISSING_TABLE(
      241,
      "A snapshot names a table that corruption has removed, or a table of a rejected snapshot."),
  SNAPSHOT_AHEAD_OF_LOG(
      351,
      "A snapshot is ahead of its log, which corruption or a membership change may have removed."),
  NO_ALTERATION(
      220, "No bit of memory is flipped, because the group lacks three healed and idle voters."),
  ALTERED_BACKUP(511, "A backup differs from a replica's items after a bit of memory was flipped."),
  TORN_TRANSACTIONS(
      531,
      "A refounding may tear cross-partition transactions, which suspends `serializable` and"
          + " `bank-total` for them."),
  UNKNOWN_REVISION(
      294,
      "The model lacks a revision from just before a refounding or a drop, so reads of it are not"
          + " compared."),
  LOST_QUORUM_WRITE(215, "A quorum write is missing, and as many disks as its quorum were lost."),
  WRONG_CLOCKS(
      202,
      "A majority of the wall clocks may have been wrong in an election, so keys may expire"
          + " early."),
  MISSED_DOWNTIME(200, "A voter may have missed a downtime, so keys may outlive it."),
  ROLLED_BACK_USERS(
      267,
      "The plan restores an old disk, so a node may use a table of users that it has confirmed to"
          + " be outdated."),
  UNHEALED_GOSSIP(
      96, "Some nodes are never healed, so `false-death` and `death-seen` are skipped."),
  TOO_FEW_SERVERS(
      95,
      "Too few servers remain to replace those that left, so the final placement is not checked."),
  NO_WATCH_HISTORY(
      134, "A node with little memory has refused a watch. It need not keep any history."),
  READ_ONLY_HOT_KEYS(527, "With little memory, the transactions of `hot-keys` only read."),
  DELAYED_HOT_KEY_CLIENT(
      527, "The last client's frame is still on the network, so others may lead by 25 more."),
  OVERLOADED_COORDINATOR(
      527,
      "A coordinator with a tiny heap has rejected a request during `hot-keys`, which then ends."),
  APPLYING_BACKLOG(
      600, "A node has applied 50 entries during 100 flushes that `busy-loop` counts as empty."),
  OVERTAKEN_GET(
      645,
      "A scan or read-only transaction with flag 2 is answered before a GET of the same state."),
  SHORT_PAGES(123, "A read budget is tiny, so a page of a scan may be empty.");

  private static final String PREFIX = "exempt: ";

  private final String label = PREFIX + Mark.labelOf(this);
  private final int mutant;
  private final String story;

  Exemption(int mutant, String story) {
    this.mutant = mutant;
    this.story = story;
  }

  /** Whether a mark's label is that of an exemption. */
  public static boolean isLabel(String label) {
    return label.startsWith(PREFIX);
  }

  /**
   * The number of the planted bug that is nearest to this exemption, and must not be excused; 0 if
   * there is none.
   */
  public int mutant() {
    return mutant;
  }

  /** Whether it turns off all checks of liveness, of service, or of histories. */
  public boolean skipsCheckClass() {
    return this == STOPPED_CLUSTER || this == LOST_WRITES || this == SESSION_LIMIT;
  }

  @Override
  public String label() {
    return label;
  }

  @Override
  public String story() {
    return story;
  }

  @Override
  public boolean isEnabledBy(Plan plan) {
    return true;
  }

  @Override
  public int withinSeeds() {
    return Integer.MAX_VALUE;
  }
}
