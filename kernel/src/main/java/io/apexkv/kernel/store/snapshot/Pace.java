package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.wal.LogGauge;
import java.util.function.LongSupplier;

/**
 * How much of the disk a snapshot gets while it is saved, sent or fetched. While the log is silent,
 * the disk is free. Otherwise each byte of log earns the snapshot one byte, and more as the log's
 * room is used up, so that the snapshot is done first. Only bytes count, never measured time.
 */
public final class Pace {

  /** Shares are counted in parts of so many, since the kernel has no fractions. */
  private static final long PARTS = 1024;

  private static final long MOST_PARTS = 1024 * PARTS;

  /**
   * What was earned and not used is kept up to a large batch of the log, and no burst is longer.
   */
  private static final long MOST_EARNED_BYTES = 4 << 20;

  /** The shortest paced step is {@link Knob#SNAPSHOT_SAVE_BYTES} divided by this. */
  private static final int MIN_STEP_DIVISOR = 4;

  private static final int STEP_BYTES_PER_LOG_BYTE = 4;

  private final LogGauge log;
  private final LongSupplier mostLogBytes;
  private long loggedBytes;
  private long earnedBytes;
  private long loggedAtStepBytes;

  private Pace(LogGauge log, LongSupplier mostLogBytes) {
    this.log = log;
    this.mostLogBytes = mostLogBytes;
  }

  /** A save must end before the log is full. */
  static Pace ofSave(LogGauge log) {
    return new Pace(log, log::budgetBytes);
  }

  /** A transfer must end before its snapshot is replaced. */
  public static Pace ofTransfer(LogGauge log) {
    return new Pace(log, log::mostKeptBytes);
  }

  /**
   * Whether the snapshot may use the disk now; ask again whenever the log has moved.
   *
   * @param leftBytes what it still has to read or write
   */
  public boolean allows(long leftBytes) {
    long bytes = Math.min(MOST_EARNED_BYTES, log.writtenBytes() - loggedBytes);
    loggedBytes = log.writtenBytes();
    long roomBytes = Math.max(1, mostLogBytes.getAsLong() - log.usedBytes());
    long moreParts = Math.min(MOST_PARTS, 2 * PARTS * leftBytes / roomBytes);
    earnedBytes = Math.min(MOST_EARNED_BYTES, earnedBytes + bytes + bytes * moreParts / PARTS);
    if (!log.isWriting()) {
      earnedBytes = Math.max(1, earnedBytes);
    }
    return earnedBytes > 0;
  }

  /**
   * Limits what this flush saves or loads of a snapshot, because requests wait for the flush. The
   * limit grows with the write rate, so that a replica also catches up under full load.
   */
  int nextStepBytes(Knobs knobs) {
    long bytes = log.writtenBytes() - loggedAtStepBytes;
    loggedAtStepBytes = log.writtenBytes();
    int minBytes = Math.ceilDiv(knobs.get(Knob.SNAPSHOT_SAVE_BYTES), MIN_STEP_DIVISOR);
    return Math.clamp(STEP_BYTES_PER_LOG_BYTE * bytes, minBytes, Integer.MAX_VALUE);
  }

  /** Starts counting for {@link #nextStepBytes}. */
  void beginSteps() {
    loggedAtStepBytes = log.writtenBytes();
  }

  /** The snapshot reads or writes so many bytes. */
  public void used(int bytes) {
    earnedBytes -= bytes;
  }
}
