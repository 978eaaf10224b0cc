package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.MemoryReclaimer;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.io.Sectors;
import java.util.List;

/**
 * Schedules memtable flushes, one at a time and the largest memtable first. It stalls writes that
 * outpace the flush.
 */
final class FlushScheduler implements MemoryReclaimer {
  private static final long RETRY_NANOS = 100_000_000;

  /** The minimum interval between client-triggered flushes that free little memory. */
  private static final long SMALL_FLUSH_NANOS = 1_000_000_000;

  private final Knobs knobs;
  private final MemtableFlushPolicy spilling;
  private final Limits limits;
  private final KernelClock clock;
  private final List<GroupSchedule> groups;
  private final TableWriteJob.Context context;
  private final Slabs slabs;
  private final MemoryBudget budget;
  private final CompactionScheduler compactions;
  private final TraceQueue traces;

  /** Whether the mode allows flushes. */
  private final boolean isAllowed;

  private @Nullable GroupSchedule group;
  private @Nullable MemtableFlush flush;
  private @Nullable TableWriteJob job;

  /** Whether the flush prepares a full compaction. */
  private boolean isFullCompaction;

  /** The last flush lacked disk space, so a flush that begins a full compaction goes next. */
  private boolean prefersGarbage;

  private long flushBytes;

  /** The flush is throttled until {@link CompactionScheduler#workBytes} reaches this value. */
  private long dueCompactedBytes;

  private long writtenBytes;
  private long retryAtNanos = Long.MIN_VALUE;
  private long smallAtNanos = Long.MIN_VALUE;

  /** Whether a request for memory is pending. */
  private boolean isWanted;

  // Totals of all groups, as of the last measurement.
  private long memoryBytes;
  private long flushableBytes;
  private long dataBytes;
  private boolean takesRenewables;
  private boolean hasTables;

  /** During a flush, writes stall while the memtables exceed this size. */
  private long maxMemoryBytes = Long.MAX_VALUE;

  FlushScheduler(
      Config config,
      KernelClock clock,
      List<GroupSchedule> groups,
      TableWriteJob.Context context,
      Slabs slabs,
      MemoryBudget budget,
      CompactionScheduler compactions,
      TraceQueue traces) {
    knobs = config.knobs();
    spilling = config.spilling();
    limits = config.limits();
    this.clock = clock;
    this.groups = groups;
    this.context = context;
    this.slabs = slabs;
    this.budget = budget;
    this.compactions = compactions;
    this.traces = traces;
    isAllowed = spilling.mode() != MemtableFlushPolicy.Mode.NEVER;
  }

  /** Continues with the current table; returns whether that has ended. */
  boolean poll(long nowNanos, int sliceBytes) {
    if (job == null || group == null || flush == null || awaitsCompaction()) {
      return false;
    }
    int stepBytes = knobs.get(Knob.MEMTABLE_FLUSH_BYTES);
    TableWriteJob.Result end =
        job.poll(
            Math.min(stepBytes, isWanted || memoryBytes > maxMemoryBytes ? stepBytes : sliceBytes));
    if (job.workBytes() >= stepBytes) {
      knobs.reached(Knob.MEMTABLE_FLUSH_BYTES);
    }
    dueCompactedBytes = Math.max(dueCompactedBytes, compactions.workBytes() - stepBytes);
    dueCompactedBytes += (long) job.workBytes() * compactions.throttleRatio(group);
    if (end == null) {
      return false;
    }
    flushBytes += job.writtenBytes();
    writtenBytes += job.writtenBytes();
    if (end == TableWriteJob.Result.MORE) {
      beginTable(group, flush);
    } else {
      retryAtNanos = end == TableWriteJob.Result.NO_SPACE ? nowNanos + RETRY_NANOS : retryAtNanos;
      prefersGarbage = end == TableWriteJob.Result.NO_SPACE && !isFullCompaction;
      end(group, flush, end == TableWriteJob.Result.LAST);
    }
    return true;
  }

  private boolean awaitsCompaction() {
    return group != null
        && compactions.workBytes() < dueCompactedBytes
        && compactions.throttleRatio(group) > 0;
  }

