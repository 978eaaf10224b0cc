package io.apexkv.kernel.wire;

/**
 * The feature levels of a cluster, for rolling upgrades. No server writes or sends a level's
 * formats before the cluster has reached it: {@link FeatureGate} lists them.
 */
public final class ClusterLevel {

  /** The level of disk format 5. Only stored data has it. */
  public static final int TWO = 2;

  /** The level of disk format 6. Only stored data has it. */
  public static final int THREE = 3;

  /** The level of disk format 7. */
  public static final int FOUR = 4;

  /** The level of disk format 8. */
  public static final int FIVE = 5;

  /**
   * The lowest level at which this program runs, that of the previous release. A boot lifts an
   * older directory to it, and a node exchanges no data with a peer below it.
   */
  public static final int OLDEST = FOUR;

  private ClusterLevel() {}
}
