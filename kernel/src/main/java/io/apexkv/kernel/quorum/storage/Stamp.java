package io.apexkv.kernel.quorum.storage;

/**
 * What orders the writes of a key: a time, and then an origin. No two writes have the same stamp,
 * so copies compare stamps and never values.
 *
 * <pre>
 *   time     Unix milliseconds u48 · count u16
 *   origin   server u16 · era u15 · isTombstone u1
 * </pre>
 *
 * The <i>era</i> changes when a server's times may repeat: see {@code StampClock}.
 */
public final class Stamp {
  /** No copy takes a new write that is more than this ahead of its clock. */
  public static final long MAX_AHEAD_MILLIS = 60_000;

  /** The origin of a key that is absent: a tombstone that no server has written. */
  public static final int ABSENT = 1;

  /** The origin of a tombstone that replaces a lost write. Every write of its time wins. */
  public static final int SALVAGED = origin(0, 1, true);

  private static final int COUNT_BITS = 16;
  private static final long MAX_MILLIS = 1L << 46;

  private Stamp() {}

  /** The first time in a millisecond. */
  public static long time(long wallMillis) {
    return Math.clamp(wallMillis, 0, MAX_MILLIS) << COUNT_BITS;
  }

  /** The Unix time of a stamp's time, in milliseconds. */
  public static long millis(long time) {
    return time >>> COUNT_BITS;
  }

  /** How long before a Unix time a stamp's time is; 0 if it is later. */
  public static long ageMillis(long time, long nowMillis) {
    return Math.max(0, nowMillis - millis(time));
  }

  public static int origin(int server, int era, boolean isTombstone) {
    return server << 16 | (era << 1 & 0xFFFE) | (isTombstone ? 1 : 0);
  }

  public static boolean isTombstone(int origin) {
    return (origin & 1) != 0;
  }

  /** Above 0 if the first stamp wins, 0 if they are the same, else below 0. */
  public static int compare(long time, int origin, long otherTime, int otherOrigin) {
    return time != otherTime
        ? Long.compare(time, otherTime)
        : Integer.compareUnsigned(origin, otherOrigin);
  }

  /** Whether a time is too far ahead of a clock. */
  public static boolean isAhead(long time, long wallMillis) {
    return millis(time) - millis(time(wallMillis)) > MAX_AHEAD_MILLIS;
  }
}
