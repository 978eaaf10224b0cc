package io.apexkv.kernel;

/** What can be damaged on a node. Descriptions carry the ordinal, so new parts go to the end. */
public enum DamagedPart {
  /** A copy of the superblock. It belongs to the whole node. */
  SUPERBLOCK("superblock"),
  /** The log. With group 0 it is that of the whole node, else that group's entries in it. */
  LOG("log"),
  /** The snapshot of a group. */
  SNAPSHOT("snapshot"),
  /** Entries of a group that were moved out of the log. */
  PARKED("parked entries"),
  /** This node's copies of the quorum keyspaces. */
  LOCAL_GROUP("quorum copies"),
  /** The keys of a replica, which differ from those of a majority. */
  STATE("state"),
  /** A file with keys of a group that have left memory. */
  TABLE("table");

  private final String label;

  DamagedPart(String label) {
    this.label = label;
  }

  /** Its name for people. */
  public String label() {
    return label;
  }
}
