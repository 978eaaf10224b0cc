package io.apexkv.kernel.node;

import io.apexkv.kernel.store.superblock.SuperblockNotes;

/**
 * Records the durable end of the WAL in the superblock, in the background. Until then, final
 * batches that a device loses look as if they were never written.
 */
final class LogEndCheckpoint {

  /**
   * The checkpoint's delay after the last batch, and its maximum after the oldest unrecorded one.
   */
  private static final long QUIET_NANOS = 100_000_000L;

  private static final long BUSY_NANOS = 1_000_000_000L;

  /** The last batch as of the last flush; 0 if the superblock had it. */
  private long batch;

  private long latestNanos;
  private long dueNanos = Long.MAX_VALUE;

  void flush(long nowNanos, SuperblockNotes notes) {
    long unnoted = notes.unnotedBatch();
    if (unnoted != batch) {
      latestNanos = batch == 0 ? nowNanos + BUSY_NANOS : latestNanos;
      dueNanos = unnoted == 0 ? Long.MAX_VALUE : Math.min(latestNanos, nowNanos + QUIET_NANOS);
      batch = unnoted;
    }
    if (nowNanos >= dueNanos) {
      notes.noteLastBatch();
      batch = 0;
      dueNanos = Long.MAX_VALUE;
    }
  }

  long nextDeadlineNanos() {
    return dueNanos;
  }
}
