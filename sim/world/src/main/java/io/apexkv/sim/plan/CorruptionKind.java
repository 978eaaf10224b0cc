package io.apexkv.sim.plan;

/** How a {@link CorruptionSite} is corrupted. A sector stays corrupt until it is rewritten. */
public enum CorruptionKind {
  /** One bit of one sector flips. */
  FLIPPED,
  /** One sector reads as zeros. */
  ZEROED,
  /** All sectors of the site read as zeros. */
  ERASED,
  /** Each read that includes one sector fails. */
  UNREADABLE,
  /** One sector has what was written to another place of the disk. */
  MISDIRECTED,
  /** The file ends before the site does. A process that knew its size extends it with a write. */
  TRUNCATED,
  /** The file is gone. A process that knew it brings it back with a write, too short. */
  MISSING;

  /** The name in plans. */
  public String label() {
    return FaultKind.labelOf(name());
  }
}
