package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.ScanStatistics;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.snapshot.SnapshotScheduler;
import java.util.List;

/**
 * Schedules the compactions of all groups, one output table at a time. The smallest compaction goes
 * first, so a long one never lets runs pile up. {@link CompactionPicker} has the policy.
 */
final class CompactionScheduler {

  private static final long SAVE_NANOS = 5_000_000_000L;
  private static final long RETRY_NANOS = 100_000_000;

  private final Knobs knobs;
  private final List<GroupSchedule> groups;
  private final TableWriteJob.Context context;
  private final BlockReader reads;
  private final Limits limits;
  private final SnapshotScheduler snapshots;
  private final TraceQueue traces;
  private final CompactionPicker picker;

  private @Nullable MemtableFlush flush;
  private @Nullable GroupSchedule group;
  private @Nullable Compaction compaction;
  private @Nullable TableWriteJob job;
  private long retryAtNanos = Long.MIN_VALUE;
  private long writtenBytes;
  private long workBytes;
  private long fullCompactions;

  CompactionScheduler(
      List<GroupSchedule> groups,
      TableWriteJob.Context context,
      BlockReader reads,
      Limits limits,
      SnapshotScheduler snapshots,
      TraceQueue traces) {
    knobs = context.knobs();
    picker = new CompactionPicker(knobs.get(Knob.COMPACTION_URGENT_RUNS));
    this.groups = groups;
    this.context = context;
    this.reads = reads;
    this.limits = limits;
    this.snapshots = snapshots;
    this.traces = traces;
  }

  /** Sets the flush in progress, whose run must not be compacted yet; null if there is none. */
  void setFlush(@Nullable MemtableFlush present) {
    flush = present;
  }

  /** Whether a group must compact before its next flush. */
  boolean stallsFlush(GroupSchedule target) {
    return picker.stallsFlushes(compactableRuns(target))
        && firstEligible(target) + 1 < endOfEligible(target) + target.compactions.size() * 2;
  }

  /** See {@link CompactionPicker#throttleRatio}; 0 while no compaction runs. */
  int throttleRatio(GroupSchedule target) {
    return job == null ? 0 : picker.throttleRatio(compactableRuns(target));
  }

  private int compactableRuns(GroupSchedule target) {
    int runs = 0;
    for (SortedRun run : target.versions.current().runs()) {
      runs += isExcluded(target, run) ? 0 : 1;
    }
    return runs;
  }

  /** The total size of the items that compactions have written. */
  long workBytes() {
    return workBytes;
  }

  /** Whether the disk had no space for the last table. */
  boolean lacksSpace(long nowNanos) {
    return nowNanos < retryAtNanos;
  }

  /** Continues with the current table; returns whether that has ended. */
  boolean poll(long nowNanos, int sliceBytes) {
    if (job == null || group == null || compaction == null) {
      return false;
    }
    boolean isUrgent =
        !knobs.allows(Knob.COMPACTION_URGENT_RUNS, group.versions.current().runs().size());
    int stepBytes = (isUrgent ? 4 : 1) * knobs.get(Knob.COMPACTION_BYTES);
    TableWriteJob.Result end = job.poll(isUrgent ? stepBytes : Math.min(stepBytes, sliceBytes));
    if (job.workBytes() >= stepBytes) {
      knobs.reached(Knob.COMPACTION_BYTES);
    }
    workBytes += job.workBytes();
    if (end == null) {
      return false;
    }
    writtenBytes += job.writtenBytes();
    job = null;
    boolean isInstalled = end == TableWriteJob.Result.LAST || end == TableWriteJob.Result.MORE;
    if (compaction.isOfRange() && (!isInstalled || compaction.isInvalid())) {
      group.compactions.removeIf(Compaction::isOfRange); // later steps depend on this step
    } else if (end == TableWriteJob.Result.LAST || compaction.isInvalid()) {
      group.compactions.remove(compaction);
    } else if (end != TableWriteJob.Result.MORE) {
      compaction.pause();
    }
    if (end == TableWriteJob.Result.LAST && !compaction.isOfRange()) {
      LsmVersion runs = group.versions.current();
      traces.add(Trace.MERGED, group.versions.group(), runs.runs().size(), runs.fileBytes());
    }
    if (compaction.consultsMemtable()) {
      group.tombstoneSweep =
          end == TableWriteJob.Result.LAST ? new TombstoneSweep(group.engine) : null;
    } else if (end == TableWriteJob.Result.NO_SPACE && group.tombstoneCreditBytes() > 0) {
      group.compactions.clear();
      group.fullCompaction = GroupSchedule.FullCompaction.COMPACTION_WITHOUT_FLUSH;
    }
    if (compaction.hasOldestRun()) {
      group.versions.scans().resetSeeks();
    }
    if (end == TableWriteJob.Result.NO_SPACE) {
      retryAtNanos = nowNanos + RETRY_NANOS;
      // While it waited for a slow transfer, tombstones would take the rest of the space.
      groups.forEach(each -> each.versions.releaseTransfers());
    }
    scheduleSnapshot(group, nowNanos);
    return true;
  }

