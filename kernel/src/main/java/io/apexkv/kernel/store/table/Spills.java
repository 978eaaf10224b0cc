package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Spilling;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.MemoryRelief;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.wal.Sectors;
import java.util.List;

/**
 * Decides when a node spills, and runs one spill at a time: that of its largest memtable. Those who
 * lack memory ask here whether any will come.
 */
final class Spills implements MemoryRelief {
  private static final long RETRY_NANOS = 100_000_000;

  /** Clients cause a spill that frees little at most so often. */
  private static final long SMALL_SPILL_NANOS = 1_000_000_000;

  private final Knobs knobs;
  private final Spilling spilling;
  private final Limits limits;
  private final KernelClock clock;
  private final List<TieredGroup> groups;
  private final TableJob.Tools tools;
  private final Slabs slabs;
  private final MemoryShares shares;
  private final Merges merges;
  private final TraceQueue traces;

  /** Whether the mode and the cluster's level allow spills. */
  private boolean isAllowed;

  private @Nullable TieredGroup group;
  private @Nullable Spill spill;
  private @Nullable TableJob job;

  /** What else the spill is for: the cleaning of its group, or a copy. */
  private boolean cleans;

  private @Nullable FlatCopy flat;

  private long spillBytes;

  /** The spill waits until the {@link Merges#workBytes} are so many. */
  private long dueMergedBytes;

  private long writtenBytes;
  private long retryAtNanos = Long.MIN_VALUE;
  private long smallAtNanos = Long.MIN_VALUE;

  /** Whether somebody has asked for memory, and no flush has acted on that yet. */
  private boolean isWanted;

  // Of all groups, as of the last measurement.
  private long memoryBytes;
  private long spillableBytes;
  private long dataBytes;
  private boolean takesRenewables;
  private boolean hasTables;

  /** While a spill runs, writes wait if the memtables have more. So they keep to its speed. */
  private long mostMemoryBytes = Long.MAX_VALUE;

  Spills(
      Config config,
      KernelClock clock,
      List<TieredGroup> groups,
      TableJob.Tools tools,
      Slabs slabs,
      MemoryShares shares,
      Merges merges,
      TraceQueue traces) {
    knobs = config.knobs();
    spilling = config.spilling();
    limits = config.limits();
    this.clock = clock;
    this.groups = groups;
    this.tools = tools;
    this.slabs = slabs;
    this.shares = shares;
    this.merges = merges;
    this.traces = traces;
  }

  /** Older programs can't read tables. */
  void setLevel2(boolean isAtLevel2) {
    isAllowed = isAtLevel2 && spilling.mode() != Spilling.Mode.NEVER;
  }

  /** Goes on with the present table; returns whether that has ended. */
  boolean flush(long nowNanos) {
    if (job == null || group == null || spill == null || awaitsMerge()) {
      return false;
    }
    int stepBytes = knobs.get(Knob.MEMTABLE_FLUSH_BYTES);
    TableJob.End end = job.flush(stepBytes);
    if (job.workBytes() >= stepBytes) {
      knobs.reached(Knob.MEMTABLE_FLUSH_BYTES);
    }
    dueMergedBytes = Math.max(dueMergedBytes, merges.workBytes() - stepBytes);
    dueMergedBytes += (long) job.workBytes() * merges.mergedPerSpilled(group);
    if (end == null) {
      return false;
    }
    spillBytes += job.writtenBytes();
    writtenBytes += job.writtenBytes();
    if (end == TableJob.End.MORE) {
      beginTable(group, spill);
    } else {
      retryAtNanos = end == TableJob.End.NO_ROOM ? nowNanos + RETRY_NANOS : retryAtNanos;
      end(group, spill, end == TableJob.End.LAST);
    }
    return true;
  }

  private boolean awaitsMerge() {
    return group != null
        && merges.workBytes() < dueMergedBytes
        && merges.mergedPerSpilled(group) > 0;
  }

