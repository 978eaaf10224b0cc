package io.apexkv.sim.disk;

import static io.apexkv.sim.disk.SimFile.SECTOR_BYTES;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a file differs from what was written to it. It lies over the content, and only a process's
 * own operations see it. So the checks can tell the simulator's damage from a kernel's mistakes.
 */
final class FileDamage {

  private static final byte[] ZEROS = new byte[SECTOR_BYTES];
  private static final byte[] UNREADABLE = {};

  /** By number: the sectors that read wrongly. */
  private final TreeMap<Long, byte[]> wrong = new TreeMap<>();

  /** Those that were written again, but not durably. A loss of power may bring them back. */
  private final TreeMap<Long, byte[]> hidden = new TreeMap<>();

  private long sizeBytes;
  private boolean isMissing;

  FileDamage(long wholeBytes) {
    sizeBytes = wholeBytes;
  }

  /** Becomes like that of another file of the same size. */
  void copyFrom(FileDamage other) {
    wrong.putAll(other.wrong);
    hidden.putAll(other.hidden);
    sizeBytes = other.sizeBytes;
    isMissing = other.isMissing;
  }

  void replace(long offset, byte[] sector) {
    wrong.put(offset / SECTOR_BYTES, sector);
    hidden.remove(offset / SECTOR_BYTES);
  }

  void zero(long offset) {
    replace(offset, ZEROS);
  }

  void makeUnreadable(long offset) {
    replace(offset, UNREADABLE);
  }

  void truncate(long newSizeBytes) {
    sizeBytes = Math.min(sizeBytes, newSizeBytes);
  }

  void remove() {
    isMissing = true;
  }

  /** A missing file has its name again, and is empty. */
  void comeBack() {
    sizeBytes = isMissing ? 0 : sizeBytes;
    isMissing = false;
  }

  /** The size that a listing shows. */
  long sizeBytes() {
    return sizeBytes;
  }

  boolean isMissing() {
    return isMissing;
  }

  /** Whether these bytes would be read wrongly or not at all, now or after a loss of power. */
  boolean touches(long offset, long bytes) {
    return isMissing
        || offset + bytes > sizeBytes
        || !within(wrong, offset, bytes).isEmpty()
        || !within(hidden, offset, bytes).isEmpty();
  }

  /** Spoils what a read has put into a buffer; false if the read fails. */
  boolean spoil(long offset, ByteBuffer buffer, int target, int length) {
    if (!wrong.isEmpty()) {
      for (Map.Entry<Long, byte[]> sector : within(wrong, offset, length).entrySet()) {
        if (sector.getValue().length == 0) {
          return false;
        }
        buffer.put(target + (int) (sector.getKey() * SECTOR_BYTES - offset), sector.getValue());
      }
    }
    return offset + length <= sizeBytes;
  }

  /** These bytes were written, and can be read. */
  void written(long offset, int length) {
    for (; sizeBytes < offset + length; sizeBytes += SECTOR_BYTES) {
      zero(sizeBytes);
    }
    if (!wrong.isEmpty()) {
      hidden.putAll(within(wrong, offset, length));
      within(wrong, offset, length).clear();
    }
  }

  /** What was written there last is durable. */
  void becameDurable(long offset, int length) {
    if (!hidden.isEmpty()) {
      within(hidden, offset, length).clear();
    }
  }

  /** What was not durable is gone. */
  void losePower() {
    wrong.putAll(hidden);
    hidden.clear();
  }

  private static SortedMap<Long, byte[]> within(
      TreeMap<Long, byte[]> all, long offset, long bytes) {
    return all.subMap(offset / SECTOR_BYTES, (offset + bytes) / SECTOR_BYTES);
  }
}
