package io.apexkv.sim.plan;

import io.apexkv.kernel.Compatibility;
import io.apexkv.kernel.wire.ClusterLevel;

/** What a node runs during a rolling upgrade. */
public enum Program {
  /** The previous release: this kernel, with all gates closed. */
  RELEASED(ClusterLevel.OLDEST, Compatibility.DEFAULT),
  /** This version, which holds the cluster at the level of that release. */
  HELD(Compatibility.PROGRAM_LEVEL, new Compatibility(ClusterLevel.OLDEST)),
  /** This version. All nodes run it, unless the plan has an upgrade. */
  CURRENT(Compatibility.PROGRAM_LEVEL, Compatibility.DEFAULT);

  private final int level;

  @SuppressWarnings("ImmutableEnumChecker") // a record of one number
  private final Compatibility compatibility;

  Program(int level, Compatibility compatibility) {
    this.level = level;
    this.compatibility = compatibility;
  }

  public int level() {
    return level;
  }

  public Compatibility compatibility() {
    return compatibility;
  }

  /** The highest level of a cluster with a server that runs this program. */
  public int allowedLevel() {
    return Math.min(level, compatibility.heldLevel());
  }

  /**
   * The program after an {@link FaultKind#UPGRADE}. While the level is held, the fault upgrades a
   * released program, and rolls a held one back. After {@link #CURRENT} there is no way back, since
   * the level may have risen.
   */
  public Program after(Fault upgrade) {
    if (this == CURRENT || upgrade.magnitude() == CURRENT.allowedLevel()) {
      return CURRENT;
    }
    return this == RELEASED ? HELD : RELEASED;
  }
}
