package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.EntryCodec;

/**
 * The time in which nobody could renew a lease or a lock, as a new leader sees it. Its first entry
 * gives them fresh time. But it serves only when it has applied its log, which can take long after
 * a restart. Until then it repeats such an entry before log time moves on.
 *
 * <p>A leader may also keep its term through a <em>stall</em>: it stood still alone or with the
 * others, or it committed nothing because disks hung. That is an outage as well.
 */
public final class Outage {

  /** A leader that serves writes an entry more often than this, if a short lease exists. */
  private static final long LONGEST_HAND_OVER_MILLIS = 3_000;

  /** Shorter stalls are common on a busy machine, where they would keep dead owners' leases. */
  private static final long LEAST_STALL_NANOS = 1_000_000_000L;

  private static final long NEVER = Long.MAX_VALUE;

  private final long repeatNanos;
  private final long stallNanos;

  private boolean lasts;

  /** Until then, the last entry that gave fresh time is recent enough. */
  private long freshUntilNanos = Long.MIN_VALUE;

  /** Then the entries that wait make a stall, unless one of them is committed before. */
  private long stallsAtNanos = NEVER;

  Outage(long electionTimeoutNanos) {
    repeatNanos = electionTimeoutNanos;
    stallNanos = Math.max(electionTimeoutNanos, LEAST_STALL_NANOS);
  }

  /** A term begins, so long after the last entry. Returns the flags of its first entry. */
  int begin(long nowNanos, long gapMillis, boolean isHandOver) {
    lasts = !isHandOver || gapMillis > LONGEST_HAND_OVER_MILLIS;
    freshUntilNanos = nowNanos + repeatNanos;
    stallsAtNanos = nowNanos + stallNanos;
    return lasts ? EntryCodec.ENDS_OUTAGE : 0;
  }

  /** This leader did not run or answer for so long. Returns whether that is a stall. */
  public boolean missed(long nowNanos, long missedNanos) {
    if (missedNanos >= stallNanos) {
      lasts = true;
      freshUntilNanos = nowNanos;
    }
    return missedNanos >= stallNanos;
  }

  /** This leader has appended an entry. */
  void appended(long nowNanos) {
    stallsAtNanos = Math.min(stallsAtNanos, nowNanos + stallNanos);
  }

  /** It has committed some entries, or all. */
  void committed(long nowNanos, boolean isAll) {
    lasts |= nowNanos >= stallsAtNanos;
    stallsAtNanos = isAll ? NEVER : nowNanos + stallNanos;
  }

  /** Whether this replica, if it leads, has not begun to serve, or to serve again. */
  public boolean lasts() {
    return lasts;
  }

  /** Whether an entry that gives fresh time must come before any other of this moment. */
  public boolean owesFreshTime(long nowNanos) {
    return (lasts || nowNanos >= stallsAtNanos) && nowNanos >= freshUntilNanos;
  }

  void gaveFreshTime(long nowNanos) {
    freshUntilNanos = nowNanos + repeatNanos;
  }

  /** The leader serves. */
  public void end() {
    lasts = false;
  }
}
