package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.FileImage;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What one file of the superblock says. {@link SuperblockFiles} judges both.
 *
 * @param bytes its size, -1 if it is missing. With a wrong size, both slots count as empty
 * @param even what is in the first slot: copies with even sequences
 * @param odd what is in the second one
 */
public record SuperblockFile(long bytes, SuperblockSlot even, SuperblockSlot odd) {

  /** A file that the device can't read. */
  public static final SuperblockFile UNREADABLE =
      new SuperblockFile(
          Superblock.FILE_BYTES, SuperblockSlot.unreadable(0), SuperblockSlot.unreadable(1));

  /** Reads a whole file of {@link Superblock#FILE_BYTES}; the buffer's content is used up. */
  public static SuperblockFile read(ByteBuffer file) {
    return new SuperblockFile(
        Superblock.FILE_BYTES,
        SuperblockSlot.decode(file, 0, 0),
        SuperblockSlot.decode(file, Superblock.SLOT_BYTES, 1));
  }

  static SuperblockFile read(FileImage image, FileId file) {
    if (image.bytes(file) != Superblock.FILE_BYTES) {
      return ofWrongSize(image.bytes(file));
    }
    ByteBuffer whole = ByteBuffer.allocate(Superblock.FILE_BYTES);
    image.read(file, 0, whole, 0, Superblock.FILE_BYTES);
    return read(whole);
  }

  /** A file that is not read; -1 bytes if it is missing. */
  public static SuperblockFile ofWrongSize(long bytes) {
    return new SuperblockFile(bytes, SuperblockSlot.EMPTY, SuperblockSlot.EMPTY);
  }

  boolean hasItsSize() {
    return bytes == Superblock.FILE_BYTES;
  }

  /** The newest intact copy, or null if there is none. */
  public @Nullable Superblock newest() {
    return even.sequence() > odd.sequence() ? even.copy() : odd.copy();
  }

  /** The sequence of that copy, or 0. */
  public long sequence() {
    return Math.max(even.sequence(), odd.sequence());
  }

  long highestSequence() {
    return Math.max(even.highestSequence(), odd.highestSequence());
  }

  /** The slot that a copy with this sequence is written to. */
  SuperblockSlot slotOf(long sequence) {
    return Superblock.slotOffset(sequence) == 0 ? even : odd;
  }

  /** The version of an intact copy that this program can't read, or 0. */
  public int otherVersion() {
    return Math.max(even.otherVersion(), odd.otherVersion());
  }

  /** What is wrong with this file, which has this name. */
  public List<DamagedRange> damages(FileId file) {
    List<DamagedRange> damages = new ArrayList<>();
    if (!hasItsSize()) {
      String wrongSize = "The file has " + bytes + " bytes, expected " + Superblock.FILE_BYTES;
      damages.add(new DamagedRange(file, 0, 0, bytes < 0 ? "The file is missing" : wrongSize));
    }
    for (SuperblockSlot slot : List.of(even, odd)) {
      if (slot.damagedAt() >= 0) {
        damages.add(
            new DamagedRange(file, slot.damagedAt(), Sectors.SECTOR_BYTES, DamagedRange.DAMAGED));
      }
    }
    return damages;
  }
}
