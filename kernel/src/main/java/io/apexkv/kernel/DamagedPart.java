package io.apexkv.kernel;

/**
 * The kinds of data that can be corrupt on a node. Ordinals are on the wire, so append new kinds.
 */
public enum DamagedPart {
  /** A copy of the superblock. It belongs to the whole node. */
  SUPERBLOCK("superblock"),
  /** The WAL: all of it if the group is 0, else that group's entries. */
  LOG("log"),
  /** The snapshot of a group. */
  SNAPSHOT("snapshot"),
  /** Entries of a group that were moved out of the log. */
  PARKED("parked entries"),
  /** This node's copies of the quorum keyspaces. */
  LOCAL_GROUP("quorum copies"),
  /** The keys of a replica, which differ from those of a majority. */
  STATE("state"),
  /** An SSTable. */
  TABLE("table");

  private final String label;

  DamagedPart(String label) {
    this.label = label;
  }

  /** The human-readable name. */
  public String label() {
    return label;
  }
}