  /**
   * It leaves the room for a merge, which is what frees a full disk. Memory is freed table by
   * table, and writers may wait for that: so tables are small.
   */
  private void beginTable(TieredGroup of, Spill source) {
    long stepBytes =
        Math.max(shares.poolBytes() / 32 & -Sectors.BLOCK_BYTES, TieredGroup.leastBytes(limits));
    job =
        new TableJob(
            tools, source, Math.min(stepBytes, of.tableBytes(limits)), of.mergeBytes(limits));
  }

  private void end(TieredGroup of, Spill ended, boolean isWhole) {
    job = null;
    spill = null;
    group = null;
    mostMemoryBytes = Long.MAX_VALUE;
    merges.setSpill(null);
    if (flat != null && !flat.hasEnded()) {
      flat.endSpill(isWhole && !ended.isVoid());
    }
    flat = null;
    if (ended.isVoid()) {
      return;
    }
    of.engine.endSpill();
    if (isWhole) {
      of.spilled(ended);
    }
    if (cleans && (isWhole || of.tables.runs().list().size() > 1)) { // one run has no garbage
      of.cleaning = TieredGroup.Cleaning.MERGE;
    }
    if (spillBytes > 0) {
      traces.add(Trace.SPILLED, of.tables.group(), spillBytes, of.tables.runs().list().size());
    }
    boolean isCheap = of.engine.memtableBytes() < spillBytes / 4;
    if (spillBytes > 0 && (isCheap || !isWhole || of.saveAtNanos != Long.MAX_VALUE)) {
      of.saveAtNanos = clock.nowNanos(); // it costs least now, and shortens a restart
    }
  }

