package io.apexkv.kernel;

import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/**
 * Where a node's disk space is. The parts do not overlap, and add up to its files and the free
 * space of their file system. The unwritten tails of current tables are sparse, and do not count.
 *
 * @param liveBytes the current data in SSTables and in the newest snapshots; an estimate
 * @param garbageBytes overwritten and deleted data in SSTables, and tables that are not in use
 * @param logBytes the WAL's files, parked entries and the superblocks
 * @param snapshotBytes the rest of the snapshot files: older snapshots and headroom
 * @param reserveBytes ballast, and the free space that snapshots, compactions and fetches need
 * @param freeBytes the remaining free space
 */
public record DiskUsage(
    long liveBytes,
    long garbageBytes,
    long logBytes,
    long snapshotBytes,
    long reserveBytes,
    long freeBytes) {

  /** The node is starting, or does not know its free space. */
  public static final DiskUsage UNKNOWN = new DiskUsage(0, 0, 0, 0, 0, 0);

  static final int BYTES = 6 * Long.BYTES;

  public boolean isKnown() {
    return logBytes > 0;
  }

  /** Visits each part by its name in JSON and metrics; none if they are unknown. */
  public void forEachPart(BiConsumer<String, Long> visitor) {
    if (isKnown()) {
      visitor.accept("live", liveBytes);
      visitor.accept("garbage", garbageBytes);
      visitor.accept("log", logBytes);
      visitor.accept("snapshots", snapshotBytes);
      visitor.accept("reserve", reserveBytes);
      visitor.accept("free", freeBytes);
    }
  }

  void encode(ByteBuffer out) {
    forEachPart((_, bytes) -> out.putLong(bytes));
  }

  static DiskUsage decode(ByteBuffer in) {
    return in.remaining() < BYTES
        ? UNKNOWN
        : new DiskUsage(
            in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }
}
