package io.apexkv.kernel;

import java.nio.ByteBuffer;

/**
 * What a node has on disk besides snapshots, and what it has done there since its start.
 *
 * @param bytes of all files of tables
 * @param mostRuns of the group that has the most
 * @param cacheBytes of memory that the cache has
 * @param cacheHits blocks that were found there
 * @param blockReads blocks that were read from the disk instead
 * @param overflowBytes of memory beyond the budget: see {@link Memory#takeOverflow}
 */
public record TableReport(
    long tables,
    long bytes,
    long mostRuns,
    long spilledBytes,
    long mergedBytes,
    long cacheBytes,
    long cacheHits,
    long blockReads,
    long overflowBytes) {
  public static final TableReport NONE = new TableReport(0, 0, 0, 0, 0, 0, 0, 0, 0);

  static final int BYTES = 9 * Long.BYTES;

  void encode(ByteBuffer out) {
    out.putLong(tables).putLong(bytes).putLong(mostRuns).putLong(spilledBytes);
    out.putLong(mergedBytes).putLong(cacheBytes).putLong(cacheHits).putLong(blockReads);
    out.putLong(overflowBytes);
  }

  static TableReport decode(ByteBuffer in) {
    return new TableReport(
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
