package io.apexkv.kernel.node;

/**
 * Paces writes on a full disk by the progress of flushes and compactions. Tombstones enlarge the
 * next snapshot, and only that snapshot releases compacted tables. Unpaced deletions could make it
 * too large for the disk.
 *
 * <p>Each finished table admits a little memtable growth. Without progress nothing waits, because
 * more deletions may be what a compaction needs.
 */
final class DeletionThrottle {
  private static final long TIMEOUT_NANOS = 1_000_000_000L;

  /** A full compaction writes about 32 tables, so it admits an eighth of the working space. */
  private static final int WORK_DIVISOR = 256;

  private long lastProgress;
  private long maxMemtableBytes;
  private long untilNanos = Long.MIN_VALUE;

  /**
   * @param progress changes with each finished table, and when a compaction becomes due
   * @param workBytes the disk space that flushes and compactions need
   */
  boolean isAhead(long nowNanos, long progress, long memtableBytes, long workBytes) {
    if (progress != lastProgress) {
      lastProgress = progress;
      maxMemtableBytes = memtableBytes + workBytes / WORK_DIVISOR;
      untilNanos = nowNanos + TIMEOUT_NANOS;
    }
    return nowNanos < untilNanos && memtableBytes > maxMemtableBytes;
  }
}
