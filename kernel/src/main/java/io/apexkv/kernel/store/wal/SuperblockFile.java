package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * What a superblock's file says, for those who must know whose directory it is before they can make
 * a kernel. The kernel reads it again and judges it fully.
 *
 * @param even what is in the first slot: copies with even sequences
 * @param odd what is in the second one
 */
public record SuperblockFile(SuperblockSlot even, SuperblockSlot odd) {

  /** Reads a whole file of {@link Superblock#FILE_BYTES}; the buffer's content is used up. */
  public static SuperblockFile read(ByteBuffer file) {
    return new SuperblockFile(
        SuperblockSlot.decode(file, 0, 0), SuperblockSlot.decode(file, Superblock.SLOT_BYTES, 1));
  }

  /** The newest intact copy, or null if there is none. */
  public @Nullable Superblock newest() {
    return even.sequence() > odd.sequence() ? even.copy() : odd.copy();
  }

  /** The sequence of the copy that is written next. */
  public long nextSequence() {
    return SuperblockStore.nextSequence(
        Math.max(even.sequence(), odd.sequence()),
        Math.max(even.highestSequence(), odd.highestSequence()));
  }

  /** The version of an intact copy that this program can't read, or 0. */
  public int otherVersion() {
    return Math.max(even.otherVersion(), odd.otherVersion());
  }
}
