package io.apexkv.kernel.store.snapshot;

/**
 * Sums up the disk space that the snapshots of some groups need. Groups are saved in turn, so that
 * is one file of each group, plus one.
 */
public final class SnapshotNeeds {
  private long usualSum;
  private long minSum;
  private long largestUsual;
  private long largestMin;
  private long largestOverlap;

  void clear() {
    usualSum = 0;
    minSum = 0;
    largestUsual = 0;
    largestMin = 0;
    largestOverlap = 0;
  }

  /** Adds a group with this much data to save, and this file of its newest snapshot. */
  public void add(long payloadBytes, long newestFileBytes) {
    long usual = SnapshotFiles.newFileBytes(payloadBytes);
    long min = SnapshotFiles.leastFileBytes(payloadBytes);
    usualSum += Math.max(newestFileBytes, usual);
    minSum += Math.max(newestFileBytes, min);
    largestUsual = Math.max(largestUsual, usual);
    largestMin = Math.max(largestMin, min);
    largestOverlap = Math.max(largestOverlap, Math.min(newestFileBytes, min));
  }

  /** The space in which all groups can be saved again and again. */
  public long usualBytes() {
    return usualSum + largestUsual;
  }

  /** Like {@link #usualBytes}, with files that have almost no headroom. */
  public long minBytes() {
    return minSum + largestMin;
  }

  /** The space in which each group can be saved once more, in such files. */
  public long roundBytes() {
    return minSum + largestOverlap;
  }
}
