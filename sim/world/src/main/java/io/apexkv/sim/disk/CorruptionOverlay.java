package io.apexkv.sim.disk;

import static io.apexkv.sim.disk.SimFile.SECTOR_BYTES;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The injected corruption of one simulated file. It overlays the written content, and only the
 * node's own I/O sees it. So the checks can distinguish injected corruption from kernel bugs.
 */
final class CorruptionOverlay {

  private static final byte[] ZEROS = new byte[SECTOR_BYTES];
  private static final byte[] UNREADABLE = {};

  /** The corrupt sectors, by sector number. */
  private final TreeMap<Long, byte[]> corrupt = new TreeMap<>();

  /** Corrupt sectors that were overwritten, but not durably. A power loss may bring them back. */
  private final TreeMap<Long, byte[]> hidden = new TreeMap<>();

  private long sizeBytes;
  private boolean isMissing;

  CorruptionOverlay(long wholeBytes) {
    sizeBytes = wholeBytes;
  }

  /** Copies the corruption of another file of the same size. */
  void copyFrom(CorruptionOverlay other) {
    corrupt.putAll(other.corrupt);
    hidden.putAll(other.hidden);
    sizeBytes = other.sizeBytes;
    isMissing = other.isMissing;
  }

  void replace(long offset, byte[] sector) {
    corrupt.put(offset / SECTOR_BYTES, sector);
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

  /** Recreates a missing file as an empty file. */
  void recreate() {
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
        || !within(corrupt, offset, bytes).isEmpty()
        || !within(hidden, offset, bytes).isEmpty();
  }

  /** Applies the corruption to data that was read into a buffer; false if the read must fail. */
  boolean corruptRead(long offset, ByteBuffer buffer, int target, int length) {
    if (!corrupt.isEmpty()) {
      for (Map.Entry<Long, byte[]> sector : within(corrupt, offset, length).entrySet()) {
        if (sector.getValue().length == 0) {
          return false;
        }
        buffer.put(target + (int) (sector.getKey() * SECTOR_BYTES - offset), sector.getValue());
      }
    }
    return offset + length <= sizeBytes;
  }

  /** Records a write, which makes these bytes readable again. */
  void written(long offset, int length) {
    for (; sizeBytes < offset + length; sizeBytes += SECTOR_BYTES) {
      zero(sizeBytes);
    }
    if (!corrupt.isEmpty()) {
      hidden.putAll(within(corrupt, offset, length));
      within(corrupt, offset, length).clear();
    }
  }

  /** Records that the last write to this range is durable. */
  void becameDurable(long offset, int length) {
    if (!hidden.isEmpty()) {
      within(hidden, offset, length).clear();
    }
  }

  /** Restores the corruption of sectors whose overwrite was not durable. */
  void losePower() {
    corrupt.putAll(hidden);
    hidden.clear();
  }

  private static SortedMap<Long, byte[]> within(
      TreeMap<Long, byte[]> all, long offset, long bytes) {
    return all.subMap(offset / SECTOR_BYTES, (offset + bytes) / SECTOR_BYTES);
  }
}
