package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/**
 * What one slot of the superblock holds.
 *
 * @param copy the intact copy, or null
 * @param otherVersion the version of an intact copy that this program can't read, or 0
 * @param damagedAt where in the file the first sector is that is neither zero nor valid, which no
 *     crash leaves; -1 if there is none
 * @param zerosAt where in the file the first sector of zeros is; -1 if there is none
 * @param highestSequence the highest that any valid sector states, 0 if there is none; a later copy
 *     must be above it, so that it can't complete itself with sectors of a torn one
 * @param mayHideCopy whether the damage may have destroyed a copy that was written whole
 * @param mayBeErased whether zeros may have done that. A crash leaves the same in a slot that was
 *     not filled with {@linkplain Sectors#blanks blanks}
 */
public record SuperblockSlot(
    @Nullable Superblock copy,
    int otherVersion,
    long damagedAt,
    long zerosAt,
    long highestSequence,
    boolean mayHideCopy,
    boolean mayBeErased) {

  /** A slot of zeros. */
  static final SuperblockSlot EMPTY = new SuperblockSlot(null, 0, -1, -1, 0, false, false);

  /** A slot that the device can't read. */
  static SuperblockSlot unreadable(int slot) {
    return new SuperblockSlot(null, 0, (long) slot * Superblock.SLOT_BYTES, -1, 0, true, false);
  }

  /** Reads a slot of {@link Superblock#SLOT_BYTES} bytes; the buffer's content is used up. */
  public static SuperblockSlot decode(ByteBuffer buffer, int offset, int slot) {
    return decode(buffer, offset, slot, _ -> {});
  }

  /** Also reports the length of a verified copy, before that copy is decoded. */
  static SuperblockSlot decode(ByteBuffer buffer, int offset, int slot, IntConsumer accepted) {
    Sectors sectors = Sectors.ofSuperblock();
    long fileOffset = (long) slot * Superblock.SLOT_BYTES;
    long sequence = Sectors.sequence(buffer, offset);
    long highestSequence = 0;
    long damagedAt = -1;
    long zerosAt = -1;
    int ofFirst = 0; // leading sectors that are of one copy, in order
    for (int at = 0; at < Superblock.SLOT_BYTES; at += Sectors.SECTOR_BYTES) {
      int sector = offset + at;
      Sectors.Kind kind = sectors.classify(Superblock.FILE, fileOffset + at, buffer, sector);
      if (kind == Sectors.Kind.INVALID && damagedAt < 0) {
        damagedAt = fileOffset + at;
      }
      if (kind == Sectors.Kind.ZERO && zerosAt < 0) {
        zerosAt = fileOffset + at;
      }
      if (kind != Sectors.Kind.VALID) {
        continue;
      }
      highestSequence = Math.max(highestSequence, Sectors.sequence(buffer, sector));
      boolean next =
          at == ofFirst * Sectors.SECTOR_BYTES
              && Sectors.number(buffer, sector) == ofFirst
              && Sectors.sequence(buffer, sector) == sequence;
      ofFirst += next ? 1 : 0;
    }
    return content(
        buffer, offset, sequence, ofFirst, damagedAt, zerosAt, highestSequence, accepted);
  }

  private static SuperblockSlot content(
      ByteBuffer buffer,
      int offset,
      long sequence,
      int sectorCount,
      long damagedAt,
      long zerosAt,
      long highestSequence,
      IntConsumer accepted) {
    int contentBytes = buffer.getInt(offset + 8);
    boolean begins =
        sectorCount > 0
            && buffer.getInt(offset) == Superblock.MAGIC
            && contentBytes >= Superblock.VERSIONED_BYTES
            && contentBytes <= Sectors.payloadCapacity(Superblock.SLOT_BYTES);
    int copyBytes = begins ? Sectors.sectoredBytes(contentBytes) : Superblock.SLOT_BYTES;
    boolean whole = begins && copyBytes <= sectorCount * Sectors.SECTOR_BYTES;
    boolean mayHideCopy = damagedAt >= 0 && damagedAt % Superblock.SLOT_BYTES < copyBytes;
    boolean mayBeErased =
        zerosAt >= 0
            && zerosAt % Superblock.SLOT_BYTES < (begins ? copyBytes : Sectors.SECTOR_BYTES);
    int version = buffer.getShort(offset + 4) & 0xFFFF;
    if (whole && (version < Superblock.VERSION || version > Superblock.NEWEST_VERSION)) {
      return new SuperblockSlot(
          null, version, damagedAt, zerosAt, highestSequence, mayHideCopy, mayBeErased);
    }
    Superblock copy = null;
    if (whole && contentBytes >= Superblock.HEADER_BYTES) {
      accepted.accept(copyBytes);
      Sectors.compact(buffer, offset, copyBytes);
      copy = Superblock.decodePayload(buffer, offset, contentBytes);
    }
    boolean intact = copy != null && copy.sequence() == sequence;
    return new SuperblockSlot(
        intact ? copy : null, 0, damagedAt, zerosAt, highestSequence, mayHideCopy, mayBeErased);
  }

  /** The sequence of the intact copy, 0 if there is none. */
  long sequence() {
    return copy == null ? 0 : copy.sequence();
  }
}