  /**
   * Input tables are deleted only after the next snapshot. A snapshot also writes the memtable,
   * which is smallest after a flush, so it waits a while for one.
   */
  private void scheduleSnapshot(GroupSchedule target, long nowNanos) {
    long obsolete = target.versions.obsoleteBytes();
    long cost = target.engine.memtableBytes();
    long enough =
        target.compactions.isEmpty() ? 4 * cost : 4 * Math.max(cost, target.tableBytes(limits));
    boolean isNeeded = context.files().space().isLow();
    if (target.compactions.isEmpty() && obsolete > target.versions.current().fileBytes() + cost) {
      snapshots.wantSmaller(target.versions.group());
    } else if (obsolete > 0 && (isNeeded || obsolete >= 4 * enough)) {
      target.snapshotAtNanos = nowNanos;
    } else if (obsolete > 0 && obsolete >= enough) {
      target.snapshotAtNanos = Math.min(target.snapshotAtNanos, nowNanos + SAVE_NANOS);
    }
  }

  /** Begins the next table, if none is written and any compaction is due. */
  void schedule(long nowNanos) {
    if (job != null || lacksSpace(nowNanos)) {
      return;
    }
    GroupSchedule best = null;
    long minBytes = Long.MAX_VALUE;
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      Compaction next = !each.engine.mayWait() && each.compactions.isEmpty() ? null : next(each);
      if (next != null && next.remainingBytes() < minBytes && !takesLastSpace(each, next)) {
        best = each;
        minBytes = next.remainingBytes();
      }
    }
    Compaction chosen = best == null ? null : best.compactions.getFirst();
    if (compaction != null && !compaction.equals(chosen)) {
      compaction.pause();
    }
    group = best;
    compaction = chosen;
    if (best != null && chosen != null) {
      long spareBytes = chosen.consultsMemtable() ? -best.tombstoneCreditBytes() : 0;
      job = new TableWriteJob(context, chosen, tableBytes(best, spareBytes), spareBytes);
    }
  }

  /**
   * If a usual table does not fit, and no snapshot will free space, a smaller one can still replace
   * an input table that is mostly garbage.
   */
  private long tableBytes(GroupSchedule target, long spareBytes) {
    TableSpaceBudget space = context.files().space();
    long bytes = target.tableBytes(limits);
    boolean mayShrink =
        space.isLow()
            && target.garbageBytes() > target.engine.itemBytes()
            && target.versions.obsoleteBytes() == 0;
    while (mayShrink && bytes > Sectors.BLOCK_BYTES && !space.canSpare(bytes + spareBytes)) {
      bytes = bytes * 3 / 4 & -Sectors.BLOCK_BYTES;
    }
    return bytes;
  }

  /**
   * Inside an entry or during a fetch, no snapshot can release the input tables, and both may need
   * the space. Runs that were flushed since the last snapshot need no release.
   */
  private boolean takesLastSpace(GroupSchedule target, Compaction next) {
    long id = target.versions.group();
    if (!context.files().space().isLow()
        || stallsFlush(target)
        || !(snapshots.isChanging(id) || snapshots.isFetching(id))) {
      return false;
    }
    for (SortedRun run : next.inputs()) {
      if (target.versions.isSaved(run)) {
        return true;
      }
    }
    return false;
  }

  /** A group's next compaction; null if there is none. */
  private @Nullable Compaction next(GroupSchedule target) {
    boolean cancelsRange = false;
    for (Compaction each : target.compactions) {
      cancelsRange |= each.isOfRange() && each.isInvalid();
    }
    if (cancelsRange) {
      target.compactions.removeIf(Compaction::isOfRange);
    }
    target.compactions.removeIf(Compaction::isInvalid);
    if (target.versions.isInvalid()) {
      return null;
    }
    int from = firstEligible(target);
    int to = endOfEligible(target);
    List<SortedRun> runs = target.versions.current().runs();
    boolean mayCompactAll = from < to && to == runs.size();
    if (mayCompactAll
        && target.fullCompaction == GroupSchedule.FullCompaction.NONE
        && target.tombstoneSweep == null
        && hasGarbage(target)) {
      target.fullCompaction = GroupSchedule.FullCompaction.FLUSH;
      fullCompactions++;
    }
    boolean isUnflushed =
        target.fullCompaction == GroupSchedule.FullCompaction.COMPACTION_WITHOUT_FLUSH;
    boolean isFullCompaction =
        mayCompactAll
            && (isUnflushed || target.fullCompaction == GroupSchedule.FullCompaction.COMPACTION);
    boolean slowsScans =
        mayCompactAll
            && from + 1 < to
            && target.versions.scans().seekBytes() >= target.versions.current().itemBytes();
    int end = isFullCompaction || slowsScans ? to : endOfDue(target, from, to);
    if (end > from) {
      target.compactions.addFirst(
          Compaction.ofRuns(target.engine, from, end, reads, context.chunkBytes()));
      if (isFullCompaction && isUnflushed) {
        target.compactions.getFirst().consultMemtable();
      }
      target.fullCompaction =
          isFullCompaction ? GroupSchedule.FullCompaction.NONE : target.fullCompaction;
    }
    if (to == runs.size()
        && target.compactions.isEmpty()
        && !target.engine.repair().isPeerRepairing()) {
      startRangeCompaction(target, from);
    }
    Compaction first = target.compactions.peekFirst();
    for (SortedRun run : first == null ? List.<SortedRun>of() : first.inputs()) {
      if (isExcluded(target, run)) {
        return null;
      }
    }
    return first;
  }

  /** A nearly full disk has no space for splits. It compacts all runs early instead. */
  private void startRangeCompaction(GroupSchedule target, int firstRun) {
    if (context.files().space().isLow()) {
      return;
    }
    if (target.rangePlan == null) {
      ScanStatistics.GarbageRange due = target.versions.scans().takeDue(knobs);
      target.rangePlan = due == null ? null : new RangeCompactionPlan(target.versions, reads, due);
      return;
    }
    List<RangeCompactionPlan.Step> steps = target.rangePlan.steps(firstRun);
    if (steps == null) {
      return;
    }
    target.rangePlan = null;
    LsmVersion version = target.versions.current();
    if (!steps.isEmpty()
        && picker.isFragmented(
            version.tables().size(), version.fileBytes() / TableSizes.minTableBytes(limits))) {
      target.fullCompaction = GroupSchedule.FullCompaction.COMPACTION;
      return;
    }
    steps.forEach(
        step ->
            target.compactions.addLast(
                Compaction.ofRange(target.engine, step, reads, context.chunkBytes())));
  }

  private boolean hasGarbage(GroupSchedule target) {
    long minBytes =
        Math.max(TableSizes.minTableBytes(limits) / groups.size(), 4L * SsTable.PAGE_BYTES);
    long bytes = target.versions.current().itemBytes() + target.engine.memtable().plainBytes();
    return picker.hasTooMuchGarbage(
        target.garbageBytes(), bytes, minBytes, context.files().space().isLow());
  }

  /** The end of the runs that the picker selects; {@code from} if it selects none. */
  private int endOfDue(GroupSchedule target, int from, int to) {
    long[] runBytes = new long[to - from];
    for (int i = 0; i < runBytes.length; i++) {
      runBytes[i] = target.versions.current().runs().get(from + i).itemBytes();
    }
    return from + picker.pick(runBytes, context.files().space().isLow(), target.tableBytes(limits));
  }

  private int firstEligible(GroupSchedule target) {
    boolean grows =
        flush != null
            && flush.versions().equals(target.versions)
            && target.versions.current().positionOf(flush.run()) == 0;
    return grows ? 1 : 0;
  }

  /** The position of the newest run that is excluded or being compacted; else the run count. */
  private int endOfEligible(GroupSchedule target) {
    List<SortedRun> runs = target.versions.current().runs();
    int position = firstEligible(target);
    while (position < runs.size()
        && !isExcluded(target, runs.get(position))
        && !isCompacting(target, runs.get(position))) {
      position++;
    }
    return position;
  }

  private static boolean isCompacting(GroupSchedule target, SortedRun run) {
    for (Compaction begun : target.compactions) {
      if (begun.has(run)) {
        return true;
      }
    }
    return false;
  }

  private boolean isExcluded(GroupSchedule target, SortedRun run) {
    return target.versions.isDamaged(run)
        || (target.versions.transfers().isFetched(run) && !context.files().space().isLow());
  }

  boolean isWriting() {
    return job != null;
  }

  boolean hasMore() {
    return job != null && job.hasMore();
  }

  /** How often garbage has triggered a full compaction. */
  long fullCompactions() {
    return fullCompactions;
  }

  long writtenBytes() {
    return writtenBytes;
  }
}
