package io.apexkv.kernel.node;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.store.snapshot.SnapshotSpace;
import io.apexkv.kernel.store.wal.LogLimit;

/**
 * Divides the disk between snapshots and log. Snapshots come first, because only they can shorten
 * the log: while there is room for them and for two segments, deletions can go on for ever.
 *
 * <pre>
 * snapshots   one file of each group, and one more        SnapshotSpace
 * tables      those of all groups, and those of the largest once more
 * the rest    three segments beyond the log's budget      deletions, and the segment ahead
 *             two thirds of what is left                  the budget, at most the configured one
 *             the last third                              parked files, slow snapshots, new data
 * </pre>
 */
final class DiskPlan {
  /** The log's first segment is partly forgotten, one is for deletions, and one lies ahead. */
  private static final int SEGMENTS_BEYOND_BUDGET = 3;

  /** A byte of data takes less than so many in the files of snapshots. */
  static final int BYTES_PER_VALUE_BYTE = 3;

  private final Limits limits;
  private final long segmentBytes;

  private long budgetBytes;
  private long graceBytes;
  private long roomBytes = Long.MAX_VALUE;
  private long restBytes = Long.MAX_VALUE;
  private long missingBytes;
  private boolean isLogInTheWay;
  private boolean isScarce;

  /** The plan for a disk of which nothing is known. */
  DiskPlan(Limits limits) {
    this.limits = limits;
    segmentBytes = limits.walSegmentBytes();
    budgetBytes = limits.logBudgetBytes();
    graceBytes = budgetBytes;
  }

  /**
   * @param newRoomBytes what snapshots, ballast and log may take together
   * @param logBytes what the log's files take now
   * @param dueBytes what tables, and deletions with history, may take of the room for a while
   */
  void divide(long newRoomBytes, long logBytes, long dueBytes, SnapshotSpace snapshots) {
    roomBytes = newRoomBytes;
    restBytes = roomBytes - snapshots.usualBytes() - dueBytes;
    long segments = (restBytes / segmentBytes - SEGMENTS_BEYOND_BUDGET) * 2 / 3;
    budgetBytes = Math.clamp(segments * segmentBytes, leastLogBytes(), limits.logBudgetBytes());
    graceBytes = Math.clamp(segments * segmentBytes / 2 * 3 - budgetBytes, 0, budgetBytes);
    long beyondRoundBytes = roomBytes - logBytes - snapshots.roundBytes();
    missingBytes = Math.max(0, Math.max(leastLogBytes() - restBytes, -beyondRoundBytes));
    long tightBytes = (snapshots.usualBytes() + snapshots.minBytes()) / 2;
    isLogInTheWay = logBytes + tightBytes + dueBytes > roomBytes;
    isScarce = restBytes - Math.max(logBytes, leastLogBytes()) < snapshots.usualBytes() / 4;
  }

  long leastLogBytes() {
    return LogLimit.MIN_FILES * segmentBytes;
  }

  long roomBytes() {
    return roomBytes;
  }

  /** What the snapshots leave; negative if they do not fit. */
  long restBytes() {
    return restBytes;
  }

  /** Whether the data is too large for the disk, so that values are refused. */
  boolean isFull() {
    return missingBytes > 0;
  }

  /** How much more room would end that. */
  long missingBytes() {
    return missingBytes;
  }

  /** Whether the disk is nearly full, or full. */
  boolean isScarce() {
    return isScarce;
  }

  /** Whether the data fits, but must not grow before the log has given files back. */
  boolean isLogInTheWay() {
    return isLogInTheWay && !isFull();
  }

  /** Bytes of values that may be added before the disk {@link #isFull}. */
  long valueRoomBytes() {
    return (restBytes - leastLogBytes()) / BYTES_PER_VALUE_BYTE;
  }

  long budgetBytes() {
    return budgetBytes;
  }

  /**
   * How far the log may exceed its budget while a snapshot advances: once more, if the disk has
   * room. Clients give up after seconds, so it is better to slow them down than to stop them.
   */
  long graceBytes() {
    return graceBytes;
  }

  /**
   * The length of the log at which deletions are refused too. If they are what makes room for the
   * next snapshot, they may use all the files that the log has.
   */
  long fullLogBytes() {
    return isFull() || isLogInTheWay ? limits.fullLogBytes() : budgetBytes + segmentBytes;
  }

  /** The files that the log uses while snapshots can shorten it. */
  int wantedFiles() {
    long tailBytes = budgetBytes == limits.logBudgetBytes() ? limits.tailBytes() : 0;
    return Math.min(mostFiles(0), files(budgetBytes + tailBytes) + SEGMENTS_BEYOND_BUDGET);
  }

  /**
   * The files that it may have at all.
   *
   * @param unappliedBytes of entries that may still add to the data
   */
  int mostFiles(long unappliedBytes) {
    long leftBytes = restBytes - BYTES_PER_VALUE_BYTE * unappliedBytes;
    return Math.max(LogLimit.MIN_FILES, files(Math.min(leftBytes, limits.mostLogFileBytes())));
  }

  private int files(long bytes) {
    return Math.clamp(bytes / segmentBytes, 0, LogLimit.NONE.maxFiles());
  }
}
