package io.apexkv.kernel.raft;

import io.apexkv.kernel.wire.EntryCodec;

/**
 * Tracks, on a leader, outages in which clients could not renew leases or locks. A new leader's
 * first entry resets their TTLs. But it serves only once its log is applied, which can be slow
 * after a restart. Until then it repeats the reset before log time advances.
 *
 * <p>A <em>stall</em> within a term is an outage too: the leader was paused, committed nothing
 * because disks hung, lagged in applying its log, or held or rejected the writes that renew.
 */
public final class OutageTracker {

  /** A leader that serves writes an entry more often than this, if a short lease exists. */
  static final long MAX_TRANSFER_MILLIS = 3_000;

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

  // A committed entry, and when it counts as a stall unless it is applied first.
  private long watchedIndex;
  private long lagsAtNanos = NEVER;

  // The start of the TTL reset that is being applied, and the duration of the last one.
  private long resetSinceNanos = NEVER;
  private long resetNanos;

  /** When the blocked renewals count as a stall. */
  private long blockedAtNanos = NEVER;

  /** The size of the largest of them. A shorter write does not show that they would be accepted. */
  private int blockedBytes;

  // The last step of a TTL reset that may be pending, and the log time that it covers.
  private long stepIndex = NEVER;
  private long coveredMillis = NEVER;

  OutageTracker(long electionTimeoutNanos) {
    repeatNanos = electionTimeoutNanos;
    stallNanos = Math.max(electionTimeoutNanos, MIN_STALL_NANOS);
  }

  /** Starts a term {@code gapMillis} after the last entry. Returns the flags of its first entry. */
  int begin(long nowNanos, long gapMillis, boolean isTransfer) {
    lasts = !isTransfer || gapMillis > MAX_TRANSFER_MILLIS;
    freshUntilNanos = nowNanos + repeatNanos;
    stallsAtNanos = nowNanos + stallNanos;
    lagsAtNanos = NEVER;
    resetSinceNanos = NEVER;
    unblock();
    return lasts ? EntryCodec.ENDS_OUTAGE : 0;
  }

  /** Records that this leader was paused or unresponsive. */
  void missed(long nowNanos, long missedNanos) {
    if (missedNanos >= stallNanos) {
      lasts = true;
      freshUntilNanos = nowNanos;
    }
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

  /**
   * Records the applier's progress. A TTL reset is never a stall, or each would cause the next. Nor
   * is a lag that is shorter than the reset would be.
   */
  public void applied(long nowNanos, long appliedIndex, long commitIndex, boolean isResetting) {
    if (isResetting || resetSinceNanos != NEVER) {
      resetSinceNanos = Math.min(resetSinceNanos, nowNanos);
      resetNanos = nowNanos - resetSinceNanos;
      resetSinceNanos = isResetting ? resetSinceNanos : NEVER;
      lagsAtNanos = NEVER;
    } else if (appliedIndex >= watchedIndex) {
      lasts |= nowNanos >= lagsAtNanos;
      lagsAtNanos = NEVER;
    }
    if (lagsAtNanos == NEVER && appliedIndex < commitIndex && !isResetting) {
      watchedIndex = commitIndex;
      lagsAtNanos = nowNanos + Math.max(stallNanos, resetNanos);
    }
  }

  /** A write that may be a renewal is held or rejected, like any of at least this size. */
  public void blocked(long nowNanos, int bytes) {
    blockedAtNanos = Math.min(blockedAtNanos, nowNanos + stallNanos);
    blockedBytes = Math.max(blockedBytes, bytes);
  }

  /** A client's write of this size was appended. */
  public void accepted(int bytes) {
    if (bytes >= blockedBytes) {
      unblock();
    }
  }

  /** Whether renewals were blocked since the last accepted write or TTL reset. */
  public boolean isBlocked() {
    return blockedAtNanos != NEVER;
  }

  private void unblock() {
    blockedAtNanos = NEVER;
    blockedBytes = 0;
  }

  /** Whether this replica, if it leads, has not begun to serve, or to serve again. */
  public boolean lasts() {
    return lasts;
  }

  /** Whether a TTL reset must precede any other entry appended now. */
  public boolean needsTtlReset(long nowNanos) {
    boolean isDelayed = nowNanos >= Math.min(lagsAtNanos, blockedAtNanos);
    return (lasts || nowNanos >= stallsAtNanos || isDelayed) && nowNanos >= freshUntilNanos;
  }

  void ttlResetAppended(long nowNanos) {
    lagsAtNanos = lagsAtNanos == NEVER ? NEVER : nowNanos + Math.max(stallNanos, resetNanos);
    unblock();
    freshUntilNanos = nowNanos + repeatNanos;
  }

  /** Whether a step of the TTL reset must precede an entry of this log time. */
  boolean needsStep(long nowMillis) {
    return nowMillis > coveredMillis;
  }

  public void stepAppended(long index, long nowMillis) {
    stepIndex = index;
    coveredMillis = nowMillis + EntryCodec.RESET_AHEAD_MILLIS;
  }

  /** Whether the last step is applied and has left work. If it has left none, the steps end. */
  public boolean pollNextStep(long appliedIndex, boolean isResetPending) {
    if (appliedIndex >= stepIndex && !isResetPending) {
      stepIndex = NEVER;
      coveredMillis = NEVER;
    }
    return appliedIndex >= stepIndex;
  }

  /** Ends the outage: the leader is serving. */
  public void end() {
    lasts = false;
  }
}