  /** Looks at all groups. */
  void measure() {
    memoryBytes = 0;
    spillableBytes = 0;
    long renewableBytes = 0;
    dataBytes = 0;
    long tableBytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      memoryBytes += each.memoryBytes();
      spillableBytes += each.plainBytes();
      renewableBytes += each.renewableBytes();
      dataBytes += MemoryShares.bytesInMemory(each.engine.size(), each.engine.itemBytes());
      tableBytes += each.tables.runs().fileBytes();
    }
    long mostRenewableBytes = Math.min(spilling.memtableBytes(), shares.memtableBytes() / 2);
    takesRenewables = renewableBytes > mostRenewableBytes || spillableBytes == 0;
    spillableBytes += takesRenewables ? renewableBytes : 0;
    hasTables = tableBytes > 0;
    shares.setTableBytes(tableBytes);
  }

  /** Begins a spill if one is due. The groups are measured. */
  void choose(long nowNanos) {
    boolean wasWanted = isWanted && !shares.takeBack(true);
    isWanted = false;
    if (job != null || !isAllowed || nowNanos < retryAtNanos) {
      return;
    }
    TieredGroup next = wasWanted || isDue() ? largest() : null;
    boolean isForMemory = next != null;
    for (int i = 0; next == null && i < groups.size(); i++) {
      next = groups.get(i).wantsSpill() ? groups.get(i) : null;
      next = next != null && mayBegin(next) ? next : null;
    }
    if (next != null && mayBegin(next)) {
      begin(next, isForMemory);
      smallAtNanos = nowNanos + SMALL_SPILL_NANOS;
    }
  }

  private boolean isDue() {
    boolean isCrowded = shares.isTight() || memoryBytes > shares.memtableBytes();
    return spillableBytes > spilling.memtableBytes()
        || (spillableBytes >= shares.poolBytes() / 16
            && (slabs.overflowBytes() > 0
                || (spilling.mode() == Spilling.Mode.ALWAYS && isCrowded)));
  }

  private @Nullable TieredGroup largest() {
    TieredGroup largest = null;
    long mostBytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      long bytes = each.plainBytes() + (takesRenewables ? each.renewableBytes() : 0);
      if (bytes > mostBytes) {
        largest = each;
        mostBytes = bytes;
      }
    }
    return largest;
  }

  private boolean mayBegin(TieredGroup of) {
    return !of.tables.isVoid()
        && tools.mayChange().test(of.tables.group())
        && !merges.holdsSpill(of);
  }

  private void begin(TieredGroup of, boolean isForMemory) {
    group = of;
    cleans = of.cleaning == TieredGroup.Cleaning.SPILL;
    flat = !cleans && of.flat != null && of.flat.wantsSpill() ? of.flat : null;
    Spill.Renewables staying = cleans ? Spill.Renewables.BURIED : Spill.Renewables.LEFT_OUT;
    Spill.Renewables usual = takesRenewables && isForMemory ? Spill.Renewables.COPIED : staying;
    spill = new Spill(of.engine, flat == null ? usual : flat.beginSpill(), knobs);
    dueMergedBytes = 0;
    spillBytes = 0;
    mostMemoryBytes = Math.max(memoryBytes, shares.memtableBytes()) + shares.poolBytes() / 16;
    merges.setSpill(spill);
    beginTable(of, spill);
  }

  @Override
  public boolean comes() {
    return ask(shares.poolBytes() / 32);
  }

  @Override
  public boolean holdsWrite(int bytes) {
    if (!isAllowed || refusesValues()) {
      return false;
    }
    if (memoryBytes > mostMemoryBytes) {
      return true;
    }
    long wantedBytes = Math.min(16L * bytes + 4 * MemoryPools.PAGE_BYTES, tools.chunkBytes());
    long freeBytes = slabs.bytesAboveReserve();
    if (freeBytes >= wantedBytes || freeBytes >= shares.poolBytes() / 8) {
      return hasTables && freeBytes - bytes < slabs.unloadedBytes();
    }
    boolean isScattered = hasTables || dataBytes < shares.poolBytes() / 4 * 3;
    return (spilling.mode() == Spilling.Mode.ALWAYS || isScattered)
        && ask(clock.nowNanos() >= smallAtNanos ? 1 : shares.poolBytes() / 64);
  }

  /** Whether memory is being freed, or will be if a spill would bring at least so much. */
  private boolean ask(long leastBytes) {
    if (shares.hasLent()) {
      isWanted = true;
      return true;
    }
    if (!canSpill() || job != null) {
      return job != null;
    }
    if (spillableBytes < leastBytes) {
      measure();
    }
    isWanted |= spillableBytes >= Math.max(1, leastBytes);
    return isWanted;
  }

  /** Whether nothing but the lack of keys keeps the node from freeing memory. */
  boolean canSpill() {
    long nowNanos = clock.nowNanos();
    return isAllowed && nowNanos >= retryAtNanos && !(merges.lacksRoom(nowNanos) && isHeld());
  }

  private boolean isHeld() {
    TieredGroup largest = largest();
    return largest != null && merges.holdsSpill(largest);
  }

  /** Whether so much memory is held by keys that can leave it. */
  boolean canFree(long bytes) {
    return canSpill() && spillableBytes + shares.cacheBytes() >= bytes;
  }

  @Override
  public long freeableBytes() {
    boolean spills = spilling.mode() == Spilling.Mode.ALWAYS && canSpill();
    return spills ? spillableBytes + shares.lentBytes() : 0;
  }

  @Override
  public boolean isInUse() {
    return hasTables;
  }

  @Override
  public boolean refusesValues() {
    return hasTables
        && spilling.mode() == Spilling.Mode.MEMORY_ONLY
        && dataBytes >= shares.poolBytes();
  }

  /** Whether the groups have to be measured in every flush. */
  boolean isBusy() {
    return isWanted || job != null;
  }

  /** Whether a flush would bring anything though nothing happens until then. */
  boolean hasMore() {
    if (job != null) {
      return (job.hasMore() && !awaitsMerge()) || (isWanted && shares.hasLent());
    }
    TieredGroup largest = isWanted ? largest() : null;
    return isWanted && (shares.hasLent() || (largest != null && mayBegin(largest)));
  }

  long writtenBytes() {
    return writtenBytes;
  }
}
