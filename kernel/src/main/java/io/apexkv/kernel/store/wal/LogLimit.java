package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.store.superblock.LogFiles;

/**
 * The disk quota of the write-ahead log.
 *
 * @param budgetBytes the length at which values are refused
 * @param wantedFiles spare files beyond this count are deleted
 * @param maxFiles the hard limit; excess files are deleted as soon as possible
 */
public record LogLimit(long budgetBytes, int wantedFiles, int maxFiles) {
  /** The log can't continue with fewer files: it writes one while snapshots free the other. */
  public static final int MIN_FILES = 2;

  /** Only the format limits it. */
  public static final LogLimit NONE =
      new LogLimit(Long.MAX_VALUE, LogFiles.MAX_FILES, LogFiles.MAX_FILES);
}
