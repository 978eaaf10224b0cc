package io.apexkv.kernel.store.io;

import io.apexkv.kernel.FileId;
import java.util.List;

/**
 * A part of a file that does not hold what was written there.
 *
 * @param what whole sentences but for the last full stop: what is wrong, and what was there
 */
public record DamagedRange(FileId file, long offset, long bytes, String what) {

  /** Bytes that can't be read, or whose checksum does not match. */
  public static final String DAMAGED = "These bytes are damaged";

  /** Adds damaged bytes to a list, in the order of the file; those that touch become one range. */
  public static void add(List<DamagedRange> ranges, FileId file, long offset, long bytes) {
    DamagedRange last = ranges.isEmpty() ? null : ranges.getLast();
    if (last != null && last.file.equals(file) && last.end() == offset) {
      ranges.removeLast();
      ranges.add(new DamagedRange(file, last.offset, last.bytes + bytes, DAMAGED));
    } else {
      ranges.add(new DamagedRange(file, offset, bytes, DAMAGED));
    }
  }

  /** The same for the whole block of a sector, unless the list ends with that block. */
  public static void addBlock(List<DamagedRange> ranges, FileId file, long sectorOffset) {
    if (ranges.isEmpty() || !ranges.getLast().overlaps(file, sectorOffset, sectorOffset + 1)) {
      add(ranges, file, sectorOffset & -Sectors.BLOCK_BYTES, Sectors.BLOCK_BYTES);
    }
  }

  /** Where in the file it ends. */
  public long end() {
    return offset + bytes;
  }

  public boolean overlaps(FileId otherFile, long from, long to) {
    return file.equals(otherFile) && offset < to && end() > from;
  }
}
