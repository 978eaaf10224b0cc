package io.apexkv.sim.feature.downtimes;

import io.apexkv.sim.oracle.Oracle;
import java.util.List;

/**
 * A time to live is real time: between two looks at a key, it has lost as much as has truly passed,
 * also while all nodes were down. A lease and a lock outlive every downtime.
 *
 * <p>An election may lose what messages took, so over one only the downtime is demanded.
 */
final class TimeToLive extends Oracle {

  /** The time to live of the key that is looked at: longer than all downtimes of a run. */
  static final long LONG_MILLIS = 1_000 * 86_400_000L;

  /** That of a second key, the lease and the lock: longer than a run, shorter than a downtime. */
  static final long SHORT_MILLIS = 300_000;

  private static final long MILLI = 1_000_000L;

  /** Log time is rounded at both looks. */
  private static final long ROUNDING_MILLIS = 2;

  /**
   * When something happened.
   *
   * @param worldNanos world time, without downtimes
   * @param downNanos all downtimes so far
   * @param latestNanos true time, and what elections with bad clocks may have added
   * @param elections so many leaders were elected so far
   */
  record Moment(long worldNanos, long downNanos, long latestNanos, long elections) {}

  /**
   * What was promised until a look ended.
   *
   * @param percent by how much running nodes may count too fast or too slow
   * @param neverEarly false if most clocks may have been wrong
   * @param countsDowntime false if a voter may have known of none
   */
  record Promise(int percent, boolean neverEarly, boolean countsDowntime) {}

  /**
   * What one transaction has found.
   *
   * @param leftMillis of the long key; 0 if it is gone
   */
  record Look(
      Moment asked,
      Moment answered,
      Promise promise,
      long leftMillis,
      boolean hasShortKey,
      boolean hasLease,
      boolean hasLock) {}

  TimeToLive() {
    super("time-to-live");
  }

  /** Judges the looks of a client, each of which began after the one before. */
  void check(List<Look> looks) {
    for (int i = 0; i < looks.size(); i++) {
      Look look = looks.get(i);
      if (look.hasShortKey() != LONG_MILLIS - look.leftMillis() < SHORT_MILLIS) {
        throw violation("two keys of one transaction have aged differently: " + look);
      }
      if (!(look.hasLease() && look.hasLock())
          && look.answered().worldNanos() < SHORT_MILLIS * MILLI / 2) {
        throw violation("a " + (look.hasLease() ? "lock" : "lease") + " has ended in an outage");
      }
      if (i > 0) {
        check(looks.get(i - 1), look);
      }
    }
  }

  private void check(Look before, Look after) {
    long lostMillis = before.leftMillis() - after.leftMillis();
    Promise promise = after.promise();
    int percent = Math.max(promise.percent(), before.promise().percent());
    Moment from = before.asked();
    Moment to = after.answered();
    long mostNanos =
        to.latestNanos()
            - from.latestNanos()
            + (to.worldNanos() - from.worldNanos()) * percent / 100;
    if (promise.neverEarly() && lostMillis > mostNanos / MILLI + ROUNDING_MILLIS) {
      throw violation(
          "a key will end early: it has lost "
              + lostMillis
              + " ms, but at most "
              + mostNanos / MILLI
              + " ms have passed");
    }
    long leastNanos = 0;
    if (from.elections() == to.elections()) {
      long ranNanos = after.asked().worldNanos() - before.answered().worldNanos();
      leastNanos = ranNanos - ranNanos * percent / 100;
    } else if (promise.countsDowntime()) {
      leastNanos = after.asked().downNanos() - before.answered().downNanos() - to.worldNanos();
    }
    if (lostMillis < leastNanos / MILLI - ROUNDING_MILLIS) {
      throw violation(
          "a key lives too long: it has lost "
              + lostMillis
              + " ms, but at least "
              + leastNanos / MILLI
              + " ms have passed");
    }
  }
}
