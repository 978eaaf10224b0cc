package io.apexkv.kernel.store.lsm.sstable;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * Locates the secondary index of an SSTable. Its entries are items without values, in the order of
 * the {@link KeySchema}. Each index block is framed as a row, and padded with zeros.
 *
 * @param offset the start of the first block
 * @param end the end of the last block, which may be shorter
 * @param liveOffset all entries before this offset are stale
 * @param liveMillis no later entry expires before this time
 * @param renewFromMillis with {@code renewToMillis}, bounds the expiry times of leased keys and
 *     locks
 */
public record SecondaryIndex(
    int offset,
    int end,
    int liveOffset,
    long liveMillis,
    long renewFromMillis,
    long renewToMillis) {

  public static final SecondaryIndex NONE =
      new SecondaryIndex(0, 0, 0, Items.NEVER, Items.NEVER, 0);

  /** The longest index entry fits. */
  public static final int BLOCK_BYTES = 2 * SsTable.PAGE_BYTES;

  /** The references in a stored block of an indirect index: an item's offset u32 and bytes u32. */
  public static final int REFERENCES = 16;

  public static final int REFERENCE_BYTES = 2 * Integer.BYTES;

  public static final int INDIRECT_BLOCK_BYTES = REFERENCES * REFERENCE_BYTES;

  public int blocks() {
    return Math.ceilDiv(end - offset, BLOCK_BYTES);
  }

  /** The number of the block that an offset is in. */
  public int blockOf(int at) {
    return (at - offset) / BLOCK_BYTES;
  }

  public int blockOffset(int block) {
    return offset + block * BLOCK_BYTES;
  }

  /** Where an indirect index stores the references of a block. They share a single row. */
  public int referencesOffset(int block) {
    return offset + Items.HEADER_BYTES + block * INDIRECT_BLOCK_BYTES;
  }

  public int blockBytes(int block) {
    return Math.min(BLOCK_BYTES, end - blockOffset(block));
  }

  /** Whether an entry starts at an offset, and not padding or the end of the block. */
  public static boolean hasEntry(ByteBuffer buffer, int at, int blockEnd) {
    return blockEnd - at >= Items.HEADER_BYTES && buffer.getShort(at) != 0;
  }

  public SecondaryIndex from(int newOffset, long newMillis) {
    return new SecondaryIndex(offset, end, newOffset, newMillis, renewFromMillis, renewToMillis);
  }

  public boolean mayHaveRenewables(long fromMillis, long toMillis) {
    return Math.max(fromMillis, renewFromMillis) <= Math.min(toMillis, renewToMillis);
  }

  public static boolean isRenewable(ValueRef entry) {
    return entry.created() == 1;
  }
}
