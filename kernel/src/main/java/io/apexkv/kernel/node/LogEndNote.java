package io.apexkv.kernel.node;

import io.apexkv.kernel.store.wal.SuperblockNotes;

/**
 * Tells the superblock soon how far the log is durable. Until then, last batches that a device
 * drops look as if they were never written. No request waits for this.
 */
final class LogEndNote {

  /** The note follows the last batch by so much, or else the oldest that it lacks. */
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
