package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * What recovery and the open log share.
 *
 * @param batch the buffer for writes
 * @param window the buffer for reads
 */
record LogContext(
    Config config,
    Disk disk,
    Sectors sectors,
    ByteBuffer batch,
    ByteBuffer window,
    WalListener listener,
    RepairTracker repairs,
    Halt halt) {

  int segmentBytes() {
    return config.limits().walSegmentBytes();
  }

  int maxBatchBytes() {
    return Math.min(config.memory().chunkBytes(), segmentBytes()) & -Sectors.BLOCK_BYTES;
  }
}
