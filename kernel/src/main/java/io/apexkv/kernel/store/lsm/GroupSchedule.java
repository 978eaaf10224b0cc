package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.util.ArrayDeque;

/** The flush and compaction state of one group, and the size estimates that schedule them. */
final class GroupSchedule {
  /** The phases of a full compaction, which drops all shadowed items. */
  enum FullCompaction {
    NONE,
    /** The memtable is flushed first, because it has the newest overwrites and tombstones. */
    FLUSH,
    COMPACTION,
    /** The flush has failed, so the compaction itself drops what the memtable shadows. */
    COMPACTION_WITHOUT_FLUSH
  }

  final LsmEngine engine;
  final VersionSet versions;

  /** The started compactions. Each has newer runs than the next. */
  final ArrayDeque<Compaction> compactions = new ArrayDeque<>();

  FullCompaction fullCompaction = FullCompaction.NONE;

  /** The range compaction that is being prepared, if any. */
  @Nullable RangeCompactionPlan rangePlan;

  @Nullable TombstoneSweep tombstoneSweep;

  /** When a snapshot must release obsolete tables, unless a flush triggers it sooner. */
  long snapshotAtNanos = Long.MAX_VALUE;

  // The sizes of the items that the last flush could not evict.
  private long unflushableBytes;
  private long unflushableRenewableBytes;

  GroupSchedule(LsmEngine engine) {
    this.engine = engine;
    versions = engine.versions();
  }

  /** Whether it needs a flush for another reason than memory. */
  boolean wantsFlush() {
    return fullCompaction == FullCompaction.FLUSH || (rangePlan != null && rangePlan.wantsFlush());
  }

  /** Estimates the memory that a flush of its plain keys would free. */
  long plainBytes() {
    MemoryEngine memtable = engine.memtable();
    unflushableBytes = Math.min(unflushableBytes, memtable.plainBytes());
    long bytes = memtable.plainBytes() - unflushableBytes;
    return bytes == 0 || versions.isInvalid()
        ? 0
        : share(memtable.plainItems(), memtable.plainBytes(), bytes) + memtable.slackBytes();
  }

  /** Like {@link #plainBytes}, for leased keys and locks. */
  long renewableBytes() {
    MemoryEngine memtable = engine.memtable();
    long all = engine.memtableBytes() - memtable.plainBytes();
    unflushableRenewableBytes = Math.min(unflushableRenewableBytes, all);
    long bytes = all - unflushableRenewableBytes;
    return bytes == 0 || versions.isInvalid()
        ? 0
        : share(memtable.size() - memtable.plainItems(), all, bytes);
  }

  /** The memory of a part of some items. */
  private static long share(long items, long allBytes, long bytes) {
    boolean mayOverflow = bytes > Integer.MAX_VALUE;
    return MemoryBudget.bytesInMemory(
        mayOverflow ? bytes / (allBytes / items) : items * bytes / allBytes, bytes);
  }

  /** Records a complete flush. */
  void flushed(MemtableFlush whole) {
    unflushableBytes = whole.residentPlainBytes();
    unflushableRenewableBytes = whole.residentRenewableBytes();
  }

  long memoryBytes() {
    MemoryEngine memtable = engine.memtable();
    return MemoryBudget.bytesInMemory(memtable.size(), engine.memtableBytes())
        + memtable.slackBytes();
  }

  /** The size of all shadowed items, tombstones, and trimmed parts of tables. */
  long garbageBytes() {
    return versions.current().itemBytes()
        + versions.current().trimmedBytes()
        + engine.memtableBytes()
        - engine.itemBytes();
  }

  /**
   * A lower bound for the space that a compaction without a flush gains, even before its input is
   * deleted: two snapshots lose their tombstones, and the live items are written once more.
   */
  long tombstoneCreditBytes() {
    return Math.max(0, 2 * (engine.memtableBytes() - engine.itemBytes()) - engine.itemBytes());
  }

  long tableBytes(Limits limits) {
    return TableSizes.tableBytes(limits, versions.current().fileBytes());
  }

  long compactionBytes(Limits limits) {
    LsmVersion version = versions.current();
    return TableSizes.compactionBytes(limits, version.fileBytes(), version.runs().size());
  }
}
