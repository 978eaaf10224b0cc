package io.apexkv.sim.plan;

/** A place on a node's disk at which damage aims. */
public enum Site {
  /** The last durable batch of the log. */
  LAST_BATCH,
  /** A batch before it, more often a late one. */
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
  /** The other copy in that file. */
  OLDER_SUPERBLOCK,
  /** The newest copy in the second file of the superblock. */
  SECOND_SUPERBLOCK,
  /** The other copy in that file. */
  OLDER_SECOND_SUPERBLOCK,
  /** The first sector of the newest snapshot of a group. */
  SNAPSHOT_HEADER,
  /** Its sessions and items. */
  SNAPSHOT_BODY,
  /** The header of the group's other snapshot file. */
  OLDER_SNAPSHOT,
  /** The first sector of a parked file. */
  PARKED_HEADER,
  /** Its entries. */
  PARKED_BODY,
  /** The payload of a table that the newest snapshot of a group names. */
  TABLE;

  /** Whether a group can be named with it. */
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
