package io.apexkv.kernel.wire;

/**
 * The cluster level that each feature needs. Code asks for a feature by name; only this table and
 * the codecs compare level numbers. The gates of a released level are frozen. The table in {@code
 * docs/guides/upgrading.md} is generated from this one.
 */
public enum FeatureGate {
  QUORUM_SCANS(1, Source.MAP, "Scans, backups and exports of quorum keyspaces."),
  DISK_FORMAT_5(2, Source.SUPERBLOCK, "Disk format 5, with a second superblock file."),
  IDENTITY(
      2, Source.MAP, "A cluster identity, by which servers and clients detect another cluster."),
  ADDRESS_CHANGES(2, Source.MAP, "Servers announce their new addresses."),
  USERS(2, Source.MAP, "Users, roles and session quotas."),
  HISTORY_KEYSPACES(2, Source.MAP, "History keyspaces, and so the etcd endpoint."),
  LONG_TRANSACTIONS(
      2, Source.MAP, "Long transactions and hidden keys, for Redis' MULTI and WATCH."),
  VERSION_BUMPS(2, Source.MAP, "Versions jump after a refound or restore."),
  CONSISTENCY_CHECKS(2, Source.MAP, "Replicas compare digests of their state."),
  NUMBERED_QUORUM_FRAMES(2, Source.MAP, "Quorum keyspaces number their requests to replicas."),
  QUORUM_CLOCK_RECOVERY(2, Source.MAP, "Quorum keyspaces recover when clocks are set back."),
  DROPPED_NAMES(2, Source.MAP, "Quorum keyspaces guard the names of dropped keyspaces."),
  REAL_TIME(
      2,
      Source.SUPERBLOCK,
      "Expiry that counts downtime, TTL resets after an outage, and lease reads."),
  SELF_REPAIR(
      2,
      Source.SUPERBLOCK,
      "A node with corrupt data repairs itself from its peers instead of halting."),
  PER_GROUP_RECOVERY(
      2,
      Source.SUPERBLOCK,
      "After a loss of log entries, a node saves which groups have recovered."),
  SSTABLES(2, Source.DURABLE_SUPERBLOCK, "Keys are flushed to disk, so data can exceed memory."),
  BALLAST(
      2, Source.DURABLE_SUPERBLOCK, "Ballast files reserve space for recovery from a full disk."),
  LOG_PARKING(
      2, Source.DURABLE_SUPERBLOCK, "Entries that block log truncation move to their own files."),
  PLAIN_BATCHES(
      2,
      Source.DURABLE_SUPERBLOCK,
      "Recovery can skip a corrupt log batch that holds only ordinary entries."),
  DISK_FORMAT_6(3, Source.SUPERBLOCK, "Disk format 6."),
  CROSS_PARTITION_TRANSACTIONS(3, Source.MAP, "Transactions across partitions can be enabled."),
  CONSISTENT_BACKUPS(3, Source.MAP, "A backup saves all partitions at one point in time."),
  HOST_AWARE_PLACEMENT(3, Source.MAP, "Servers without a zone are spread by their host."),
  MIN_VOTERS(3, Source.MAP, "A group can have an even number of voters, as in etcd."),
  LENGTH_READS(3, Source.MAP, "A request can read a value's length without the value."),
  RANGE_TALLIES(
      3,
      Source.MAP,
      "History transactions can be longer, and range comparisons do not block the log."),
  SALVAGE(3, Source.MAP, "Salvage of keys that have no intact replica."),
  REFOUND_DROPS_IMPORTS(3, Source.MAP, "A refound drops an unfinished import."),
  TOMBSTONE_ADMISSION(
      3, Source.MAP, "A full disk takes only a few quorum tombstones of absent keys."),
  BOUNDED_EXPIRY(
      3, Source.SUPERBLOCK, "Expiry and TTL resets run in batches, between other requests."),
  RANGE_REPAIR(3, Source.SUPERBLOCK, "A corrupt SSTable block is repaired by key range."),
  SNAPSHOT_PARITY(3, Source.SUPERBLOCK, "Snapshots have parity blocks."),
  TABLE_EXTENSIONS(
      3,
      Source.DURABLE_SUPERBLOCK,
      "SSTables have indirect indexes for long keys, and save what range repair needs."),
  LOG_FILE_GAPS(3, Source.DURABLE_SUPERBLOCK, "Any spare log file can be deleted to free space."),

  DISK_FORMAT_7(4, Source.SUPERBLOCK, "Disk format 7."),
  CROSS_PARTITION_READS(4, Source.MAP, "Reads across partitions take no locks and no log entries."),
  FUSED_COMMIT(4, Source.MAP, "Two-phase commit takes fewer log entries at its coordinator."),
  ETCD_USERS(4, Source.MAP, "etcd's users have bcrypt hashes, any name, and any permission."),
  RELAYS(4, Source.MAP, "Servers without a working link communicate through a third server."),
  URGENT_TRANSFERS(4, Source.MAP, "etcd's move-leader works right after an election."),
  CLOSED_PEER_PORT(4, Source.MAP, "etcd's authentication also closes the peer port of as-etcd."),
  LEASE_GUARDS(4, Source.MAP, "etcd's permissions on a lease's keys are checked atomically."),
  HISTORY_HOLDS(4, Source.MAP, "A compaction does not end a slow etcd read or snapshot."),
  LEARNERS(4, Source.MAP, "A learner of as-etcd never votes before it is promoted."),
  USER_FENCING(
      4, Source.SUPERBLOCK, "A node that has missed a change of the users serves no client.");

  /** Whose level opens a gate on a node. The superblock follows the map, so tools ask the map. */
  public enum Source {
    /** The cluster map that the node has applied: all servers understand the feature. */
    MAP,
    /** The node's superblock, which has the level at boot, before the map is read. */
    SUPERBLOCK,
    /** The superblock once it is synced: older programs refuse the directory from then on. */
    DURABLE_SUPERBLOCK
  }

  private final int level;
  private final Source source;
  private final String description;

  FeatureGate(int level, Source source, String description) {
    this.level = level;
    this.source = source;
    this.description = description;
  }

  /** Whether a cluster, directory or program at this level has the feature. */
  public boolean isOpenAt(int reached) {
    return reached >= level;
  }

  /** The lowest level that has the feature. */
  public int level() {
    return level;
  }

  public Source source() {
    return source;
  }

  /** What the feature gives, as a sentence for the manual. */
  public String description() {
    return description;
  }
}
