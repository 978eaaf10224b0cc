package io.apexkv.server.migration;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.offline.StoppedFiles;
import java.nio.ByteBuffer;

/**
 * Reads the chain of intact batches in a disk format 1 WAL, then checks every later sector.
 *
 * <p>At most one batch was in flight. So after the chain a crash leaves only zeros, stale sectors,
 * and a torn batch that was never acknowledged. Everything else is corruption.
 */
final class V1BatchReader {

  private static final int MAGIC = 0x41505842; // "APXB"
  private static final int HEADER_BYTES = 64;
  private static final int DIRECTORY_ROW_BYTES = 32;
  private static final int WINDOW_BYTES = 1 << 20;

  /** A sequence has the boot counter above these bits, and counts that boot's batches in them. */
  private static final int BOOT_SHIFT = 40;

  /** A batch's position in the WAL. All zeros before the first batch. */
  private record BatchPosition(long sequence, long segment, int offset, int bytes) {}

  private final StoppedFiles files;
  private final V1Superblock superblock;
  private final Sectors sectors;
  private final long segmentBytes;

  private ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES);
  private BatchPosition last = new BatchPosition(0, 0, 0, 0);

  V1BatchReader(StoppedFiles files, V1Superblock superblock) throws V1CorruptionException {
    this.files = files;
    this.superblock = superblock;
    sectors = Sectors.ofLog(superblock.cluster(), superblock.node());
    segmentBytes = files.bytes(file(1));
    requireSegments();
  }

  private void requireSegments() throws V1CorruptionException {
    for (long segment = 1; segment <= superblock.lastSegment(); segment++) {
      long bytes = files.bytes(file(segment));
      if (bytes < 0) {
        throw new V1CorruptionException(name(segment) + " is missing");
      }
      if (bytes == 0 || bytes % Sectors.BLOCK_BYTES != 0) {
        throw new V1CorruptionException(name(segment) + " is cut off after " + bytes + " bytes");
      }
      if (bytes != segmentBytes) {
        throw new V1CorruptionException(
            "%s has %d bytes, but %s has %d"
                .formatted(name(segment), bytes, name(1), segmentBytes));
      }
    }
  }

  /** The records of the next batch, valid until the next call; null at the end of the chain. */
  @Nullable
  ByteBuffer next() throws V1CorruptionException {
    ByteBuffer records = successorAt(endSegment(), endOffset());
    return records != null ? records : successorAt(endSegment() + 1, 0);
  }

  /** How far the chain was followed, in bytes of the log. */
  long doneBytes() {
    return (endSegment() - 1) * segmentBytes + endOffset();
  }

  /** Damage in the last batch that was read, though its checksums are right. */
  V1CorruptionException contradiction(String found) {
    return new V1CorruptionException(file(last.segment), last.offset, found);
  }

  private long endSegment() {
    return Math.max(1, last.segment);
  }

  private int endOffset() {
    return last.offset + last.bytes;
  }

  private @Nullable ByteBuffer successorAt(long segment, int offset) throws V1CorruptionException {
    if (segment > superblock.lastSegment() || offset == segmentBytes) {
      return null;
    }
    read(segment, offset, Sectors.BLOCK_BYTES);
    long sequence = Sectors.sequence(window, 0);
    if (sequence <= last.sequence || !belongs(segment, offset, 0, sequence) || !linksToLast(0)) {
      return null;
    }
    int contentBytes = window.getInt(8);
    long recordsAt = HEADER_BYTES + DIRECTORY_ROW_BYTES * Integer.toUnsignedLong(window.getInt(56));
    boolean isConsistent =
        window.getInt(0) == MAGIC
            && window.getShort(4) == V1Superblock.VERSION
            && window.getLong(16) == sequence
            && window.getLong(48) == segment
            && recordsAt <= contentBytes
            && contentBytes <= 1 << 30;
    if (!isConsistent) {
      throw new V1CorruptionException(file(segment), offset, "a batch that contradicts itself");
    }
    int bytes = Sectors.sectoredBytes(contentBytes);
    if (offset + (long) bytes > segmentBytes) {
      throw new V1CorruptionException(
          name(segment) + " is cut off in the batch at offset " + offset);
    }
    if (bytes > Sectors.BLOCK_BYTES) {
      read(segment, offset, bytes);
    }
    for (int at = Sectors.SECTOR_BYTES; at < bytes; at += Sectors.SECTOR_BYTES) {
      if (!belongs(segment, offset, at, sequence)) {
        return null;
      }
    }
    last = new BatchPosition(sequence, segment, offset, bytes);
    ByteBuffer content = ByteBuffer.allocate(contentBytes);
    Sectors.gather(window, contentBytes, content, 0);
    return content.position((int) recordsAt);
  }

  /** Whether a sector of the window is intact, and has its place in the batch that begins there. */
  private boolean belongs(long segment, int batchOffset, int at, long sequence) {
    return sectors.classify(file(segment), (long) batchOffset + at, window, at)
            == Sectors.Kind.VALID
        && Sectors.sequence(window, at) == sequence
        && Sectors.number(window, at) == at / Sectors.SECTOR_BYTES;
  }

  private boolean linksToLast(int header) {
    return last.equals(
        new BatchPosition(
            window.getLong(header + 24),
            window.getLong(header + 32),
            window.getInt(header + 40),
            window.getInt(header + 44)));
  }

  /** Verifies that no durable data follows the end of the chain. */
  void requireEnd() throws V1CorruptionException {
    for (FileId file : files.sizes().keySet()) {
      if (file.kind() == FileId.Kind.WAL && file.id() >= endSegment()) {
        checkTail(file.id(), file.id() == endSegment() ? endOffset() : 0);
      }
    }
    if (last.sequence < superblock.durableSequence()) {
      throw new V1CorruptionException(
          "the log has lost its end: the superblock names a later batch");
    }
    // No file says how long a segment was. But a node added one when the last was half full.
    if (last.segment == superblock.lastSegment() && endOffset() == segmentBytes) {
      throw new V1CorruptionException(
          name(last.segment) + " is cut off after " + segmentBytes + " bytes");
    }
  }

  private void checkTail(long segment, long begin) throws V1CorruptionException {
    FileId file = file(segment);
    long end = files.bytes(file) & -Sectors.SECTOR_BYTES;
    for (long from = begin; from < end; from += WINDOW_BYTES) {
      int bytes = (int) Math.min(WINDOW_BYTES, end - from);
      read(segment, from, bytes);
      for (int at = 0; at < bytes; at += Sectors.SECTOR_BYTES) {
        Sectors.Kind kind = sectors.classify(file, from + at, window, at);
        if (segment > superblock.lastSegment()) {
          // A crash may leave a new file with any bytes, but nothing was written to it.
          if (kind == Sectors.Kind.VALID) {
            throw new V1CorruptionException(
                file, from + at, "a batch that the superblock does not know");
          }
        } else if (kind == Sectors.Kind.INVALID) {
          throw new V1CorruptionException(file, from + at, "a wrong checksum");
        } else if (kind == Sectors.Kind.VALID && !isOlderOrTorn(segment, from + at, at)) {
          throw new V1CorruptionException(file, from + at, "a batch that follows a lost one");
        }
      }
    }
  }

  private boolean isOlderOrTorn(long segment, long offset, int at) {
    long sequence = Sectors.sequence(window, at);
    if (sequence <= last.sequence) {
      return true;
    }
    long boot = sequence >>> BOOT_SHIFT;
    long nextSequence =
        1 + (boot == last.sequence >>> BOOT_SHIFT ? last.sequence : boot << BOOT_SHIFT);
    long number = Integer.toUnsignedLong(Sectors.number(window, at));
    long begins = offset - number * Sectors.SECTOR_BYTES;
    boolean beginsAtEnd =
        segment == endSegment()
            ? begins == endOffset()
            : segment == endSegment() + 1 && begins == 0;
    return sequence == nextSequence && beginsAtEnd && (number != 0 || linksToLast(at));
  }

  private void read(long segment, long offset, int bytes) throws V1CorruptionException {
    if (bytes > window.capacity()) {
      window = ByteBuffer.allocate(bytes);
    }
    if (!files.read(file(segment), offset, window, 0, bytes)) {
      throw new V1CorruptionException(name(segment) + " can't be read from offset " + offset);
    }
  }

  private static FileId file(long segment) {
    return new FileId(FileId.Kind.WAL, segment);
  }

  private static String name(long segment) {
    return FileNames.of(file(segment));
  }
}
