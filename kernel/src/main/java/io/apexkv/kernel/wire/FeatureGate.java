package io.apexkv.kernel.wire;

/**
 * The features that need a level above {@link ClusterLevel#OLDEST}. Code asks for a feature by
 * name; only this table and the codecs compare level numbers. A gate goes one release after it
 * came, because a rolling upgrade starts from the previous release.
 */
public enum FeatureGate {
  LEASES_ACROSS(ClusterLevel.FIVE, "a lease or lock in a cross-partition transaction"),
  ATOMIC_SCANS(ClusterLevel.FIVE, "an atomic scan"),
  DATES(ClusterLevel.FIVE, "a date in a transaction"),
  RELAYED_WATCHES(ClusterLevel.FIVE, "a watch without a replica"),
  DIRECTED_REQUESTS(ClusterLevel.FIVE, "a request for another server"),
  SMALL_GROUPS(ClusterLevel.FIVE, "a backup of a small partition from memory"),
  SLICES(ClusterLevel.FIVE, "a write of over 64 clauses across partitions"),
  REUSED_ITEMS(ClusterLevel.FIVE, "a long transaction that extends values in place"),
  SPAN_READS(ClusterLevel.FIVE, "a read of a key range at one moment"),
  RANGE_SIZES(ClusterLevel.FIVE, "a range read of the sizes of values"),
  SCAN_BY_ID(ClusterLevel.FIVE, "a scan of a quorum keyspace by its id"),
  PIPELINES(ClusterLevel.FIVE, "a receipt or reservation from another node"),
  HISTORY_AT_REPLICA(ClusterLevel.FIVE, "a linearizable read of a history keyspace at a follower");

  private final int level;
  private final String refusal;

  /**
   * @param feature completes "... needs level 5"
   */
  FeatureGate(int level, String feature) {
    this.level = level;
    refusal = ErrorCause.LEVEL_TOO_LOW.message(feature + " needs level " + level);
  }

  /** Whether a cluster, directory or program at this level has the feature. */
  public boolean isOpenAt(int reached) {
    return reached >= level;
  }

  /** The error for a request that needs the feature in a cluster below its level. */
  public String refusal() {
    return refusal;
  }
}
