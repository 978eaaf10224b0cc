package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.EntryCodec;

/**
 * Tracks, on a leader, outages in which clients could not renew leases or locks. A new leader's
 * first entry resets their TTLs. But it serves only once its log is applied, which can be slow
 * after a restart. Until then it repeats the reset before log time advances.
 *
 * <p>A <em>stall</em> within a term is an outage too: the leader was paused, alone or with the
 * others, or committed nothing because disks hung.
 */
public final class OutageTracker {

  /** A leader that serves writes an entry more often than this, if a short lease exists. */
  private static final long MAX_TRANSFER_MILLIS = 3_000;

  /** Shorter stalls are common on a busy machine, where they would keep dead owners' leases. */
  private static final long MIN_STALL_NANOS = 1_000_000_000L;

  private static final long NEVER = Long.MAX_VALUE;

  private final long repeatNanos;
  private final long stallNanos;

  private boolean lasts;

  /** Until this time, the last TTL reset is recent enough. */
  private long freshUntilNanos = Long.MIN_VALUE;

  /** When the pending entries count as a stall, unless one of them commits first. */
  private long stallsAtNanos = NEVER;

  OutageTracker(long electionTimeoutNanos) {
    repeatNanos = electionTimeoutNanos;
    stallNanos = Math.max(electionTimeoutNanos, MIN_STALL_NANOS);
  }

  /** Starts a term {@code gapMillis} after the last entry. Returns the flags of its first entry. */
  int begin(long nowNanos, long gapMillis, boolean isHandOver) {
    lasts = !isHandOver || gapMillis > MAX_TRANSFER_MILLIS;
    freshUntilNanos = nowNanos + repeatNanos;
    stallsAtNanos = nowNanos + stallNanos;
    return lasts ? EntryCodec.ENDS_OUTAGE : 0;
  }

  /** Records that this leader was paused or unresponsive. Returns whether that is a stall. */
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

  /** Whether a TTL reset must precede any other entry appended now. */
  public boolean needsTtlReset(long nowNanos) {
    return (lasts || nowNanos >= stallsAtNanos) && nowNanos >= freshUntilNanos;
  }

  void ttlResetAppended(long nowNanos) {
    freshUntilNanos = nowNanos + repeatNanos;
  }

  /** Ends the outage: the leader is serving. */
  public void end() {
    lasts = false;
  }
}
