package io.apexkv.kernel.state;

/**
 * Maps log indexes to the numbers that clients see: versions, fencing tokens, lease ids and watch
 * positions. Each is an index plus an offset, which is 0 until a restore or a refounding loses part
 * of the group's history.
 *
 * <p>The numbers issued in the lost part are unknown. So a <i>jump</i> derives the offset from a
 * wall clock, scaled to grow faster than a group can issue numbers. All numbers from before the
 * last jump are at most the offset, and all later ones are above it.
 */
public final class Versions {
  /** About two million entries a second. */
  private static final long PER_MILLI = 2048;

  /** JavaScript and Lua integers are exact up to 2^53. This leaves headroom for 2^48 entries. */
  private static final long HIGHEST_JUMP = (1L << 53) - (1L << 48);

  /** The minimum jump if the wall clock is unusable. */
  private static final long BLIND_JUMP = 1L << 40;

  /**
   * The range of a clock-based addition to a blind jump, so that two restores of a backup differ.
   */
  private static final long BLIND_SPREAD = 1L << 44;

  private long offset;

  public long offset() {
    return offset;
  }

  /** The version that the entry at an index gives, if no jump comes before it. */
  public long at(long index) {
    return index + offset;
  }

  /** Sets the offset from a loaded snapshot. */
  public void loaded(long itsOffset) {
    offset = itsOffset;
  }

  /** Applies the JUMP at an index, which has its leader's wall clock. */
  void jump(long index, long wallMillis) {
    offset = offsetAfter(index, wallMillis);
  }

  /** The offset that this JUMP would set. */
  long offsetAfter(long index, long wallMillis) {
    long millis = Math.clamp(wallMillis, 0, Long.MAX_VALUE / PER_MILLI);
    long byClock = millis * PER_MILLI;
    boolean isUsable = byClock > at(index) && byClock <= HIGHEST_JUMP;
    long wanted = isUsable ? byClock : at(index) + BLIND_JUMP + byClock % BLIND_SPREAD;
    return Math.max(offset, Math.min(wanted, HIGHEST_JUMP - index));
  }
}
