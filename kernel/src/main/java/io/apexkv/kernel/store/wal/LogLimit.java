package io.apexkv.kernel.store.wal;

/**
 * How much of the disk the log gets.
 *
 * @param budgetBytes the length at which values are refused
 * @param wantedFiles spare files beyond so many are given back
 * @param mostFiles it makes no file beyond so many, and gets rid of such files as fast as it can
 */
public record LogLimit(long budgetBytes, int wantedFiles, int mostFiles) {
  /** The log can't go on with fewer files: it writes one while snapshots free the other. */
  public static final int LEAST_FILES = 2;

  /** Only the format limits it. */
  public static final LogLimit NONE =
      new LogLimit(Long.MAX_VALUE, LogFiles.MAX_FILES, LogFiles.MAX_FILES);
}