  /**
   * Leaves disk space for a compaction, which is what frees a full disk. Tables are small, because
   * memory is freed table by table and writers may be waiting.
   */
  private void beginTable(GroupSchedule target, MemtableFlush source) {
    long stepBytes =
        Math.max(budget.poolBytes() / 32 & -Sectors.BLOCK_BYTES, TableSizes.minTableBytes(limits));
    job =
        new TableWriteJob(
            context,
            source,
            Math.min(stepBytes, target.tableBytes(limits)),
            target.compactionBytes(limits));
  }

  private void end(GroupSchedule target, MemtableFlush ended, boolean isComplete) {
    job = null;
    flush = null;
    group = null;
    maxMemoryBytes = Long.MAX_VALUE;
    compactions.setFlush(null);
    if (ended.isInvalid()) {
      return;
    }
    target.engine.endFlush();
    if (target.rangePlan != null) {
      target.rangePlan.flushed();
    }
    if (ended.isOfRange()) {
      return;
    }
    if (isComplete) {
      ended.completed();
      target.flushed(ended);
    }
    if (isFullCompaction) {
      target.fullCompaction =
          isComplete
              ? GroupSchedule.FullCompaction.COMPACTION
              : GroupSchedule.FullCompaction.COMPACTION_WITHOUT_FLUSH;
    }
    if (flushBytes > 0) {
      traces.add(
          Trace.SPILLED,
          target.versions.group(),
          flushBytes,
          target.versions.current().runs().size());
    }
    boolean isCheap = target.engine.memtableBytes() < flushBytes / 4;
    if (flushBytes > 0 && (isCheap || !isComplete || target.snapshotAtNanos != Long.MAX_VALUE)) {
      target.snapshotAtNanos = clock.nowNanos(); // cheapest now, and shortens a restart
    }
  }

