package io.apexkv.kernel.store.snapshot;

/**
 * Limits how long backup clients can pin a group's newest snapshot while another client needs a
 * newer one: only while they keep a minimum rate, and until they could have fetched it twice.
 */
final class SnapshotRetention {

  /** About a megabyte in a second. */
  private static final long MAX_NANOS_A_BYTE = 1_000;

  /** The snapshot that was too old for a client. The times of its first and last request follow. */
  private long sequence = -1;

  private long sinceNanos;
  private long askedNanos;
  private long fetchedBytes;

  private final long timeoutNanos;

  /**
   * @param timeoutNanos a client that is silent for this long has left
   */
  SnapshotRetention(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  /** A client wants a newer snapshot than this one. */
  void isTooOld(long nowNanos, long newestSequence) {
    if (!isAwaited(nowNanos, newestSequence)) {
      sequence = newestSequence;
      sinceNanos = nowNanos;
      fetchedBytes = 0;
    }
    askedNanos = nowNanos;
  }

  private boolean isAwaited(long nowNanos, long newestSequence) {
    return sequence == newestSequence && nowNanos - askedNanos <= timeoutNanos;
  }

  /** Counts fetched bytes; returns whether the snapshot stays pinned. */
  boolean fetches(long nowNanos, long newestSequence, long bytes, long payloadBytes) {
    fetchedBytes += bytes;
    return !isAwaited(nowNanos, newestSequence)
        || (fetchedBytes <= 2 * payloadBytes
            && nowNanos - sinceNanos <= timeoutNanos + fetchedBytes * MAX_NANOS_A_BYTE);
  }
}
