package io.apexkv.kernel.wire;

/**
 * The feature levels of a cluster, for rolling upgrades. No server writes or sends a level's
 * formats before the cluster has reached it: {@link FeatureGate} lists them.
 */
public final class ClusterLevel {

  /** The level of disk format 5. */
  public static final int TWO = 2;

  /** The level of disk format 6. */
  public static final int THREE = 3;

  /** The level of disk format 7. */
  public static final int FOUR = 4;

  private ClusterLevel() {}
}
