package io.apexkv.kernel;

import io.apexkv.kernel.wire.ClusterLevel;

/**
 * A node's setting for rolling upgrades.
 *
 * @param heldLevel the maximum cluster level, so that servers can still be downgraded
 */
public record Compatibility(int heldLevel) {

  /**
   * The level of this program. Level 4 is released and frozen. Add 1 to a released level when
   * servers begin to write what older ones can't read. A node reads its log before it has the map.
   * So a level with new kinds of entries must also raise the disk format's version, before it logs
   * the first one. {@link io.apexkv.kernel.wire.FeatureGate} lists what each level adds.
   */
  public static final int PROGRAM_LEVEL = ClusterLevel.FIVE;

  /** No cap on the cluster level. */
  public static final Compatibility DEFAULT = new Compatibility(Integer.MAX_VALUE);

  public Compatibility {
    if (heldLevel < ClusterLevel.OLDEST) {
      throw new IllegalArgumentException(
          "expected a held level of "
              + ClusterLevel.OLDEST
              + " or more, but got "
              + heldLevel
              + ". This version upgrades older data when it starts, and only 0.3.0 or later can"
              + " open it then. To keep a way back, first copy the stopped nodes' directories");
    }
  }
}
