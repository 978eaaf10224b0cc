package io.apexkv.tools.chaos;

import static io.apexkv.kernel.store.io.Sectors.SECTOR_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/** The kinds of file corruption that {@code apex chaos --disks} injects. */
enum FileCorruption {
  /** One bit of a sector changes. */
  FLIP,
  /** A sector becomes zeros. */
  ZERO,
  /** Two sectors are swapped. */
  SWAP,
  /** The file ends inside a sector. */
  TRUNCATE,
  /** The file is gone. */
  DELETE;

  /**
   * Corrupts the sector at an offset, and syncs the file.
   *
   * @param otherOffset the second sector of a swap
   * @param bit the bit of the sector to flip, or to truncate at
   * @throws IOException also if the file is missing or too short
   */
  void apply(Path file, long offset, long otherOffset, int bit) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer sector = read(channel, offset);
      int at = bit / Byte.SIZE;
      switch (this) {
        case FLIP -> channel.write(sector.put(at, flipped(sector.get(at), bit)), offset);
        case ZERO -> channel.write(ByteBuffer.allocate(SECTOR_BYTES), offset);
        case SWAP -> {
          channel.write(read(channel, otherOffset), offset);
          channel.write(sector, otherOffset);
        }
        case TRUNCATE -> channel.truncate(offset + at);
        case DELETE -> Files.delete(file);
      }
      channel.force(true);
    }
  }

  private static byte flipped(byte old, int bit) {
    return (byte) (old ^ (1 << (bit % Byte.SIZE)));
  }

  /** The sector at an offset. */
  static ByteBuffer read(Path file, long offset) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      return read(channel, offset);
    }
  }

  private static ByteBuffer read(FileChannel channel, long offset) throws IOException {
    ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
    if (channel.read(sector, offset) < SECTOR_BYTES) {
      throw new IOException("the file has no sector at " + offset);
    }
    return sector.flip();
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
