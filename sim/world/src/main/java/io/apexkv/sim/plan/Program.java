package io.apexkv.sim.plan;

import io.apexkv.kernel.Compatibility;

/** What a node runs during a rolling upgrade. The next level has no formats of its own. */
public enum Program {
  /** This release. All nodes run it, unless the plan has an upgrade. */
  CURRENT(Compatibility.PROGRAM_LEVEL, Compatibility.DEFAULT),
  /** A program of the next level that holds the cluster at the current level. */
  HELD(Compatibility.PROGRAM_LEVEL + 1, new Compatibility(Compatibility.PROGRAM_LEVEL)),
  /** A program of the next level that lets the cluster rise. */
  NEXT(Compatibility.PROGRAM_LEVEL + 1, Compatibility.DEFAULT);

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
   * current program, and rolls a held one back. After {@link #NEXT} there is no way back, since the
   * level may have risen.
   */
  public Program after(Fault upgrade) {
    if (this == NEXT || upgrade.magnitude() == NEXT.allowedLevel()) {
      return NEXT;
    }
    return this == CURRENT ? HELD : CURRENT;
  }
}
