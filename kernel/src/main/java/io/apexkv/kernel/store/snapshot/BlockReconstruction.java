package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * Reconstructs the corrupt sectors of one snapshot block, by XOR of its stripe's {@link
 * SnapshotParity parity} and other blocks. The caller reads these blocks one at a time.
 */
final class BlockReconstruction {

  private final long blockOffset;
  private final int corruptSectors;
  private final long payloadEnd;
  private final int stride;
  private final ByteBuffer block = ByteBuffer.allocate(Sectors.BLOCK_BYTES);
  private long nextOffset;

  /**
   * Starts with the parity block, so that a snapshot without parity fails at once.
   *
   * @param corruptSectors one bit for each sector of the block
   * @param read has the block as it was read, at its front
   */
  BlockReconstruction(long blockOffset, int corruptSectors, ByteBuffer read, long payloadEnd) {
    this.blockOffset = blockOffset;
    this.corruptSectors = corruptSectors;
    this.payloadEnd = payloadEnd;
    stride = SnapshotParity.bytes(payloadEnd);
    nextOffset = payloadEnd + (blockOffset - SnapshotWriter.PAYLOAD_AT) % stride;
    xor(read, ~corruptSectors);
  }

  /** The sectors that must be intact in every other block of the stripe, one bit each. */
  int corruptSectors() {
    return corruptSectors;
  }

  /** The file offset of the block to read next. */
  long nextOffset() {
    return nextOffset;
  }

  /** Adds the block at {@link #nextOffset}. Returns whether the stripe is complete. */
  boolean add(ByteBuffer read) {
    xor(read, corruptSectors);
    nextOffset += nextOffset < payloadEnd ? stride : SnapshotWriter.PAYLOAD_AT - payloadEnd;
    if (nextOffset == blockOffset) {
      nextOffset += stride;
    }
    return nextOffset >= payloadEnd;
  }

  /** The reconstructed block. Its stamps are meaningless. */
  ByteBuffer block() {
    return block;
  }

  private void xor(ByteBuffer read, int sectors) {
    for (int at = 0; at < Sectors.BLOCK_BYTES; at += Long.BYTES) {
      if ((sectors & (1 << (at / Sectors.SECTOR_BYTES))) != 0) {
        block.putLong(at, block.getLong(at) ^ read.getLong(at));
      }
    }
  }
}
