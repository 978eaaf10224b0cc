package io.apexkv.kernel.wire;

/**
 * The feature levels of a cluster, for rolling upgrades. No server writes or sends a level's
 * formats before the cluster has reached it: see {@code docs/guides/upgrading.md}.
 */
public final class ClusterLevel {

  /**
   * Disk format 5: identity, jumps of versions, real time, hidden keys and long transactions, moved
   * addresses, and numbered frames, dropped names and clocks that meet in quorum keyspaces.
   */
  public static final int TWO = 2;

  /** Disk format 6: the formats that bound the cost of requests and background work. */
  public static final int THREE = 3;

  private ClusterLevel() {}
}
