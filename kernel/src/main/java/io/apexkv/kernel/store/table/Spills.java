package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Spilling;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.MemoryRelief;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Sectors;
import java.util.List;

/**
 * Decides when a node spills, and runs one spill at a time: that of its largest memtable. Those who
 * lack memory ask here whether any will come.
 */
final class Spills implements MemoryRelief {
  private static final int FLUSH_BYTES = 1 << 20;
  private static final long RETRY_NANOS = 100_000_000;

  /** Clients cause a spill that frees little at most so often. */
  private static final long SMALL_SPILL_NANOS = 1_000_000_000;

  private final Spilling spilling;
  private final Limits limits;
  private final KernelClock clock;
  private final List<Partition> partitions;
  private final TableJob.Tools tools;
  private final Slabs slabs;
  private final MemoryShares shares;
  private final Merges merges;
  private final Snapshots snapshots;
  private final TraceQueue traces;

  /** Whether the mode and the cluster's level allow spills. */
  private boolean isAllowed;

  private @Nullable Partition partition;
  private @Nullable Spill spill;
  private @Nullable TableJob job;
  private long spillBytes;

  /** The spill waits until the {@link Merges#workBytes} are so many. */
  private long dueMergedBytes;

  private long writtenBytes;
  private long retryAtNanos = Long.MIN_VALUE;
  private long smallAtNanos = Long.MIN_VALUE;

  /** Whether somebody has asked for memory, and no flush has acted on that yet. */
  private boolean isWanted;

  // Of all partitions, as of the last measurement.
  private long memoryBytes;
  private long spillableBytes;
  private long dataBytes;
  private boolean hasTables;

  /** While a spill runs, writes wait if the memtables have more. So they keep to its speed. */
  private long mostMemoryBytes = Long.MAX_VALUE;

  Spills(
      Config config,
      KernelClock clock,
      List<Partition> partitions,
      TableJob.Tools tools,
      Slabs slabs,
      MemoryShares shares,
      Merges merges,
      Snapshots snapshots,
      TraceQueue traces) {
    spilling = config.spilling();
    limits = config.limits();
    this.clock = clock;
    this.partitions = partitions;
    this.tools = tools;
    this.slabs = slabs;
    this.shares = shares;
    this.merges = merges;
    this.snapshots = snapshots;
    this.traces = traces;
  }

  /** Older programs can't read tables. */
  void setLevel2(boolean isAtLevel2) {
    isAllowed = isAtLevel2 && spilling.mode() != Spilling.Mode.NEVER;
  }

  /** Goes on with the present table; returns whether that has ended. */
  boolean flush(long nowNanos) {
    if (job == null || partition == null || spill == null || awaitsMerge()) {
      return false;
    }
    TableJob.End end = job.flush(FLUSH_BYTES);
    dueMergedBytes = Math.max(dueMergedBytes, merges.workBytes() - FLUSH_BYTES);
    dueMergedBytes += (long) job.workBytes() * merges.mergedPerSpilled(partition);
    if (end == null) {
      return false;
    }
    spillBytes += job.writtenBytes();
    writtenBytes += job.writtenBytes();
    if (end == TableJob.End.MORE) {
      beginTable(partition, spill);
    } else {
      retryAtNanos = end == TableJob.End.NO_ROOM ? nowNanos + RETRY_NANOS : retryAtNanos;
      end(partition, spill, end == TableJob.End.LAST);
    }
    return true;
  }

  private boolean awaitsMerge() {
    return partition != null
        && merges.workBytes() < dueMergedBytes
        && merges.mergedPerSpilled(partition) > 0;
  }

  /**
   * It leaves the room for a merge, which is what frees a full disk. Memory is freed table by
   * table, and writers may wait for that: so tables are small.
   */
  private void beginTable(Partition of, Spill source) {
    long stepBytes =
        Math.max(shares.poolBytes() / 32 & -Sectors.BLOCK_BYTES, Partition.leastBytes(limits));
    job =
        new TableJob(
            tools, source, Math.min(stepBytes, of.tableBytes(limits)), of.mergeBytes(limits));
  }

