package io.apexkv.kernel.store.snapshot;

/**
 * For how long clients that fetch a group's newest snapshot may keep another client from getting a
 * newer one: while they advance at a least rate, and until they could have fetched it twice.
 */
final class ClientKeep {

  /** About a megabyte in a second. */
  private static final long MOST_NANOS_A_BYTE = 1_000;

  /** The snapshot that was too old for somebody, and since and until when that one has asked. */
  private long sequence = -1;

  private long sinceNanos;
  private long askedNanos;
  private long fetchedBytes;

  private final long patienceNanos;

  /**
   * @param patienceNanos whoever has not asked for so long has left
   */
  ClientKeep(long patienceNanos) {
    this.patienceNanos = patienceNanos;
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
    return sequence == newestSequence && nowNanos - askedNanos <= patienceNanos;
  }

  /** A client fetches so many bytes of it; returns whether it is kept for that client. */
  boolean fetches(long nowNanos, long newestSequence, long bytes, long payloadBytes) {
    fetchedBytes += bytes;
    return !isAwaited(nowNanos, newestSequence)
        || (fetchedBytes <= 2 * payloadBytes
            && nowNanos - sinceNanos <= patienceNanos + fetchedBytes * MOST_NANOS_A_BYTE);
  }
}
