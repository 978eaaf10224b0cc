package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongLongMap;

/**
 * Samples one peer's replication lag in the groups that this node leads, and derives a write rate
 * limit that lets the peer catch up.
 */
final class PeerLag {
  /** The rate of writes has no limit. */
  static final long NO_LIMIT = Long.MAX_VALUE;

  /** Writes are throttled when the gap has not shrunk in this many consecutive samples. */
  private static final int STRIKES = 2;

  /** A peer without progress in this many samples is stalled. */
  private static final int IDLE_SAMPLES = 2;

  /** The limit is at least the former rate divided by this. */
  private static final int MAX_SLOWDOWN = 10;

  final int node;

  // Since the last sample.
  long gapBytes;
  long takenEntries;
  long fetchedBytes;
  boolean needsSnapshot;
  boolean isEligible;

  /** By group: the last snapshot that the peer fetched, and the offset reached. */
  private final LongLongMap sequences = new LongLongMap(-1);

  private final LongLongMap offsets = new LongLongMap(-1);

  private long lastGapBytes = Long.MAX_VALUE;
  private int strikes;
  private int idleSamples;
  private long formerRate;
  private long limit = NO_LIMIT;
  private boolean isTooSlow;

  PeerLag(int node) {
    this.node = node;
  }

  /** The write rate limit, in bytes per second. */
  long limit() {
    return limit;
  }

  /** Whether the peer is slower than the lowest limit, and so falls further behind. */
  boolean isTooSlow() {
    return isTooSlow;
  }

  /** Records a request for a snapshot piece. Switching snapshots means that a fetch was wasted. */
  void fetches(long group, long sequence, long offset, int bytes) {
    long before = sequences.put(group, sequence);
    if (before != sequence) {
      strikes += before < 0 ? 0 : 1;
      offsets.remove(group);
    }
    if (offset > offsets.get(group)) {
      offsets.put(group, offset);
      fetchedBytes += bytes;
    }
  }

  /**
   * Ends a sample.
   *
   * @param peerRate the peer's replication rate, in bytes per second
   * @param writeRate the write rate, in bytes per second
   * @param farBytes the gap up to which lag is harmless
   */
  void updateLimit(long peerRate, long writeRate, long farBytes) {
    idleSamples = peerRate > 0 ? 0 : idleSamples + 1;
    boolean isNear = !needsSnapshot && gapBytes <= (limit == NO_LIMIT ? farBytes : farBytes / 4);
    if (!isEligible || isNear || idleSamples >= IDLE_SAMPLES) {
      forget();
    } else if (peerRate > 0) {
      if (!needsSnapshot && limit == NO_LIMIT) {
        strikes = gapBytes >= lastGapBytes ? strikes + 1 : 0;
      }
      if (limit != NO_LIMIT || (strikes >= STRIKES && writeRate >= MAX_SLOWDOWN)) {
        formerRate = limit == NO_LIMIT ? writeRate : formerRate;
        limit = Math.max(peerRate / 2, formerRate / MAX_SLOWDOWN);
        Check.that(limit > 0, "a slow peer never stops writes", limit);
        isTooSlow = peerRate <= Math.min(limit, writeRate);
      }
    }
    lastGapBytes = needsSnapshot ? Long.MAX_VALUE : gapBytes;
    gapBytes = 0;
    takenEntries = 0;
    fetchedBytes = 0;
    needsSnapshot = false;
    isEligible = false;
  }

  private void forget() {
    strikes = 0;
    limit = NO_LIMIT;
    isTooSlow = false;
    if (!sequences.isEmpty()) {
      sequences.clear();
      offsets.clear();
    }
  }
}
