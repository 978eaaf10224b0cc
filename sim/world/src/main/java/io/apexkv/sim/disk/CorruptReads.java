package io.apexkv.sim.disk;

import static io.apexkv.sim.disk.SimFile.SECTOR_BYTES;

import io.apexkv.kernel.FileId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The sectors that a disk has returned with other bytes than were written. They are identified by
 * position and content, so a later repair or a concurrent clean read does not hide them.
 */
public final class CorruptReads {

  private record Sector(long fileOffset, ByteBuffer bytes) {}

  private final SortedMap<FileId, List<Sector>> returned = new TreeMap<>();

  CorruptReads() {}

  /** Compares the result of a successful read with what was written to the file. */
  void record(SimDiskOperation read, SimFile file, boolean mayDiffer) {
    if (!mayDiffer && !returned.containsKey(read.file)) {
      return;
    }
    ByteBuffer buffer = Objects.requireNonNull(read.buffer);
    List<Sector> known = returned.computeIfAbsent(read.file, _ -> new ArrayList<>());
    ByteBuffer written = ByteBuffer.allocate(SECTOR_BYTES);
    for (int at = 0; at < read.length; at += SECTOR_BYTES) {
      long fileOffset = read.argument + at;
      ByteBuffer bytes = buffer.slice(read.bufferOffset + at, SECTOR_BYTES);
      // A sector that was misdirected from the other superblock may have been written here since.
      known.remove(new Sector(fileOffset, bytes));
      file.read(fileOffset, written, 0, SECTOR_BYTES);
      if (!bytes.equals(written)) {
        known.add(new Sector(fileOffset, ByteBuffer.allocate(SECTOR_BYTES).put(bytes).flip()));
      }
    }
  }

  /** The file offset of a corrupt sector among those in a buffer range; -1 if there is none. */
  public long find(FileId file, long fileOffset, ByteBuffer buffer, int offset, int length) {
    for (Sector sector : returned.getOrDefault(file, List.of())) {
      long at = sector.fileOffset - fileOffset;
      if (at >= 0
          && at < length
          && sector.bytes.equals(buffer.slice(offset + (int) at, SECTOR_BYTES))) {
        return sector.fileOffset;
      }
    }
    return -1;
  }

  void processEnded() {
    returned.clear();
  }
}
