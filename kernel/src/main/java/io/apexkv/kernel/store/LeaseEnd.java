package io.apexkv.kernel.store;

/**
 * The expiry field of a key in a lease. From level 2 on it also holds the lease's time to live,
 * which the lease gets again after an outage.
 *
 * <pre>
 *   zero u1 · shift u5 · digits u13 · expiresAtMillis u45
 * </pre>
 *
 * <p>The time to live is {@code digits} ms if {@code shift} is 0, and else {@code (2^13 + digits)
 * << (shift - 1)}. It is rounded down, by less than one part in 8,192.
 */
public final class LeaseEnd {

  private static final int TIME_BITS = 45;
  private static final int DIGIT_BITS = 13;

  private LeaseEnd() {}

  /** The field of a lease that ends at a log time; its time to live is at most 100 years. */
  public static long of(long expiresAtMillis, long timeToLiveMillis) {
    int length = Long.SIZE - Long.numberOfLeadingZeros(timeToLiveMillis);
    int dropped = Math.max(0, length - DIGIT_BITS - 1);
    long code = ((long) dropped << DIGIT_BITS) + (timeToLiveMillis >>> dropped);
    return code << TIME_BITS | expiresAtMillis;
  }

  public static long expiresAtMillis(long field) {
    return field & ((1L << TIME_BITS) - 1);
  }

  /** 0 if the lease was last renewed below level 2. */
  public static long timeToLiveMillis(long field) {
    long code = field >>> TIME_BITS;
    long dropped = Math.max(0, (code >>> DIGIT_BITS) - 1);
    return (code - (dropped << DIGIT_BITS)) << dropped;
  }
}