  private void end(Partition of, Spill ended, boolean isWhole) {
    job = null;
    spill = null;
    partition = null;
    mostMemoryBytes = Long.MAX_VALUE;
    merges.setSpill(null);
    if (ended.isVoid()) {
      return;
    }
    of.engine.endSpill();
    if (isWhole && spillBytes == 0) {
      of.unspillableBytes = of.engine.memtable().lastingBytes();
    }
    if (of.cleaning == Partition.Cleaning.SPILL) {
      of.cleaning = Partition.Cleaning.MERGE;
    }
    if (spillBytes > 0) {
      traces.add(Trace.SPILLED, of.tables.group(), spillBytes, of.tables.runs().list().size());
    }
    if (spillBytes > 0 && (of.engine.memtableBytes() < spillBytes / 4 || !isWhole)) {
      snapshots.wantAgain(of.tables.group()); // it costs little now, and shortens a restart
    }
  }

  /** Looks at all partitions. */
  void measure() {
    memoryBytes = 0;
    spillableBytes = 0;
    dataBytes = 0;
    long tableBytes = 0;
    for (int i = 0; i < partitions.size(); i++) {
      Partition each = partitions.get(i);
      memoryBytes += each.memoryBytes();
      spillableBytes += each.spillableBytes();
      dataBytes += MemoryShares.bytesInMemory(each.engine.size(), each.engine.itemBytes());
      tableBytes += each.tables.runs().fileBytes();
    }
    hasTables = tableBytes > 0;
    shares.setTableBytes(tableBytes);
  }

  /** Begins a spill if one is due. The partitions are measured. */
  void choose(long nowNanos) {
    boolean wasWanted = isWanted && !shares.takeBack(true);
    isWanted = false;
    if (job != null || !isAllowed || nowNanos < retryAtNanos) {
      return;
    }
    Partition next = wasWanted || isDue() ? largest() : null;
    for (int i = 0; next == null && i < partitions.size(); i++) {
      next = partitions.get(i).cleaning == Partition.Cleaning.SPILL ? partitions.get(i) : null;
      next = next != null && mayBegin(next) ? next : null;
    }
    if (next != null && mayBegin(next)) {
      begin(next);
      smallAtNanos = nowNanos + SMALL_SPILL_NANOS;
    }
  }

  private boolean isDue() {
    return spillableBytes > spilling.memtableBytes()
        || (spilling.mode() == Spilling.Mode.ALWAYS
            && spillableBytes >= shares.poolBytes() / 16
            && (shares.isTight() || memoryBytes > shares.memtableBytes()));
  }

  private @Nullable Partition largest() {
    Partition largest = null;
    long mostBytes = 0;
    for (int i = 0; i < partitions.size(); i++) {
      Partition each = partitions.get(i);
      if (each.spillableBytes() > mostBytes) {
        largest = each;
        mostBytes = each.spillableBytes();
      }
    }
    return largest;
  }

  private boolean mayBegin(Partition of) {
    return !of.tables.isVoid()
        && tools.mayChange().test(of.tables.group())
        && !merges.holdsSpill(of);
  }

  private void begin(Partition of) {
    partition = of;
    spill = new Spill(of.engine, of.cleaning == Partition.Cleaning.SPILL);
    dueMergedBytes = 0;
    spillBytes = 0;
    mostMemoryBytes = Math.max(memoryBytes, shares.memtableBytes()) + shares.poolBytes() / 16;
    merges.setSpill(spill);
    beginTable(of, spill);
  }

  @Override
  public boolean comes() {
    return ask(1);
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
      return hasTables && freeBytes - bytes < slabs.expectedBytes();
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
    Partition largest = largest();
    return largest != null && merges.holdsSpill(largest);
  }

  /** Whether so much memory is held by keys that can leave it. */
  boolean canFree(long bytes) {
    return canSpill() && spillableBytes + shares.cacheBytes() >= bytes;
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

  /** Whether the partitions have to be measured in every flush. */
  boolean isBusy() {
    return isWanted || job != null;
  }

  /** Whether a flush would bring anything though nothing happens until then. */
  boolean hasMore() {
    if (job != null) {
      return (job.hasMore() && !awaitsMerge()) || (isWanted && shares.hasLent());
    }
    Partition largest = isWanted ? largest() : null;
    return isWanted && (shares.hasLent() || (largest != null && mayBegin(largest)));
  }

  long writtenBytes() {
    return writtenBytes;
  }
}
