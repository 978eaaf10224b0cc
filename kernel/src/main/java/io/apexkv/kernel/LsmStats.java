package io.apexkv.kernel;

import java.nio.ByteBuffer;

/**
 * Statistics of a node's LSM trees. Counters are since process start.
 *
 * @param bytes the total size of all SSTables
 * @param maxRuns the highest number of sorted runs in any group
 * @param cacheBytes the size of the block cache
 * @param cacheHits blocks found in the cache
 * @param blockReads blocks read from disk
 * @param overflowBytes memory used beyond the budget: see {@link Memory#takeOverflow}
 * @param writableBytes the disk space that is left before values are refused, or {@link #UNKNOWN}
 */
public record LsmStats(
    long tables,
    long bytes,
    long maxRuns,
    long flushedBytes,
    long compactedBytes,
    long cacheBytes,
    long cacheHits,
    long blockReads,
    long overflowBytes,
    long writableBytes) {
  /** The node does not know its free space. */
  public static final long UNKNOWN = -1;

  public static final LsmStats NONE = new LsmStats(0, 0, 0, 0, 0, 0, 0, 0, 0, UNKNOWN);

  static final int BYTES = 10 * Long.BYTES;

  void encode(ByteBuffer out) {
    out.putLong(tables).putLong(bytes).putLong(maxRuns).putLong(flushedBytes);
    out.putLong(compactedBytes).putLong(cacheBytes).putLong(cacheHits).putLong(blockReads);
    out.putLong(overflowBytes).putLong(writableBytes);
  }

  static LsmStats decode(ByteBuffer in) {
    return new LsmStats(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.hasRemaining() ? in.getLong() : UNKNOWN);
  }
}
