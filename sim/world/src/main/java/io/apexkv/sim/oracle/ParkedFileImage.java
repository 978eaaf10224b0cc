package io.apexkv.sim.oracle;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.disk.DiskSectors;
import io.apexkv.sim.disk.DurableImage;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A parked file (log entries moved out of the shared WAL), parsed from a node's durable image. It
 * relies only on {@code docs/reference/disk-format.md}.
 */
final class ParkedFileImage {

  private static final int MAGIC = 0x4150584C; // "APXL"
  private static final int ENTRY_HEADER_BYTES = 24;
  private static final int PLACEHOLDER = 9;
  private static final long HOLE = -1;

  final long life;
  final long firstIndex;
  final long termBefore;
  private final long[] terms;

  /** The checksum of each entry; {@link #HOLE} for a placeholder. */
  private final long[] checksums;

  private ParkedFileImage(ByteBuffer header, ByteBuffer entries) {
    life = header.getLong(16);
    firstIndex = header.getLong(24);
    termBefore = header.getLong(32);
    terms = new long[header.getInt(40)];
    checksums = new long[terms.length];
    CRC32C crc = new CRC32C();
    int at = 0;
    for (int i = 0; i < terms.length; i++) {
      int bytes = ENTRY_HEADER_BYTES + entries.getInt(at);
      crc.reset();
      crc.update(entries.slice(at, bytes));
      terms[i] = entries.getLong(at + 8);
      checksums[i] = entries.get(at + 4) == PLACEHOLDER ? HOLE : crc.getValue();
      at += bytes;
    }
  }

  /** The group of a parked file; -1 for a file of another kind. */
  static long group(FileId file) {
    return file.kind() == FileId.Kind.PARKED ? file.id() >>> 32 : -1;
  }

  /** Parses a file; null unless it is intact. It has the sector layout of a snapshot. */
  static @Nullable ParkedFileImage read(DiskSectors sectors, DurableImage image, FileId file) {
    if (image.sizeBytes(file) <= 0
        || !sectors.readSnapshotHeader(image, file)
        || sectors.payload().getInt(0) != MAGIC) {
      return null;
    }
    ByteBuffer header = sectors.payload();
    return sectors.readSnapshot(image, file, sectors.snapshotSequence(), header.getInt(44))
        ? new ParkedFileImage(header, sectors.payload())
        : null;
  }

  /** The file of a group's life that has an entry with this index and term, or null. */
  static @Nullable ParkedFileImage find(
      DiskSectors sectors, DurableImage image, int group, long life, long index, long term) {
    for (FileId file : image.expectedFiles()) {
      ParkedFileImage parked = group(file) == group ? read(sectors, image, file) : null;
      if (parked != null && parked.life == life && parked.has(index, term)) {
        return parked;
      }
    }
    return null;
  }

  private boolean has(long index, long term) {
    return index >= firstIndex && index <= lastIndex() && terms[(int) (index - firstIndex)] == term;
  }

  long lastIndex() {
    return firstIndex + terms.length - 1;
  }

  /**
   * Adds its entries up to an index to a log that ends before the first one. A placeholder stands
   * for the entry that another log has at its index and term. It stops at one that no log has.
   */
  void appendTo(LogChain log, long lastIndex, int group, DiskLog.Histories histories) {
    for (int i = 0; firstIndex + i <= lastIndex; i++) {
      if (checksums[i] != HOLE) {
        log.append(terms[i], checksums[i]);
        continue;
      }
      LogChain other = histories.with(group, firstIndex + i, terms[i]);
      if (other == null || !other.agrees(log, log.last())) {
        return;
      }
      log.appendFrom(other);
    }
  }
}
