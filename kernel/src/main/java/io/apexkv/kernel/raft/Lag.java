package io.apexkv.kernel.raft;

import io.apexkv.kernel.base.LongLongMap;

/**
 * How far one peer is behind in the groups that this node leads, from one look to the next, and how
 * fast writes may come for its sake.
 */
final class Lag {
  /** The rate of writes has no limit. */
  static final long NO_LIMIT = Long.MAX_VALUE;

  /** Writes are limited when the gap has not shrunk so often in a row. */
  private static final int STRIKES = 2;

  /** A peer that has taken nothing in so many looks is stalled. */
  private static final int IDLE_LOOKS = 2;

  /** The limit is at least one part in so many of the former rate. */
  private static final int LEAST_PART = 10;

  final int node;

  // Since the last look.
  long gapBytes;
  long takenEntries;
  long fetchedBytes;
  boolean needsSnapshot;
  boolean isFit;

  /** By group: the snapshot that it has fetched last, and how far. */
  private final LongLongMap sequences = new LongLongMap(-1);

  private final LongLongMap offsets = new LongLongMap(-1);

  private long lastGapBytes = Long.MAX_VALUE;
  private int strikes;
  private int idleLooks;
  private long formerRate;
  private long limit = NO_LIMIT;
  private boolean isTooSlow;

  Lag(int node) {
    this.node = node;
  }

  /** Bytes a second. */
  long limit() {
    return limit;
  }

  /** Whether it takes less than the lowest limit lets through, so that it falls further behind. */
  boolean isTooSlow() {
    return isTooSlow;
  }

  /**
   * It asks for a piece of a snapshot. If it has asked for another one before, that was in vain.
   */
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
   * Ends a look.
   *
   * @param peerRate what it has taken, in bytes a second
   * @param writeRate what was written
   * @param farBytes a smaller gap is no danger
   */
  void judge(long peerRate, long writeRate, long farBytes) {
    idleLooks = peerRate > 0 ? 0 : idleLooks + 1;
    boolean isNear = !needsSnapshot && gapBytes <= (limit == NO_LIMIT ? farBytes : farBytes / 4);
    if (!isFit || isNear || idleLooks >= IDLE_LOOKS) {
      forget();
    } else if (peerRate > 0) {
      if (!needsSnapshot && limit == NO_LIMIT) {
        strikes = gapBytes >= lastGapBytes ? strikes + 1 : 0;
      }
      if (limit != NO_LIMIT || (strikes >= STRIKES && writeRate >= LEAST_PART)) {
        formerRate = limit == NO_LIMIT ? writeRate : formerRate;
        limit = Math.max(peerRate / 2, formerRate / LEAST_PART);
        isTooSlow = peerRate <= Math.min(limit, writeRate);
      }
    }
    lastGapBytes = needsSnapshot ? Long.MAX_VALUE : gapBytes;
    gapBytes = 0;
    takenEntries = 0;
    fetchedBytes = 0;
    needsSnapshot = false;
    isFit = false;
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
