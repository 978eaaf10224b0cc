package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.ScanStatistics;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans the compaction of a key range whose tombstones slow scans down. The cost is the range and
 * at most one table of each run, whatever the size of the store.
 *
 * <ol>
 *   <li>The memtable's tombstones in the range are flushed.
 *   <li>Seeks at both bounds find the runs that have keys in the range, and the cost.
 *   <li>A table that straddles the lower bound is split, because only a table's start can be
 *       trimmed. Its lower keys are rewritten within their run.
 *   <li>The range is merged into the oldest of these runs, without tombstones.
 * </ol>
 */
final class RangeCompactionPlan {
  /**
   * A split or the final merge. Each step needs the steps before it.
   *
   * @param runs the numbers of the input runs, newest first
   */
  record Step(List<Long> runs, KeySpan range, long bytes, boolean dropsTombstones) {}

  private final VersionSet versions;
  private final BlockReader reads;
  private final ScanStatistics.GarbageRange range;
  private boolean isFlushed;

  /** The version of the seeks. */
  private LsmVersion version = LsmVersion.none();

  // For each run: its first item in the range, and its first item after the range.
  private final List<RunCursor> starts = new ArrayList<>();
  private final List<RunCursor> ends = new ArrayList<>();
  private int pendingSeeks;
  private boolean hasFailed;

  RangeCompactionPlan(VersionSet versions, BlockReader reads, ScanStatistics.GarbageRange range) {
    this.versions = versions;
    this.reads = reads;
    this.range = range;
  }

  KeySpan span() {
    return range.span();
  }

  boolean wantsFlush() {
    return !isFlushed;
  }

  void flushed() {
    isFlushed = true;
  }

  /**
   * The steps for the current runs from a position on; null until they are known. There are none if
   * the scans have not yet wasted as much as the compaction would cost.
   */
  @Nullable
  List<Step> steps(int firstRun) {
    if (isFlushed && pendingSeeks == 0 && !version.equals(versions.current())) {
      seek();
    }
    if (!isFlushed || pendingSeeks > 0) {
      return null;
    }
    List<Step> steps = hasFailed ? List.of() : plan(firstRun);
    long costBytes = 0;
    for (Step step : steps) {
      costBytes += step.bytes();
    }
    ScanStatistics.GarbageRange priced =
        new ScanStatistics.GarbageRange(span(), range.skips(), costBytes);
    if (priced.isWorthCompacting()) {
      return steps;
    }
    versions.scans().add(priced, reads.knobs());
    return List.of();
  }

  private void seek() {
    version = versions.current();
    starts.clear();
    ends.clear();
    KeySpan after = new KeySpan(span().upper(), KeySpan.OPEN, false);
    for (int age = 0; age < version.runs().size(); age++) {
      starts.add(new RunCursor(reads, version, age, span(), this::seekEnded));
      ends.add(new RunCursor(reads, version, age, after, this::seekEnded));
      open(starts.getLast());
      if (span().upper().capacity() > 0) {
        open(ends.getLast());
      }
    }
  }

  private void open(RunCursor cursor) {
    if (!cursor.open()) {
      version.retain();
      pendingSeeks++;
    }
  }

  private void seekEnded(RunCursor cursor) {
    hasFailed |= cursor.hasFailed();
    version.release();
    pendingSeeks--;
  }

  private List<Step> plan(int firstRun) {
    List<Step> steps = new ArrayList<>();
    List<Long> inputs = new ArrayList<>();
    long bytes = 0;
    for (RunCursor start : starts.subList(firstRun, starts.size())) {
      if (!start.hasItem()) {
        continue;
      }
      long run = version.runs().get(start.age()).number();
      inputs.add(run);
      bytes += ends.get(start.age()).bytesBefore() - start.bytesBefore();
      int lowerBytes = start.itemOffset() - start.itemTable().fromOffset();
      if (lowerBytes > 0) {
        KeySpan lowerKeys = new KeySpan(start.itemTable().firstKey(), span().lower(), false);
        steps.add(new Step(List.of(run), lowerKeys, lowerBytes, false));
      }
    }
    if (!inputs.isEmpty()) {
      steps.add(new Step(inputs, span(), bytes, true));
    }
    return steps;
  }
}
