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
    long overflowBytes) {
  public static final LsmStats NONE = new LsmStats(0, 0, 0, 0, 0, 0, 0, 0, 0);

  static final int BYTES = 9 * Long.BYTES;

  void encode(ByteBuffer out) {
    out.putLong(tables).putLong(bytes).putLong(maxRuns).putLong(flushedBytes);
    out.putLong(compactedBytes).putLong(cacheBytes).putLong(cacheHits).putLong(blockReads);
    out.putLong(overflowBytes);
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
        in.getLong());
  }
}