  /** Recomputes the totals. */
  void measure() {
    memoryBytes = 0;
    flushableBytes = 0;
    long renewableBytes = 0;
    dataBytes = 0;
    long tableBytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      memoryBytes += each.memoryBytes();
      flushableBytes += each.plainBytes();
      renewableBytes += each.renewableBytes();
      dataBytes += MemoryBudget.bytesInMemory(each.engine.size(), each.engine.itemBytes());
      tableBytes += each.versions.current().fileBytes();
    }
    long maxRenewableBytes = Math.min(spilling.memtableBytes(), budget.memtableBytes() / 2);
    takesRenewables = renewableBytes > maxRenewableBytes || flushableBytes == 0;
    flushableBytes += takesRenewables ? renewableBytes : 0;
    hasTables = tableBytes > 0;
    budget.setTableBytes(tableBytes);
  }

  /** Starts a flush if one is due. Call {@link #measure} first. */
  void schedule(long nowNanos) {
    boolean wasWanted = isWanted && !budget.shrinkCache(true);
    isWanted = false;
    if (job != null || !isAllowed || nowNanos < retryAtNanos) {
      return;
    }
    GroupSchedule next = wasWanted || isDue() ? largest() : null;
    boolean isForMemory = next != null;
    for (int i = 0; prefersGarbage && i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      if (each.fullCompaction == GroupSchedule.FullCompaction.FLUSH && mayBegin(each)) {
        next = each;
      }
    }
    for (int i = 0; next == null && i < groups.size(); i++) {
      next = groups.get(i).wantsFlush() ? groups.get(i) : null;
      next = next != null && mayBegin(next) ? next : null;
    }
    if (next != null && mayBegin(next)) {
      begin(next, isForMemory);
      smallAtNanos = nowNanos + SMALL_FLUSH_NANOS;
    }
  }

  private boolean isDue() {
    boolean isUnderPressure = budget.isTight() || memoryBytes > budget.memtableBytes();
    return flushableBytes > spilling.memtableBytes()
        || (flushableBytes >= budget.poolBytes() / 16
            && (slabs.overflowBytes() > 0
                || (spilling.mode() == MemtableFlushPolicy.Mode.ALWAYS && isUnderPressure)));
  }

  private @Nullable GroupSchedule largest() {
    GroupSchedule largest = null;
    long maxBytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      long bytes = each.plainBytes() + (takesRenewables ? each.renewableBytes() : 0);
      if (bytes > maxBytes) {
        largest = each;
        maxBytes = bytes;
      }
    }
    return largest;
  }

  private boolean mayBegin(GroupSchedule target) {
    return !target.versions.isInvalid()
        && context.mayChange().test(target.versions.group())
        && !compactions.stallsFlush(target);
  }

  private void begin(GroupSchedule target, boolean isForMemory) {
    group = target;
    isFullCompaction = target.fullCompaction == GroupSchedule.FullCompaction.FLUSH;
    MemtableFlush.Renewables staying =
        isFullCompaction ? MemtableFlush.Renewables.TOMBSTONES : MemtableFlush.Renewables.SKIPPED;
    MemtableFlush.Renewables usual =
        takesRenewables && isForMemory ? MemtableFlush.Renewables.COPIED : staying;
    RangeCompactionPlan plan = isForMemory || isFullCompaction ? null : target.rangePlan;
    flush = new MemtableFlush(target.engine, usual, plan == null ? null : plan.span(), knobs);
    dueCompactedBytes = 0;
    flushBytes = 0;
    maxMemoryBytes = Math.max(memoryBytes, budget.memtableBytes()) + budget.poolBytes() / 16;
    compactions.setFlush(flush);
    beginTable(target, flush);
  }

  @Override
  public boolean requestMemory() {
    return request(budget.poolBytes() / 32);
  }

  @Override
  public boolean stallsWrite(int bytes) {
    if (!isAllowed || refusesValues()) {
      return false;
    }
    if (memoryBytes > maxMemoryBytes) {
      return true;
    }
    long wantedBytes = Math.min(16L * bytes + 4 * MemoryPools.PAGE_BYTES, context.chunkBytes());
    long freeBytes = slabs.bytesAboveReserve();
    if (freeBytes >= wantedBytes || freeBytes >= budget.poolBytes() / 8) {
      return hasTables && freeBytes - bytes < slabs.unloadedBytes();
    }
    boolean isFragmented = hasTables || dataBytes < budget.poolBytes() / 4 * 3;
    return (spilling.mode() == MemtableFlushPolicy.Mode.ALWAYS || isFragmented)
        && request(clock.nowNanos() >= smallAtNanos ? 1 : budget.poolBytes() / 64);
  }

  /** Whether memory is being freed. Requests a flush if it would free at least this much. */
  private boolean request(long minBytes) {
    if (budget.hasLent()) {
      isWanted = true;
      return true;
    }
    if (!canFlush() || job != null) {
      return job != null;
    }
    if (flushableBytes < minBytes) {
      measure();
    }
    isWanted |= flushableBytes >= Math.max(1, minBytes);
    return isWanted;
  }

  /** Whether the mode, the disk and the compactions allow a flush. */
  boolean canFlush() {
    long nowNanos = clock.nowNanos();
    return isAllowed
        && nowNanos >= retryAtNanos
        && !(compactions.lacksSpace(nowNanos) && isStalled());
  }

  private boolean isStalled() {
    GroupSchedule largest = largest();
    return largest != null && compactions.stallsFlush(largest);
  }

  /** Whether flushes and the cache could free this much memory. */
  boolean canFree(long bytes) {
    return canFlush() && flushableBytes + budget.cacheBytes() >= bytes;
  }

  @Override
  public long freeableBytes() {
    boolean flushes = spilling.mode() == MemtableFlushPolicy.Mode.ALWAYS && canFlush();
    return flushes ? flushableBytes + budget.lentBytes() : 0;
  }

  @Override
  public boolean hasTables() {
    return hasTables;
  }

  @Override
  public boolean refusesValues() {
    return hasTables
        && spilling.mode() == MemtableFlushPolicy.Mode.MEMORY_ONLY
        && dataBytes >= budget.poolBytes();
  }

  boolean isFlushing(GroupSchedule target) {
    return target.equals(group);
  }

  /** Whether the groups must be measured in every turn. */
  boolean isBusy() {
    return isWanted || job != null;
  }

  /** Whether work is ready without waiting for I/O. */
  boolean hasMore() {
    if (job != null) {
      return (job.hasMore() && !awaitsCompaction()) || (isWanted && budget.hasLent());
    }
    GroupSchedule largest = isWanted ? largest() : null;
    return isWanted && (budget.hasLent() || (largest != null && mayBegin(largest)));
  }

  long memoryBytes() {
    return memoryBytes;
  }

  long writtenBytes() {
    return writtenBytes;
  }
}
