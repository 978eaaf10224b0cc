package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * The header block of a {@linkplain ParkedFiles parked log file}. Consecutive entries of one group
 * follow it.
 *
 * @param sequence of all sectors of the file
 * @param life of the replica whose log had the entries
 * @param termBefore of the entry before the first one
 * @param bytes of all entries
 */
public record ParkedHeader(
    FileId file, long sequence, long life, long firstIndex, long termBefore, int count, int bytes) {

  /** Where in the file the entries begin. */
  static final int ENTRIES_AT = Sectors.BLOCK_BYTES;

  private static final int MAGIC = 0x4150584C; // "APXL"
  private static final int VERSION = 1;
  private static final int NUMBER_BITS = 32;

  /** A group's file with a number; a later file has a higher one. */
  static FileId file(long group, long number) {
    return new FileId(FileId.Kind.PARKED, group << NUMBER_BITS | number);
  }

  /** The group whose entries a parked file has. */
  public static long group(FileId file) {
    return file.id() >>> NUMBER_BITS;
  }

  static long number(FileId file) {
    return file.id() & ((1L << NUMBER_BITS) - 1);
  }

  /** The header in a buffer that begins with a file's first sector; null if there is none. */
  static @Nullable ParkedHeader decode(Sectors sectors, FileId file, ByteBuffer block) {
    boolean isHeader =
        sectors.classify(file, 0, block, 0) == Sectors.Kind.VALID
            && block.getInt(0) == MAGIC
            && block.getShort(4) == VERSION
            && block.getLong(8) == group(file)
            && block.getLong(24) > 0
            && block.getInt(40) > 0
            && block.getInt(44) > 0
            && block.getInt(44) <= 1 << 30;
    if (!isHeader) {
      return null;
    }
    sectors.accept(file, 0, block, 0, Sectors.SECTOR_BYTES);
    return new ParkedHeader(
        file,
        Sectors.sequence(block, 0),
        block.getLong(16),
        block.getLong(24),
        block.getLong(32),
        block.getInt(40),
        block.getInt(44));
  }

  /** Makes the file's first block at the front of a buffer. */
  void encode(Sectors sectors, ByteBuffer block) {
    Sectors.pad(block, 0, ENTRIES_AT, 0);
    block.putInt(0, MAGIC).putShort(4, (short) VERSION).putLong(8, group(file));
    block.putLong(16, life).putLong(24, firstIndex).putLong(32, termBefore);
    block.putInt(40, count).putInt(44, bytes);
    sectors.stamp(file, 0, block, 0, ENTRIES_AT, sequence, 0);
  }

  public long lastIndex() {
    return firstIndex + count - 1;
  }

  /** Bytes of the entries on disk. */
  int sectoredBytes() {
    return Sectors.sectoredBytes(bytes);
  }

  public long fileBytes() {
    return (long) ENTRIES_AT + sectoredBytes();
  }

  /**
   * Whether a sector that was read from an offset of the file is what was written there. A crash
   * may have left zeros in the header's block, after its first sector.
   */
  boolean verifies(Sectors sectors, long fileOffset, ByteBuffer buffer, int at) {
    return switch (sectors.classify(file, fileOffset, buffer, at)) {
      case VALID -> Sectors.sequence(buffer, at) == sequence;
      case ZERO -> fileOffset > 0 && fileOffset < ENTRIES_AT;
      case INVALID -> false;
    };
  }

  /**
   * Verifies the sectors at the front of a buffer, and moves their payloads together.
   *
   * @param fileOffset from where they were read
   * @return the offset in the file of the first one that is damaged; -1 if none is
   */
  long open(Sectors sectors, long fileOffset, ByteBuffer buffer, int length) {
    for (int at = 0; at < length; at += Sectors.SECTOR_BYTES) {
      if (!verifies(sectors, fileOffset + at, buffer, at)) {
        return fileOffset + at;
      }
    }
    sectors.accept(file, fileOffset, buffer, 0, length);
    Sectors.compact(buffer, 0, length);
    return -1;
  }
}
