package io.apexkv.sim.feature.downtimes;

import io.apexkv.sim.oracle.Oracle;
import java.util.List;

/**
 * Checks that TTLs follow real time: between two samples, a key's TTL drops by the elapsed time,
 * including full-cluster outages. Leases and locks must survive every outage.
 *
 * <p>An election may lose the message delays, so across an election only the downtime must count.
 */
final class TtlOracle extends Oracle {

  /** The TTL of the sampled key: longer than all downtimes of a run. */
  static final long LONG_MILLIS = 1_000 * 86_400_000L;

  /**
   * The TTL of a second key, the lease and the lock: longer than a run, shorter than a downtime.
   */
  static final long SHORT_MILLIS = 300_000;

  private static final long MILLI = 1_000_000L;

  /** Log time is rounded in both samples. */
  private static final long ROUNDING_MILLIS = 2;

  /**
   * A point in time.
   *
   * @param worldNanos simulated time, without downtimes
   * @param downNanos the total downtime so far
   * @param latestNanos true time, plus what elections with bad clocks may have added
   * @param elections the number of leaders elected so far
   */
  record Moment(long worldNanos, long downNanos, long latestNanos, long elections) {}

  /**
   * The kernel's guarantee up to the end of a sample.
   *
   * @param percent the allowed clock rate error of running nodes
   * @param neverEarly false if a majority of clocks may have been wrong
   * @param countsDowntime false if a voter may have missed the downtime
   */
  record Guarantee(int percent, boolean neverEarly, boolean countsDowntime) {}

  /**
   * The TTLs that one transaction read.
   *
   * @param leftMillis the remaining TTL of the long-lived key; 0 if it has expired
   */
  record Sample(
      Moment asked,
      Moment answered,
      Guarantee guarantee,
      long leftMillis,
      boolean hasShortKey,
      boolean hasLease,
      boolean hasLock) {}

  TtlOracle() {
    super("time-to-live");
  }

  /** Checks a client's samples, which were taken one after another. */
  void check(List<Sample> samples) {
    for (int i = 0; i < samples.size(); i++) {
      Sample sample = samples.get(i);
      if (sample.hasShortKey() != LONG_MILLIS - sample.leftMillis() < SHORT_MILLIS) {
        throw violation("two keys of one transaction have aged differently: " + sample);
      }
      if (!(sample.hasLease() && sample.hasLock())
          && sample.answered().worldNanos() < SHORT_MILLIS * MILLI / 2) {
        throw violation("a " + (sample.hasLease() ? "lock" : "lease") + " has ended in an outage");
      }
      if (i > 0) {
        check(samples.get(i - 1), sample);
      }
    }
  }

  private void check(Sample before, Sample after) {
    long lostMillis = before.leftMillis() - after.leftMillis();
    Guarantee guarantee = after.guarantee();
    int percent = Math.max(guarantee.percent(), before.guarantee().percent());
    Moment from = before.asked();
    Moment to = after.answered();
    long maxNanos =
        to.latestNanos()
            - from.latestNanos()
            + (to.worldNanos() - from.worldNanos()) * percent / 100;
    if (guarantee.neverEarly() && lostMillis > maxNanos / MILLI + ROUNDING_MILLIS) {
      throw violation(
          "a key will end early: it has lost "
              + lostMillis
              + " ms, but at most "
              + maxNanos / MILLI
              + " ms have passed");
    }
    long minNanos = 0;
    if (from.elections() == to.elections()) {
      long ranNanos = after.asked().worldNanos() - before.answered().worldNanos();
      minNanos = ranNanos - ranNanos * percent / 100;
    } else if (guarantee.countsDowntime()) {
      minNanos = after.asked().downNanos() - before.answered().downNanos() - to.worldNanos();
    }
    if (lostMillis < minNanos / MILLI - ROUNDING_MILLIS) {
      throw violation(
          "a key lives too long: it has lost "
              + lostMillis
              + " ms, but at least "
              + minNanos / MILLI
              + " ms have passed");
    }
  }
}
