package io.apexkv.sim.plan;

/** The on-disk structure that a corruption fault targets. */
public enum CorruptionSite {
  /** The last durable batch of the log. */
  LAST_BATCH,
  /** An earlier batch of the log, biased towards recent batches. */
  INNER_BATCH,
  /** The first batch of a segment, which has the heads of all groups. */
  SEGMENT_HEAD,
  /** The latest batch that has a certain entry. */
  ENTRY,
  /** The first of the latest batches with entries that a running replica lacks. */
  SCARCE_BATCH,
  /** What follows the last batch in its segment. */
  UNUSED,
  /** A file of the log that holds no segment. */
  SPARE,
  /** The newest copy in the first file of the superblock. */
  SUPERBLOCK,
  /** The older copy in the first file of the superblock. */
  OLDER_SUPERBLOCK,
  /** The newest copy in the second file of the superblock. */
  SECOND_SUPERBLOCK,
  /** The older copy in the second file of the superblock. */
  OLDER_SECOND_SUPERBLOCK,
  /** The first sector of the newest snapshot of a group. */
  SNAPSHOT_HEADER,
  /** The sessions and items of a group's newest snapshot. */
  SNAPSHOT_BODY,
  /** The header of the group's other snapshot file. */
  OLDER_SNAPSHOT,
  /** The first sector of a parked file. */
  PARKED_HEADER,
  /** The entries of a parked file. */
  PARKED_BODY,
  /** The payload of an SSTable that a group's newest snapshot references. */
  TABLE;

  /** Whether this site can be restricted to one group. */
  public boolean hasGroups() {
    return this == LAST_BATCH
        || this == INNER_BATCH
        || this == ENTRY
        || this == SCARCE_BATCH
        || compareTo(SNAPSHOT_HEADER) >= 0;
  }

  /** The name in plans: {@code last-batch}. */
  public String label() {
    return FaultKind.labelOf(name());
  }
}
