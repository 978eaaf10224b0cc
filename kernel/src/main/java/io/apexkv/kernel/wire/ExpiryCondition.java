package io.apexkv.kernel.wire;

/**
 * The number of an {@link ClauseKind#EXPIRE_IF} clause. Its highest byte has the cases in which the
 * key gets its new time to live, one bit each. The rest is that time in ms; 0 removes the key.
 */
public final class ExpiryCondition {

  /** The key does not expire so far. */
  public static final int NEVER = 1;

  /** It would expire sooner than with the new time. */
  public static final int SOONER = 2;

  /** It would expire at the same time. */
  public static final int SAME = 4;

  /** It would expire later. */
  public static final int LATER = 8;

  /** Every case. */
  public static final int ALWAYS = NEVER | SOONER | SAME | LATER;

  private static final int CASES_SHIFT = 56;

  private ExpiryCondition() {}

  /** The number for some cases and a time to live. */
  public static long of(int cases, long timeToLiveMillis) {
    return (long) cases << CASES_SHIFT | timeToLiveMillis;
  }

  /** The cases in a number. */
  public static int cases(long number) {
    return (int) (number >>> CASES_SHIFT);
  }

  /** The time to live in a number. */
  public static long timeToLiveMillis(long number) {
    return number & ((1L << CASES_SHIFT) - 1);
  }

  /**
   * The case of a key that expires at one time, and would now expire at another.
   *
   * @param oldMillis {@link Long#MAX_VALUE} if it does not expire
   */
  public static int caseOf(long oldMillis, long newMillis) {
    if (oldMillis == Long.MAX_VALUE) {
      return NEVER;
    }
    if (oldMillis == newMillis) {
      return SAME;
    }
    return oldMillis < newMillis ? SOONER : LATER;
  }

  static boolean isValid(long number) {
    return cases(number) <= ALWAYS
        && timeToLiveMillis(number) <= ClauseKind.MOST_TIME_TO_LIVE_MILLIS;
  }
}
