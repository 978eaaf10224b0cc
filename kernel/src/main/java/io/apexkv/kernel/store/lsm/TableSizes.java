package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.store.io.Sectors;

/** The size of a group's new SSTables, and the free space that its jobs need. */
public final class TableSizes {
  /** A repair rewrites a whole table, so tables are larger only to limit the file count. */
  private static final int USUAL_TABLE_BYTES = 12 << 20;

  private TableSizes() {}

  /**
   * The target table size. It balances the file count against the space that a compaction needs.
   *
   * @param groupBytes the size of all of the group's tables
   */
  public static long tableBytes(Limits limits, long groupBytes) {
    long max =
        Math.min(
            limits.walSegmentBytes(), Math.clamp(groupBytes / 1024, USUAL_TABLE_BYTES, 64 << 20));
    return Math.clamp(groupBytes / 32, Math.min(max, minTableBytes(limits)), max)
        & -Sectors.BLOCK_BYTES;
  }

  /** The size of the smallest tables, unless their run ends sooner. */
  static long minTableBytes(Limits limits) {
    return Math.clamp(limits.walSegmentBytes() / 8, 4 * Sectors.BLOCK_BYTES, 8 << 20);
  }

  /** The free space that a full compaction needs until its first input tables are deleted. */
  static long compactionBytes(Limits limits, long groupBytes, int runs) {
    return runs == 0
        ? 0
        : Math.min(groupBytes, runs * tableBytes(limits, groupBytes)) + minTableBytes(limits);
  }

  /** The free space for a flush of deletions, and then a full compaction. */
  public static long workBytes(Limits limits, long groupBytes, int runs) {
    return runs == 0
        ? 0
        : compactionBytes(limits, groupBytes, runs) + 2 * tableBytes(limits, groupBytes);
  }
}
