package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * Finds the first item that starts in each block of a snapshot. The block's sector numbers record
 * that boundary, so a salvage can resume after a corrupt block and never mistakes a value for
 * items.
 */
final class ItemBoundaries {
  /** The header sector's byte that is 1 if the file records boundaries. */
  static final int FLAG_AT = SnapshotHeader.BYTES - 1;

  static final int NONE = -1;

  private static final int SHIFT = 20;

  /** The front of an item's header, which determines its size. It may span two blocks. */
  private final ByteBuffer lengths = ByteBuffer.allocate(Short.BYTES + Integer.BYTES);

  /** The payload offset of the item whose lengths are being read. */
  private long itemOffset = Long.MAX_VALUE;

  private long scannedBytes;

  /** Must be called before the block of this payload offset is scanned. */
  void setFirstItem(long payloadOffset) {
    itemOffset = payloadOffset;
  }

  /** Scans the payload's next block, and returns what to add to its sector numbers. */
  int scan(ByteBuffer buffer, int block) {
    long start = scannedBytes;
    scannedBytes += Sectors.payloadCapacity(Sectors.BLOCK_BYTES);
    int first = NONE;
    while (itemOffset + lengths.position() < scannedBytes) {
      int at = (int) (itemOffset + lengths.position() - start);
      if (first == NONE && lengths.position() == 0) {
        first = at;
      }
      if (!lengths.put(buffer.get(block + Sectors.placeOf(at))).hasRemaining()) {
        // A peer's payload is not verified yet, so its lengths may be negative.
        itemOffset += Math.max(Items.HEADER_BYTES, Items.bytes(lengths.clear(), 0));
      }
    }
    return (first + 1) << SHIFT;
  }

  /** Whether a sector number, without its boundary, belongs to a file offset. */
  static boolean isNumberOf(int number, long fileOffset) {
    return (number - fileOffset / Sectors.SECTOR_BYTES) % (1 << SHIFT) == 0;
  }

  /** The offset of the first item in the payload of a sector's block, or {@link #NONE}. */
  static int firstItem(int number, long fileOffset) {
    return ((number - (int) (fileOffset / Sectors.SECTOR_BYTES)) >>> SHIFT) - 1;
  }
}
