package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.store.wal.LogGauge;
import org.junit.jupiter.api.Test;

final class PaceTest implements LogGauge {
  private static final int PIECE_BYTES = 256 << 10;
  private static final long GIB = 1L << 30;

  private final Pace pace = Pace.ofTransfer(this);
  private long logBytes;
  private boolean isWriting = true;

  /** What a busy log writes until a snapshot is done. */
  private long logDuring(long snapshotBytes, int batchBytes) {
    long before = logBytes;
    for (long left = snapshotBytes; left > 0; ) {
      if (pace.allows(left)) {
        pace.used(PIECE_BYTES);
        left -= PIECE_BYTES;
      } else {
        logBytes += batchBytes;
      }
    }
    return logBytes - before;
  }

  @Test
  void aSmallSnapshotGetsAsMuchAsTheLogWhateverTheSizeOfItsBatches() {
    assertEquals(64 << 20, (double) logDuring(64 << 20, 4096), 2 << 20);
    assertEquals(64 << 20, (double) logDuring(64 << 20, 1 << 20), 2 << 20);
  }

  @Test
  void aSnapshotThatIsLargerThanTheLogIsDoneBeforeTheLogIsFull() {
    assertTrue(logDuring(20 * GIB, PIECE_BYTES) < mostKeptBytes());
  }

  @Test
  void stepsGrowWithTheWriteRate() {
    logBytes = GIB;
    pace.beginSteps();
    assertEquals(32 << 10, pace.nextStepBytes(Knobs.DEFAULT));
    logBytes += 64 << 10;
    assertEquals(256 << 10, pace.nextStepBytes(Knobs.DEFAULT));
    assertEquals(32 << 10, pace.nextStepBytes(Knobs.DEFAULT));
    assertEquals(1, pace.nextStepBytes(Knobs.DEFAULT.with(Knob.SNAPSHOT_SAVE_BYTES, 1)));
  }

  @Test
  void aSilentLogLeavesTheDiskFreeAndNothingIsOwedForThat() {
    isWriting = false;
    assertEquals(0, logDuring(GIB, 4096));
    isWriting = true;
    assertTrue(logDuring(PIECE_BYTES, 4096) <= PIECE_BYTES);
  }

  @Override
  public long usedBytes() {
    return logBytes;
  }

  @Override
  public long writtenBytes() {
    return logBytes;
  }

  @Override
  public long budgetBytes() {
    return 8 * GIB;
  }

  @Override
  public long mostKeptBytes() {
    return 6 * GIB;
  }

  @Override
  public boolean isWriting() {
    return isWriting;
  }
}
