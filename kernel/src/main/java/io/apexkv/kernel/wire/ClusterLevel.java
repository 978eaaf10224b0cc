package io.apexkv.kernel.wire;

/**
 * The levels of a cluster. No server writes or sends what a level adds before the cluster has it:
 * see {@code docs/guides/upgrading.md}.
 */
public final class ClusterLevel {

  /**
   * Disk format 5: identity, jumps of versions, real time, hidden keys and long transactions, moved
   * addresses, and numbered frames, dropped names and clocks that meet in quorum keyspaces.
   */
  public static final int TWO = 2;

  private ClusterLevel() {}
}
