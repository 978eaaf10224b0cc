package io.apexkv.kernel.raft;

/**
 * Log time: what a leader stamps into its entries, and the only clock that expiry knows.
 *
 * <p>In a partition it goes at the pace of the monotonic clock alone ({@link #count}), and {@link
 * LogTimeSync} tells a new leader where to go on. The rest of this is about group 0 and the local
 * group.
 *
 * <p>There it goes at the pace of the monotonic clock and follows the wall clock from afar: while
 * it is behind that, a tenth faster, and while it is ahead, a tenth slower. So a wall clock that
 * jumps moves nothing at once, and one that was wrong is made up for in ten times its error. Only
 * the first entry of a log takes the wall clock as it is: nothing can expire yet.
 *
 * <p>Whoever comes to lead goes on from the last entry that it has, and from when it got it. What
 * is promised of something that shall live for a time T, however leaders and wall clocks change:
 *
 * <pre>
 * never too early  it does not expire before 10/11 of T have passed
 * too late         it expires with the first entry after 10/9 of T. Time does not count from the last
 *                  entry until the next leader had it, or was started if that came later: so none does
 *                  while all nodes are down
 * </pre>
 *
 * <p>Time is that of the leaders' monotonic clocks, and to the millisecond.
 */
final class LogClock {

  private static final int NANOS_PER_MILLI = 1_000_000;

  /** Log time goes faster or slower than time by one part of so many. */
  private static final int SLEW_PARTS = 10;

  /** In the year 2527. The longest time to live from then on still fits into an item. */
  static final long LATEST_MILLIS = 1L << 44;

  /** Log time at {@link #atNanos}; 0 as long as the log is empty. */
  private long millis;

  /** What has passed of the next millisecond. */
  private int nanos;

  private long atNanos;

  /** The log ends since now with an entry of this log time; 0 if it is empty. */
  void follow(long nowNanos, long lastMillis) {
    millis = lastMillis;
    nanos = 0;
    atNanos = nowNanos;
  }

  /** The log time of the last entry, and the monotonic time since then; 0 if the log is empty. */
  long countedMillis(long nowNanos) {
    return millis == 0 ? 0 : millis + (nanos + nowNanos - atNanos) / NANOS_PER_MILLI;
  }

  /** The log time of an entry that is made now, by the monotonic clock alone. */
  long count(long nowNanos, long wallMillis) {
    return millis == 0 ? stamp(nowNanos, wallMillis) : countedMillis(nowNanos);
  }

  /** The clock of a group that is no partition. */
  long stamp(long nowNanos, long wallMillis) {
    long wall = Math.clamp(wallMillis, 1, LATEST_MILLIS);
    if (millis == 0) {
      follow(nowNanos, wall);
    } else if (nowNanos > atNanos) {
      long passed = nowNanos - atNanos;
      long most = passed + passed / SLEW_PARTS;
      long least = passed - passed / SLEW_PARTS;
      long missingMillis = Math.clamp(wall - millis, 0, most / NANOS_PER_MILLI + 2);
      long missing = missingMillis * NANOS_PER_MILLI - nanos;
      long next = nanos + Math.clamp(missing, least, most);
      millis += next / NANOS_PER_MILLI;
      nanos = (int) (next % NANOS_PER_MILLI);
      atNanos = nowNanos;
    }
    return millis;
  }
}
