package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.snapshot.SnapshotScheduler;
import java.util.List;

/**
 * Chooses which runs are merged, and runs one table of that at a time. The smallest merge goes
 * first, so a long one never lets runs pile up.
 *
 * <p>{@link CompactionPicker} has the policy.
 */
final class Merges {

  private static final long SAVE_NANOS = 5_000_000_000L;
  private static final long RETRY_NANOS = 100_000_000;

  private final Knobs knobs;
  private final List<TieredGroup> groups;
  private final TableJob.Tools tools;
  private final BlockReads reads;
  private final Limits limits;
  private final SnapshotScheduler snapshots;
  private final TraceQueue traces;
  private final CompactionPicker picker;

  private @Nullable Spill spill;
  private @Nullable TieredGroup group;
  private @Nullable Merge merge;
  private @Nullable TableJob job;
  private long retryAtNanos = Long.MIN_VALUE;
  private long writtenBytes;
  private long workBytes;

  Merges(
      List<TieredGroup> groups,
      TableJob.Tools tools,
      BlockReads reads,
      Limits limits,
      SnapshotScheduler snapshots,
      TraceQueue traces) {
    knobs = tools.knobs();
    picker = new CompactionPicker(knobs.get(Knob.COMPACTION_URGENT_RUNS));
    this.groups = groups;
    this.tools = tools;
    this.reads = reads;
    this.limits = limits;
    this.snapshots = snapshots;
    this.traces = traces;
  }

  /** The run of this spill still grows; null if there is none. */
  void setSpill(@Nullable Spill present) {
    spill = present;
  }

  /** Whether a group has to merge before it spills again. */
  boolean holdsSpill(TieredGroup of) {
    return picker.stallsFlushes(mergeableRuns(of))
        && firstFree(of) + 1 < endOfFree(of) + of.merges.size() * 2;
  }

  /**
   * How many bytes have to be merged for each that a group spills now. It grows with the runs, so
   * writers slow down to what merges can follow, and are not stopped at a limit.
   */
  int mergedPerSpilled(TieredGroup of) {
    return job == null ? 0 : picker.throttleRatio(mergeableRuns(of));
  }

  private int mergeableRuns(TieredGroup of) {
    int runs = 0;
    for (SortedRun run : of.tables.runs().list()) {
      runs += isHeldBack(of, run) ? 0 : 1;
    }
    return runs;
  }

  /** Of all items that merges have taken. */
  long workBytes() {
    return workBytes;
  }

  /** Whether the disk had no room for the last table. */
  boolean lacksRoom(long nowNanos) {
    return nowNanos < retryAtNanos;
  }

  /** Goes on with the present table; returns whether that has ended. */
  boolean flush(long nowNanos) {
    if (job == null || group == null || merge == null) {
      return false;
    }
    boolean isUrgent =
        !knobs.allows(Knob.COMPACTION_URGENT_RUNS, group.tables.runs().list().size());
    int stepBytes = (isUrgent ? 4 : 1) * knobs.get(Knob.COMPACTION_BYTES);
    TableJob.End end = job.flush(stepBytes);
    if (job.workBytes() >= stepBytes) {
      knobs.reached(Knob.COMPACTION_BYTES);
    }
    workBytes += job.workBytes();
    if (end == null) {
      return false;
    }
    writtenBytes += job.writtenBytes();
    job = null;
    if (end == TableJob.End.LAST || merge.isVoid()) {
      group.merges.remove(merge);
    } else if (end != TableJob.End.MORE) {
      merge.pause();
    }
    if (end == TableJob.End.LAST) {
      Runs runs = group.tables.runs();
      traces.add(Trace.MERGED, group.tables.group(), runs.list().size(), runs.fileBytes());
    }
    if (merge.hasOldestRun()) {
      group.tables.forgetDetours();
    }
    retryAtNanos = end == TableJob.End.NO_ROOM ? nowNanos + RETRY_NANOS : retryAtNanos;
    saveIfWorthIt(group, nowNanos);
    return true;
  }

  /**
   * The old tables go only when a new snapshot names them no more. That writes the memtable, which
   * is smallest after a spill. So it waits a while for one.
   */
  private void saveIfWorthIt(TieredGroup of, long nowNanos) {
    long outlived = of.tables.outlivedBytes();
    long cost = of.engine.memtableBytes();
    long enough = of.merges.isEmpty() ? 4 * cost : 4 * Math.max(cost, of.tableBytes(limits));
    boolean isNeeded = tools.files().room().isScarce();
    if (of.merges.isEmpty() && outlived > of.tables.runs().fileBytes() + cost) {
      snapshots.wantSmaller(of.tables.group());
    } else if (outlived > 0 && (isNeeded || outlived >= 4 * enough)) {
      of.saveAtNanos = nowNanos;
    } else if (outlived > 0 && outlived >= enough) {
      of.saveAtNanos = Math.min(of.saveAtNanos, nowNanos + SAVE_NANOS);
    }
  }

