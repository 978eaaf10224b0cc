package io.apexkv.kernel.raft;

/** What one voter has said of log time in an election: see {@link LogTimeSync}. */
final class ClockReading {

  /** How far a reading is trusted. Each answer sets it anew, and the election's end clears it. */
  enum Trust {
    /** The voter has not answered. */
    NONE,
    /** From before the term of this replica's last entry. */
    OUTDATED,
    /** It counts toward a majority. */
    CURRENT,
    /** A leader has told it since this replica's last entry was made, so it counts alone. */
    COUNTED
  }

  private static final int NANOS_PER_MILLI = 1_000_000;

  private Trust trust = Trust.NONE;

  /** 0 if the voter has no reading. */
  private long millis;

  private long atNanos;

  void set(long nowNanos, Trust newTrust, long readingMillis) {
    trust = newTrust;
    millis = Math.min(readingMillis, LogClock.LATEST_MILLIS);
    atNanos = nowNanos;
  }

  void clear() {
    trust = Trust.NONE;
    millis = 0;
  }

  Trust trust() {
    return trust;
  }

  long ageNanos(long nowNanos) {
    return nowNanos - atNanos;
  }

  /** The reading, advanced to now; 0 if there is none. */
  long millis(long nowNanos) {
    return millis == 0 ? 0 : millis + ageNanos(nowNanos) / NANOS_PER_MILLI;
  }
}
