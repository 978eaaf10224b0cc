package io.apexkv.kernel.node;

import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.DiskRoom;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.RoomLevel;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Wal;
import java.util.function.Supplier;

/**
 * Detects when the disk under the log is full or hangs, and notifies Raft's groups and the host.
 *
 * <p>If the data is too large for the {@link DiskBudget}, leaders take only what has no value.
 *
 * <p>If there is no file for the next segment of the log, the rest of the last one has to do. With
 * every part of it that is used up, less may be written:
 *
 * <pre>
 * the first half    all
 * two eighths more  leaders take from clients only what has no value, such as DEL
 * an eighth more    followers take what leaders took before they heard of the full disk
 * the last eighth   votes and the first entries of terms, so that reads continue
 * </pre>
 *
 * <p>When the log has used up its budget, it takes only what a new leader needs to serve reads,
 * overdue entries, and changes of the cluster.
 */
final class DiskWatch implements DiskRoom {

  /** A log write that takes this long, thousands of times the usual, means that the disk hangs. */
  private static final long HANG_NANOS = 1_000_000_000L;

  private final Limits limits;
  private final DiskBudget plan;
  private final DiskSpaceManager space;
  private final Lifecycle life;
  private final TraceQueue traces;
  private final Snapshots snapshots;
  private final Supplier<Groups> groups;
  private final Wal wal;
  private final long eighth;
  private int level = RoomLevel.ENOUGH;
  private boolean hangs;

  /** Whether the log has used up its budget. */
  private boolean wasUsedUp;

  /**
   * Whether the budget is used up and no snapshot progresses, or the log must release files first.
   */
  private boolean isOverBudget;

  /**
   * The last moment at which the log did not wait; a write begins in a flush, behind {@link #time}.
   */
  private long idleNanos;

  /**
   * @param groups supplied lazily, because they depend on this object
   */
  DiskWatch(
      Limits limits,
      DiskBudget plan,
      DiskSpaceManager space,
      Lifecycle life,
      TraceQueue traces,
      Wal wal,
      Snapshots snapshots,
      Supplier<Groups> groups) {
    this.life = life;
    this.traces = traces;
    this.wal = wal;
    this.snapshots = snapshots;
    this.groups = groups;
    this.limits = limits;
    this.plan = plan;
    this.space = space;
    eighth = limits.walSegmentBytes() / 8;
  }

  @Override
  public int level() {
    return diskLevel();
  }

  /** The disk's free space level, regardless of the log's budget. */
  int diskLevel() {
    return Math.max(plan.isFull() ? RoomLevel.SHORT : RoomLevel.ENOUGH, segmentLevel());
  }

  /** Whether the last segment refuses writes only until it gets a file that a snapshot frees. */
  boolean awaitsFile(long nowNanos) {
    return segmentLevel() > (plan.isFull() ? RoomLevel.SHORT : RoomLevel.ENOUGH)
        && (wal.awaitsSuperblock() || (snapshots.isSaving() && snapshots.willFreeLog(nowNanos)));
  }

  private int segmentLevel() {
    if (!wal.isFull()) {
      return RoomLevel.ENOUGH;
    }
    long left = leftBytes();
    return left > 4 * eighth
        ? RoomLevel.ENOUGH
        : left > 2 * eighth ? RoomLevel.SHORT : RoomLevel.NONE;
  }

  /** See {@link io.apexkv.kernel.replica.LogView#graceBytes}. */
  long graceBytes(long nowNanos) {
    return snapshots.willFreeLog(nowNanos) && !plan.mustShrinkLog() && !awaitsCompaction()
        ? plan.graceBytes()
        : 0;
  }

  boolean awaitsCompaction() {
    return space.awaitsCompaction();
  }

  DiskBudget plan() {
    return plan;
  }

  @Override
  public boolean takes(int entryBytes) {
    return !wal.isFull() || leftBytes() - entryBytes >= eighth;
  }

  @Override
  public boolean isOverBudget() {
    return isOverBudget;
  }

  /**
   * Leaders hold uncommitted entries in memory, so the tail's size is enough extra space for them.
   */
  @Override
  public boolean takesOverdue() {

    return wal.usedBytes() < plan.fullLogBytes() + limits.tailBytes();
  }

  /**
   * The log's budget does not bound parked entries. So a replica takes none while it has committed
   * ones to apply.
   */
  @Override
  public boolean takesMoreOf(long group) {
    if (wal.parked().bytes() == 0) {
      return true;
    }
    GroupView view = groups.get().group(group).view();
    long owed = Math.min(view.commitIndex(), wal.parked().lastIndex(group));
    return view.appliedIndex() >= owed || !wal.parked().holds(group, owed);
  }

  private long leftBytes() {
    return wal.roomBytes() - groups.get().unstagedBytes();
  }

  @Override
  public boolean hangs() {
    return hangs;
  }

  /** Checks the disk; part of every flush, before the log gets a new batch. */
  void time(long nowNanos) {
    watchBudget(nowNanos);
    int newLevel = diskLevel();
    if (newLevel != level) {
      boolean wasFull = level != RoomLevel.ENOUGH;
      boolean isFull = newLevel != RoomLevel.ENOUGH;
      level = newLevel;
      if (isFull != wasFull) {
        trace(
            isFull ? Trace.DISK_FULL : Trace.DISK_HAS_ROOM,
            plan.isFull() ? plan.missingBytes() : 8 * eighth);
      }
      notifyGroups(nowNanos);
    }
    long waitedNanos = nowNanos - idleNanos;
    if ((logWaits() && waitedNanos >= HANG_NANOS) != hangs) {
      hangs = !hangs;
      trace(hangs ? Trace.DISK_HANGS : Trace.DISK_GOES_ON, waitedNanos / 1_000_000);
      notifyGroups(nowNanos);
    }
    if (!logWaits()) {
      idleNanos = nowNanos;
    }
  }

  /** The node was paused for this long. A write may have begun only at the end of the pause. */
  void missed(long missedNanos) {
    idleNanos += hangs ? 0 : missedNanos;
  }

  /** Whether the log waits for a write or its next segment file. A full disk is not a wait. */
  private boolean logWaits() {
    return wal.isWriting()
        || (life.isRecovered() && !wal.idle() && !wal.isFull() && !wal.awaitsCut());
  }

  private void watchBudget(long nowNanos) {

    boolean isUsedUp = wal.usedBytes() >= plan.fullLogBytes();
    if (isUsedUp && !wasUsedUp) {
      trace(Trace.LOG_FULL, plan.budgetBytes());
    }
    wasUsedUp = isUsedUp;
    boolean isStuck = isUsedUp && !snapshots.willFreeLog(nowNanos);
    isOverBudget =
        isStuck
            || awaitsCompaction()
            || wal.usedBytes() - plan.graceBytes() >= plan.fullLogBytes()
            || (plan.mustShrinkLog() && snapshots.isSaving());
  }

  /** When {@link #time} must run to detect a hang, if no input comes before. */
  long nextDeadlineNanos() {
    return logWaits() && !hangs ? idleNanos + HANG_NANOS : TimerQueue.NONE;
  }

  private void trace(Trace event, long second) {
    traces.add(event, 0, wal.usedBytes(), second);
  }

  private void notifyGroups(long nowNanos) {
    if (life.isRecovered()) {
      groups.get().onDisk(nowNanos);
    }
  }
}
