package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.EntryCodec;

/**
 * The time in which nobody could renew a lease or a lock, as a new leader sees it. Its first entry
 * gives them fresh time. But it serves only when it has applied its log, which can take long after
 * a restart. Until then it repeats such an entry before log time moves on.
 *
 * <p>A leader that stood still may keep its term: if it is alone, or if the others stood still too.
 * That is an outage as well.
 */
public final class Outage {

  /** A leader that serves writes an entry more often than this, if a short lease exists. */
  private static final long LONGEST_HAND_OVER_MILLIS = 3_000;

  /** Shorter stalls are common on a busy machine, where they would keep dead owners' leases. */
  private static final long LEAST_STALL_MILLIS = 1_000;

  private static final long NONE = Long.MAX_VALUE;

  private final long repeatMillis;

  /** The log time of the last entry that gave fresh time, while the outage lasts. */
  private long freshMillis = NONE;

  Outage(long electionTimeoutNanos) {
    repeatMillis = electionTimeoutNanos / 1_000_000;
  }

  /** A term begins, so long after the last entry. Returns the flags of its first entry. */
  int begin(long nowMillis, long gapMillis, boolean isHandOver) {
    freshMillis = isHandOver && gapMillis <= LONGEST_HAND_OVER_MILLIS ? NONE : nowMillis;
    return lasts() ? EntryCodec.ENDS_OUTAGE : 0;
  }

  /** This leader did not run for so long. */
  void missed(long missedNanos) {
    if (missedNanos / 1_000_000 >= Math.max(repeatMillis, LEAST_STALL_MILLIS)) {
      freshMillis = 0;
    }
  }

  /** Whether this replica, if it leads, has not begun to serve. */
  public boolean lasts() {
    return freshMillis != NONE;
  }

  /** Whether an entry that gives fresh time must come before any other of this log time. */
  public boolean owesFreshTime(long nowMillis) {
    return lasts() && nowMillis - freshMillis >= repeatMillis;
  }

  void gaveFreshTime(long nowMillis) {
    freshMillis = nowMillis;
  }

  /** The leader serves. */
  public void end() {
    freshMillis = NONE;
  }
}
