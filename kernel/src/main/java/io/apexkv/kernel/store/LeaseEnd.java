package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Mix;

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
 *
 * <p>A proxy lease has no deadline. Its expiry time is centuries away, and repeats the time to
 * live, so that the expiry time alone tells what to report. Its lowest bits differ between proxies,
 * because the tables find the keys of a lease by their expiry time.
 */
public final class LeaseEnd {

  private static final int TIME_BITS = 45;
  private static final int DIGIT_BITS = 13;

  private static final int SPREAD_BITS = 25;

  /** The lowest expiry time of a proxy lease, in the year 2806. */
  static final long PROXY_MILLIS = 3L << (TIME_BITS - 2);

  private LeaseEnd() {}

  /** The field of a proxy lease. */
  static long ofProxy(long proxy, long timeToLiveMillis) {
    long code = of(0, Math.max(1, timeToLiveMillis)) >>> TIME_BITS;
    long spread = Mix.mix64(proxy) >>> (Long.SIZE - SPREAD_BITS);
    return code << TIME_BITS | PROXY_MILLIS | code << SPREAD_BITS | spread;
  }

  /** The expiry time that clients see. The key of a proxy lease has its lease's whole TTL left. */
  public static long reportedMillis(long expiresAtMillis, long nowMillis) {
    return expiresAtMillis < PROXY_MILLIS || expiresAtMillis >= 1L << TIME_BITS
        ? expiresAtMillis
        : nowMillis
            + timeToLiveMillis((expiresAtMillis - PROXY_MILLIS) >>> SPREAD_BITS << TIME_BITS);
  }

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