  /** Begins the next table, if none is written and any merge is due. */
  void choose(long nowNanos) {
    if (job != null || lacksRoom(nowNanos)) {
      return;
    }
    TieredGroup best = null;
    long leastBytes = Long.MAX_VALUE;
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      Merge next = each.tables.runs().isEmpty() && each.merges.isEmpty() ? null : next(each);
      if (next != null && next.leftBytes() < leastBytes && !takesLastRoom(each)) {
        best = each;
        leastBytes = next.leftBytes();
      }
    }
    Merge chosen = best == null ? null : best.merges.getFirst();
    if (merge != null && !merge.equals(chosen)) {
      merge.pause();
    }
    group = best;
    merge = chosen;
    if (best != null && chosen != null) {
      job = new TableJob(tools, chosen, best.tableBytes(limits), 0);
    }
  }

  /** Inside an entry no snapshot gives a merge's room back, and that entry may need a spill. */
  private boolean takesLastRoom(TieredGroup of) {
    return tools.files().room().isScarce()
        && !holdsSpill(of)
        && snapshots.isChanging(of.tables.group());
  }

  /** The merge with which a group would go on; null if there is none. */
  private @Nullable Merge next(TieredGroup of) {
    of.merges.removeIf(Merge::isVoid);
    if (of.tables.isVoid()) {
      return null;
    }
    int from = firstFree(of);
    int to = endOfFree(of);
    List<SortedRun> runs = of.tables.runs().list();
    boolean mayClean = from < to && to == runs.size();
    if (mayClean && of.cleaning == TieredGroup.Cleaning.NONE && hasGarbage(of)) {
      of.cleaning = TieredGroup.Cleaning.SPILL;
    }
    boolean cleans = mayClean && of.cleaning == TieredGroup.Cleaning.MERGE;
    boolean slowsScans = mayClean && from + 1 < to && of.tables.hasManyDetours();
    int end = cleans || slowsScans ? to : endOfDue(of, from, to);
    if (end > from) {
      of.merges.addFirst(new Merge(of.engine, from, end, reads, tools.chunkBytes()));
      of.cleaning = cleans ? TieredGroup.Cleaning.NONE : of.cleaning;
    }
    Merge first = of.merges.peekFirst();
    for (SortedRun run : first == null ? List.<SortedRun>of() : first.inputs()) {
      if (isHeldBack(of, run)) {
        return null;
      }
    }
    return first;
  }

  private boolean hasGarbage(TieredGroup of) {
    long leastBytes =
        Math.max(TieredGroup.leastBytes(limits) / groups.size(), 4L * SortedTable.PAGE_BYTES);
    long bytes = of.tables.runs().itemBytes() + of.engine.memtable().plainBytes();
    return picker.hasTooMuchGarbage(
        of.garbageBytes(), bytes, leastBytes, tools.files().room().isScarce());
  }

  /** Where the runs end that are to be merged for their sizes; {@code from} if none are. */
  private int endOfDue(TieredGroup of, int from, int to) {
    long[] runBytes = new long[to - from];
    for (int i = 0; i < runBytes.length; i++) {
      runBytes[i] = of.tables.runs().list().get(from + i).itemBytes();
    }
    return from + picker.pick(runBytes, tools.files().room().isScarce(), of.tableBytes(limits));
  }

  private int firstFree(TieredGroup of) {
    boolean grows =
        spill != null
            && spill.tables().equals(of.tables)
            && of.tables.runs().placeOf(spill.run()) == 0;
    return grows ? 1 : 0;
  }

  /** The place of the newest run that is held back or being merged, or behind the oldest. */
  private int endOfFree(TieredGroup of) {
    List<SortedRun> runs = of.tables.runs().list();
    int place = firstFree(of);
    while (place < runs.size()
        && !isHeldBack(of, runs.get(place))
        && !isMerged(of, runs.get(place))) {
      place++;
    }
    return place;
  }

  private static boolean isMerged(TieredGroup of, SortedRun run) {
    for (Merge begun : of.merges) {
      if (begun.has(run)) {
        return true;
      }
    }
    return false;
  }

  private boolean isHeldBack(TieredGroup of, SortedRun run) {
    return of.tables.isDamaged(run)
        || (of.tables.holds().isFetched(run) && !tools.files().room().isScarce());
  }

  boolean hasMore() {
    return job != null && job.hasMore();
  }

  long writtenBytes() {
    return writtenBytes;
  }
}
