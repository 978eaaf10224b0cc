package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.store.lsm.sstable.SsTable;

/**
 * The size-tiered compaction policy, similar to RocksDB's universal compaction. Its decisions are
 * pure functions of sizes.
 *
 * @param urgentRuns at this run count, the newest half is compacted regardless of size
 */
record CompactionPicker(int urgentRuns) {

  /** An item is rewritten once for each eightfold growth of the data. */
  private static final int SIZE_RATIO = 7;

  /**
   * How many of the newest runs to compact; 0 if no compaction is due.
   *
   * @param runBytes the sizes of adjacent runs, newest first
   * @param isDiskLow keeps fewer runs, because a compaction needs free space for each input run
   * @param tableBytes the target size of a table
   */
  int pick(long[] runBytes, boolean isDiskLow, long tableBytes) {
    int count = runBytes.length >= urgentRuns ? urgentRuns / 2 : 0;
    long newerBytes = 0;
    for (int i = 0; i < runBytes.length; i++) {
      long bytes = runBytes[i];
      // Half a run of tolerance, so that eight flushes of roughly equal size qualify.
      boolean isDue =
          isDiskLow
              ? i > 0 && (2 * newerBytes >= bytes || bytes <= tableBytes)
              : newerBytes >= SIZE_RATIO * bytes - bytes / 2;
      count = isDue ? Math.max(count, i + 1) : count;
      newerBytes += bytes;
    }
    return count;
  }

  /** Whether overwritten items and tombstones justify a full compaction. */
  boolean hasTooMuchGarbage(long garbageBytes, long totalBytes, long minBytes, boolean isDiskLow) {
    return isDiskLow
        ? garbageBytes > Math.max(totalBytes / 16, SsTable.PAGE_BYTES)
        : garbageBytes > Math.max(totalBytes / 3, minBytes);
  }

  /** Whether range compactions have left so many small tables that a full compaction is better. */
  boolean isFragmented(int tables, long fullTables) {
    return tables > 256 + 4 * fullTables;
  }

  /** The bytes to compact for each flushed byte. This slows writers down before they stall. */
  int throttleRatio(int runs) {
    return Math.max(0, runs - urgentRuns / 2) / 2;
  }

  /** Whether memtable flushes must wait for a compaction. */
  boolean stallsFlushes(int runs) {
    return runs >= urgentRuns * 8 / 5;
  }
}
