package io.apexkv.kernel.node;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.snapshot.SnapshotNeeds;
import io.apexkv.kernel.store.wal.LogLimit;

/**
 * Divides disk space between snapshots, SSTables and the WAL. Snapshots have priority, because only
 * they can shorten the log: with space for them and two segments, deletions can always continue.
 *
 * <pre>
 * snapshots   one file of each group, and one more        SnapshotNeeds
 * SSTables    those of all groups, and those of the largest once more
 * the rest    three segments beyond the log's budget      deletions, and the preallocated segment
 *             two thirds of what is left                  the budget, at most the configured one
 *             the last third                              parked files, slow snapshots, new data
 * </pre>
 *
 * <p>It is a pure function of the limits and the arguments of {@link #divide}. The results replace
 * the previous ones in this object, because a node divides in its write path without allocating.
 */
final class DiskBudget {
  /** The log's first segment is partly obsolete, one is for deletions, and one is preallocated. */
  private static final int SEGMENTS_BEYOND_BUDGET = 3;

  /** An upper bound on the space amplification of snapshot files. */
  static final int BYTES_PER_VALUE_BYTE = 3;

  /** Less than half of what snapshot files can do without. */
  private static final int OVERDRAFT_DIVISOR = 16;

  private final Limits limits;
  private final long segmentBytes;

  private long budgetBytes;
  private long graceBytes;
  private long capacityBytes = Long.MAX_VALUE;
  private long restBytes = Long.MAX_VALUE;
  private long missingBytes;
  private boolean mustShrinkLog;
  private boolean isScarce;

  /** The budget for a disk of unknown size. */
  DiskBudget(Limits limits) {
    this.limits = limits;
    segmentBytes = limits.walSegmentBytes();
    budgetBytes = limits.logBudgetBytes();
    graceBytes = budgetBytes;
  }

  /**
   * @param newCapacityBytes the total space for snapshots, ballast and log
   * @param logBytes the current size of the log's files
   * @param dueBytes the space that SSTables and MVCC deletions may need temporarily
   */
  void divide(long newCapacityBytes, long logBytes, long dueBytes, SnapshotNeeds snapshots) {
    capacityBytes = newCapacityBytes;
    restBytes = capacityBytes - snapshots.usualBytes() - dueBytes;
    long segments = (restBytes / segmentBytes - SEGMENTS_BEYOND_BUDGET) * 2 / 3;
    budgetBytes = Math.clamp(segments * segmentBytes, minLogBytes(), limits.logBudgetBytes());
    graceBytes = Math.clamp(segments * segmentBytes / 2 * 3 - budgetBytes, 0, budgetBytes);
    Check.that(
        budgetBytes == minLogBytes()
            || budgetBytes + graceBytes <= restBytes - SEGMENTS_BEYOND_BUDGET * segmentBytes,
        "the log's budget and grace leave its spare segments",
        budgetBytes);
    long beyondRoundBytes = capacityBytes - logBytes - snapshots.roundBytes();
    missingBytes = Math.max(0, Math.max(minLogBytes() - restBytes, -beyondRoundBytes));
    long tightBytes = (snapshots.usualBytes() + snapshots.minBytes()) / 2;
    mustShrinkLog = logBytes + tightBytes + dueBytes > capacityBytes;
    isScarce = restBytes - Math.max(logBytes, minLogBytes()) < snapshots.usualBytes() / 4;
  }

  long minLogBytes() {
    return LogLimit.MIN_FILES * segmentBytes;
  }

  long capacityBytes() {
    return capacityBytes;
  }

  /** The space left after snapshots; negative if they do not fit. */
  long restBytes() {
    return restBytes;
  }

  /** Whether the data is too large for the disk, so that values are refused. */
  boolean isFull() {
    return missingBytes > 0;
  }

  /** The additional space needed for the disk not to be full. */
  long missingBytes() {
    return missingBytes;
  }

  /** Whether the disk is nearly full, or full. */
  boolean isScarce() {
    return isScarce;
  }

  /** Whether the data fits, but must not grow until the log has released files. */
  boolean mustShrinkLog() {
    return mustShrinkLog && !isFull();
  }

  /** The space that the data and its reserves may still take before the disk {@link #isFull}. */
  long writableBytes() {
    return isFull() ? 0 : restBytes - minLogBytes();
  }

  /** Bytes of values that may be added before the disk {@link #isFull}. */
  long valueHeadroomBytes() {
    return (restBytes - minLogBytes()) / BYTES_PER_VALUE_BYTE;
  }

  /** Like {@link #valueHeadroomBytes}, plus a little of the headroom of snapshots and SSTables. */
  long overdraftBytes() {
    return valueHeadroomBytes()
        + (capacityBytes - restBytes) / OVERDRAFT_DIVISOR / BYTES_PER_VALUE_BYTE;
  }

  long budgetBytes() {
    return budgetBytes;
  }

  /**
   * How far the log may exceed its budget while a snapshot progresses: up to another budget, if
   * space allows. Clients time out within seconds, so throttling is better than a write stall.
   */
  long graceBytes() {
    return graceBytes;
  }

  /**
   * The log size at which deletions are rejected too. If the next snapshot depends on deletions for
   * space, they may use all of the log's files.
   */
  long fullLogBytes() {
    return isFull() || mustShrinkLog ? limits.fullLogBytes() : budgetBytes + segmentBytes;
  }

  /** The files that the log uses while snapshots can shorten it. */
  int wantedFiles() {
    long tailBytes = budgetBytes == limits.logBudgetBytes() ? limits.tailBytes() : 0;
    return Math.min(maxFiles(0), files(budgetBytes + tailBytes) + SEGMENTS_BEYOND_BUDGET);
  }

  /**
   * The hard limit on the number of log files.
   *
   * @param unappliedBytes bytes of entries that may still add to the data
   */
  int maxFiles(long unappliedBytes) {
    long leftBytes = restBytes - BYTES_PER_VALUE_BYTE * unappliedBytes;
    return Math.max(LogLimit.MIN_FILES, files(Math.min(leftBytes, limits.mostLogFileBytes())));
  }

  private int files(long bytes) {
    return Math.clamp(bytes / segmentBytes, 0, LogLimit.NONE.maxFiles());
  }
}
