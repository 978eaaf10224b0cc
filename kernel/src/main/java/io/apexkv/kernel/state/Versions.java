package io.apexkv.kernel.state;

/**
 * The numbers that a group gives to clients: versions, fencing tokens, ids of leases and places of
 * watches. Each is the index of a log entry plus an offset, which is 0 until the group loses a part
 * of its history by a restore or a refounding.
 *
 * <p>Nobody knows which numbers the lost part gave. So a <i>jump</i> takes the offset from a wall
 * clock: a group gives fewer numbers in a millisecond than the offset grows in it. All numbers from
 * before the last jump are at most the offset, and all later ones are above it.
 */
public final class Versions {
  /** About two million entries a second. */
  private static final long PER_MILLI = 2048;

  /** JavaScript and Lua count exactly up to 2^53. This leaves room for 2^48 entries. */
  private static final long HIGHEST_JUMP = (1L << 53) - (1L << 48);

  /** If the clock is of no use, a jump skips at least so many numbers. */
  private static final long BLIND_JUMP = 1L << 40;

  /** And up to so many more by the clock, so that two restores of one backup still differ. */
  private static final long BLIND_SPREAD = 1L << 44;

  private long offset;

  public long offset() {
    return offset;
  }

  /** The version that the entry at an index gives, if no jump comes before it. */
  public long at(long index) {
    return index + offset;
  }

  /** The state is that of a snapshot. */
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
