package io.apexkv.kernel.wire;

/**
 * A date in the place of a clause's time to live: {@link #FLAG} plus the milliseconds since 1970.
 * The leader converts it, so no log entry has a date. A TTL clause with only the flag reads a date.
 */
public final class ExpiryDate {

  public static final long FLAG = 1L << 50;

  private ExpiryDate() {}

  public static boolean isIn(ClauseKind kind, long number) {
    return switch (kind) {
      case PUT, EXPIRE, EXPIRE_IF -> number > 0 && (number & FLAG) != 0;
      case TTL -> number == FLAG;
      default -> false;
    };
  }

  /** A clause's number with the time from now instead of its date, if any. That is 1 ms or more. */
  public static long relative(ClauseKind kind, long number, long nowMillis) {
    if (!isIn(kind, number)) {
      return number;
    }
    long millis = Math.clamp(number % FLAG - nowMillis, 1, ClauseKind.MOST_TIME_TO_LIVE_MILLIS);
    return kind == ClauseKind.TTL ? 0 : number - number % (2 * FLAG) + millis;
  }
}
