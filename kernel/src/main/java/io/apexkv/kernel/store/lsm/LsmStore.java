package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.LsmStats;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.store.DamagedRange;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.Manifest;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.SnapshotListener;
import io.apexkv.kernel.store.snapshot.SnapshotScheduler;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The LSM trees of all groups of a node, with the block cache and the flush and compaction
 * schedulers that they share.
 */
public final class LsmStore implements SnapshotListener {

  /** The scheduling interval. Scheduling also runs after each table. */
  private static final long SCHEDULE_NANOS = 2_000_000;

  /** The interval grows with the group count, or idle nodes would be busy. */
  private static final long SCHEDULE_NANOS_PER_GROUP = 250_000;

  /** The interval on an idle node that has tables. */
  private static final long IDLE_NANOS = 100_000_000;

  private static final int PURPOSE_NAMES = 0x7AB1F;

  private final Config config;
  private final KernelClock clock;
  private final Disk disk;
  private final Slabs slabs;
  private final SnapshotScheduler snapshots;
  private final RepairTracker repairs;
  private final Halt halt;

  private final Sectors sectors;

  private final List<GroupSchedule> groups = new ArrayList<>();

  private final TableFiles files;
  private final MemoryBudget budget;
  private final BlockReader reads;
  private final ReadScheduler scheduler;
  private final CompactionScheduler compactions;
  private final FlushScheduler flushes;
  private final RepairScheduler tableRepairs;
  private final TableTransfers transfers;

  /** One writer each for flushes, compactions and fetches; created on first use. */
  private final List<SnapshotWriter> writers = new ArrayList<>();

  private long scheduledNanos = Long.MIN_VALUE;
  private boolean hasWork;
  private int foregroundBytes;
  private boolean overflows;

  public LsmStore(
      Config config,
      long seed,
      KernelClock clock,
      Disk disk,
      Slabs slabs,
      SnapshotScheduler snapshots,
      TableSpaceBudget space,
      TraceQueue traces,
      RepairTracker repairs,
      Halt halt) {
    this.config = config;
    this.clock = clock;
    this.disk = disk;
    this.slabs = slabs;
    this.snapshots = snapshots;
    this.repairs = repairs;
    this.halt = halt;

    sectors = Sectors.ofLog(config.cluster(), config.node());
    files = new TableFiles(disk, space, repairs, halt);
    boolean borrows = config.spilling().memtableBytes() == Long.MAX_VALUE;
    budget = new MemoryBudget(config.memory(), slabs, borrows);
    reads =
        new BlockReader(
            disk, sectors, budget.cache(), budget::extraChunk, this::damaged, config.knobs());
    scheduler = new ReadScheduler(reads);
    Prng names = new Prng(Streams.draw(seed, PURPOSE_NAMES, config.node(), 0, 0));
    compactions =
        new CompactionScheduler(
            groups, context(1, names), reads, config.limits(), snapshots, traces);
    flushes =
        new FlushScheduler(
            config, clock, groups, context(0, names), slabs, budget, compactions, traces);
    transfers =
        new TableTransfers(
            config.timing(), clock, files, reads, this::memtableBytes, () -> writer(2));
    tableRepairs = new RepairScheduler(context(1, names), snapshots);
    slabs.getReliefFrom(flushes);
  }

  private TableWriteJob.Context context(int writer, Prng names) {
    return new TableWriteJob.Context(
        files,
        () -> writer(writer),
        snapshots::mayChange,
        this::releaseObsolete,
        names,
        config.memory().chunkBytes(),
        config.knobs());
  }

  /** Releases the tables that only snapshots reference, even if a peer is fetching them. */
  private void releaseObsolete() {
    for (GroupSchedule each : groups) {
      if (!each.versions.isInvalid() && each.versions.obsoleteBytes() > 0) {
        snapshots.wantSmaller(each.versions.group());
      }
    }
  }

  private SnapshotWriter writer(int number) {
    if (writers.isEmpty()) {
      ByteBuffer chunk = budget.extraChunk();
      int quarter = chunk.capacity() / 4;
      for (int i = 0; i < 3; i++) {
        ByteBuffer[] part = {chunk.slice(i * quarter, i < 2 ? quarter : 2 * quarter)};
        writers.add(new SnapshotWriter(disk, sectors, part, halt));
      }
    }
    return writers.get(number);
  }

  /** Creates a group's engine over an empty memtable, and retires its previous engine. */
  public Engine engine(long group, MemoryEngine memtable, KeySchema schema) {
    VersionSet tables = files.of(group);
    LsmEngine engine = new LsmEngine(memtable, schema, tables, scheduler, tableRepairs);
    GroupSchedule earlier = find(group);
    if (earlier == null) {
      groups.add(new GroupSchedule(engine));
    } else {
      groups.set(groups.indexOf(earlier), new GroupSchedule(engine));
      earlier.engine.drop();
    }
    return engine;
  }

  private @Nullable GroupSchedule find(long group) {
    for (GroupSchedule each : groups) {
      if (each.versions.group() == group) {
        return each;
      }
    }
    return null;
  }

  private long memtableBytes(long group) {
    GroupSchedule found = find(group);
    return found == null ? 0 : found.engine.memtableBytes();
  }

  public TableTransfers transfers() {
    return transfers;
  }

  /** Called after log recovery. */
  public void recovered() {
    files.recovered();
  }

  /** Completes reads, and advances flushes and compactions. Call it before entries are applied. */
  public void poll(long nowNanos) {
    scheduler.poll();
    int sliceBytes = config.knobs().get(Knob.BACKGROUND_SLICE_BYTES) + 2 * foregroundBytes;
    hasWork |= flushes.poll(nowNanos, sliceBytes);
    hasWork |= compactions.poll(nowNanos, sliceBytes);
    tableRepairs.poll(nowNanos, !compactions.isWriting());
    if (!hasWork && !flushes.isBusy() && nowNanos < scheduledNanos + scheduleNanos()) {
      return;
    }
    flushes.measure();
    budget.shrinkCache(false);
    if (hasWork || nowNanos >= scheduledNanos + scheduleNanos()) {
      hasWork = false;
      scheduledNanos = nowNanos;
      collect(nowNanos);
      if (!tableRepairs.isWriting()) {
        compactions.schedule(nowNanos);
      }
    }
    flushes.schedule(nowNanos);
  }

  /**
   * Reports the work of this turn's entries and reads. The next steps of flushes and compactions
   * grow with it, so they keep up with a heavy load, and delay a light load only briefly.
   */
  public void served(int bytes) {
    foregroundBytes = bytes;
  }

  /** The scheduling interval. */
  public long scheduleNanos() {
    return Math.max(SCHEDULE_NANOS, groups.size() * SCHEDULE_NANOS_PER_GROUP);
  }

  private void collect(long nowNanos) {
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      hasWork |= each.engine.skipStaleExpiries(nowNanos);
      each.engine.repair().expirePeerRepairs(nowNanos);
      hasWork |= evictTombstones(each);
      if (nowNanos >= each.snapshotAtNanos) {
        each.snapshotAtNanos = Long.MAX_VALUE;
        snapshots.wantAgain(each.versions.group());
      }
      if (each.versions.mayHaveObsoleteFiles(nowNanos)) {
        files.deleteObsolete(each.versions);
        each.engine.leaveTablesIf(snapshots.mayChange(each.versions.group()));
      }
    }
  }

  /** Evicts tombstones that shadow nothing; returns whether more work is ready. */
  private boolean evictTombstones(GroupSchedule target) {
    long group = target.versions.group();
    if (!mayEvictTombstone(target) || snapshots.isChanging(group) || keepsTombstones(target)) {
      return false;
    }
    for (int i = 0; mayEvictTombstone(target) && snapshots.mayChange(group); i++) {
      if (!config.knobs().allows(Knob.MEMTABLE_EVICTIONS, i)) {
        return true;
      }
      if (target.engine.hasNeedlessTombstones()) {
        target.engine.evictNeedlessTombstone();
      } else if (!Objects.requireNonNull(target.tombstoneSweep).step(scheduler)) {
        target.tombstoneSweep = null;
        releaseObsolete();
      }
    }
    return false;
  }

  /** A patch relies on the tombstones that shadow its table. See also {@code RunHistory}. */
  private boolean keepsTombstones(GroupSchedule target) {
    GroupRepair repair = target.engine.repair();
    return repair.isActive() || (target.tombstoneSweep == null && repair.isPeerRepairing());
  }

  private boolean mayEvictTombstone(GroupSchedule target) {
    TombstoneSweep sweep = target.tombstoneSweep;
    return target.engine.hasNeedlessTombstones()
        || (sweep != null
            && !sweep.isWaiting()
            && !flushes.isFlushing(target)
            && !target.versions.isInvalid());
  }

  public long nextDeadlineNanos() {
    if (hasWork
        || scheduler.hasMore()
        || flushes.hasMore()
        || compactions.hasMore()
        || tableRepairs.hasMore()) {
      return clock.nowNanos();
    }
    boolean hasFiles = disk.space().bytes(FileId.Kind.TABLE) > 0;
    long dueNanos = scheduledNanos + Math.max(IDLE_NANOS, scheduleNanos());
    return hasFiles ? Math.max(clock.nowNanos(), dueNanos) : Long.MAX_VALUE;
  }

  /** Whether to report to leaders that memory is low and that no flush will help. */
  public boolean isMemoryLow() {
    return flushes.refusesValues()
        || (slabs.isShort()
            && !flushes.canFree(slabs.missingBytes() + config.memory().chunkBytes()));
  }

  /**
   * Whether the node exceeds its memory budget, and no flush will help. To avoid flapping, this
   * lasts until half of the reserve is free again.
   */
  public boolean overflows() {
    overflows = overflows ? slabs.isShort() : slabs.isOverdrawn() && isMemoryLow();
    return overflows;
  }

  // Snapshots.

  @Override
  public void saved(long group) {
    files.of(group).snapshotSaved();
  }

  @Override
  public void loaded(long group) {
    VersionSet versions = files.of(group);
    versions.loaded();
    for (SsTable table : versions.current().tables()) {
      if (versions.isDamaged(table.file())) {
        beginRepair(versions, table);
      } else if (versions.isTruncated(table)) {
        damaged(table, disk.space().bytes(table.file()));
      }
    }
  }

  @Override
  public void fallsBack(long group) {
    files.of(group).keepForSalvage();
  }

  @Override
  public void tolerateMissingTables(long group) {
    files.of(group).tolerateMissing();
  }

  @Override
  public void rebuildManifest(
      SnapshotHeader header,
      List<ByteBuffer> rows,
      @Nullable UnlistedTables unlisted,
      Consumer<ByteBuffer> then) {
    LsmVersion listed = Manifest.listedIn(header.group(), rows);
    Consumer<LsmVersion> encode = version -> then.accept(Manifest.rebuild(header, rows, version));
    if (unlisted == null) {
      encode.accept(listed);
    } else {
      new ManifestRecovery(disk, sectors, listed, unlisted, encode)
          .start(header.group(), disk.space().files(FileId.Kind.TABLE));
    }
  }

  @Override
  public boolean hasUnnamedTables(long group) {
    return files.of(group).hasUnnamedFiles();
  }

  @Override
  public void lost(long group) {
    files.of(group).invalidate();
  }

  @Override
  public void discarded(long group) {
    files.of(group).discard();
  }

  @Override
  public boolean awaitsMemory() {
    return slabs.awaitsRelief();
  }

  // Damage.

  /** The tables of all current versions and newest snapshots, possibly with duplicates. */
  public List<SsTable> tables() {
    List<SsTable> tables = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      tables.addAll(each.versions.current().tables());
      LsmVersion saved = each.versions.saved();
      tables.addAll(saved == null ? List.of() : saved.tables());
    }
    return tables;
  }

  /** The size that the file of such a table must have; 0 if it is gone, or known to be corrupt. */
  public long intactBytes(FileId file) {
    return files.of(SsTable.group(file)).isDamaged(file) ? 0 : disk.space().bytes(file);
  }

  /** Begins the repair of a table. If the state needs it no more, a new snapshot is enough. */
  public void damaged(SsTable table, long fileOffset) {
    long group = SsTable.group(table.file());
    VersionSet tables = files.of(group);
    if (!tables.markCorrupt(table.file())) {
      return;
    }
    repairs.found(DamagedPart.TABLE, group, table.file(), fileOffset);
    beginRepair(tables, table);
  }

  private void beginRepair(VersionSet tables, SsTable table) {
    long group = tables.group();
    GroupRepair repair = repairOf(group);
    if (repair != null && tables.current().find(table.sequence()) != null) {
      repair.corruptionFound();
      tableRepairs.activate(repair);
    } else {
      snapshots.wantSmaller(group);
    }
  }

  /** Null if the group has no engine. */
  public @Nullable GroupRepair repairOf(long group) {
    GroupSchedule found = find(group);
    return found == null ? null : found.engine.repair();
  }

  /** The groups that have corrupt tables; to be read only. */
  public List<GroupRepair> activeRepairs() {
    return tableRepairs.active();
  }

  public List<DamagedRange> damagedRanges() {
    List<DamagedRange> ranges = new ArrayList<>();
    activeRepairs().forEach(repair -> ranges.addAll(repair.damagedRanges()));
    return ranges;
  }

  // The disk.

  /** The size of the tables of all current versions. */
  public long liveBytes() {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      bytes += each.versions.current().fileBytes();
    }
    return bytes;
  }

  /** Estimates the part of {@link #liveBytes} that a full compaction would drop. */
  public long garbageBytes() {
    long bytes = 0;
    for (GroupSchedule each : groups) {
      LsmVersion version = each.versions.current();
      long itemBytes = Math.max(1, version.itemBytes() + version.trimmedBytes());
      long perMille = Math.clamp(1000 * each.garbageBytes() / itemBytes, 0, 1000);
      bytes += version.fileBytes() * perMille / 1000;
    }
    return bytes;
  }

  /** The size of the tables that a group's next snapshot releases. */
  public long obsoleteBytes(long group) {
    return files.of(group).isInvalid() ? 0 : files.of(group).obsoleteBytes();
  }

  /** Grows whenever a table is finished, or a full compaction becomes due. */
  public long progress() {
    return flushes.writtenBytes() + compactions.writtenBytes() + compactions.fullCompactions();
  }

  /** The recent size of all memtables, plus what accepted entries will add to them. */
  public long memoryBytes() {
    return flushes.memoryBytes() + slabs.acceptedBytes();
  }

  /** The {@link #sparseBytes}, less a small table, which {@link #workBytes} covers. */
  public long holeBytes() {
    long bytes = sparseBytes();
    return Math.max(0, bytes - TableSizes.minTableBytes(config.limits()));
  }

  /** The unwritten tails of the current tables' sparse files. */
  public long sparseBytes() {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      List<SsTable> tables = groups.get(i).versions.current().tables();
      for (int position = 0; position < tables.size(); position++) {
        SsTable table = tables.get(position);
        bytes += Math.max(0, disk.space().bytes(table.file()) - table.fileBytes());
      }
    }
    return bytes;
  }

  /** The table bytes of the largest group. A peer's snapshot may have to fit beside them. */
  public long largestBytes() {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      if (each.versions.group() != Config.LOCAL_GROUP) { // quorum copies are never fetched
        bytes = Math.max(bytes, each.versions.current().fileBytes());
      }
    }
    return bytes;
  }

  /** The free space that any group needs to flush deletions and start a full compaction. */
  public long workBytes() {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      LsmVersion version = groups.get(i).versions.current();
      int runs = version.runs().size();
      bytes = Math.max(bytes, TableSizes.workBytes(config.limits(), version.fileBytes(), runs));
    }
    return bytes;
  }

  public LsmStats report() {
    long tables = 0;
    long maxRuns = 0;
    for (int i = 0; i < groups.size(); i++) {
      GroupSchedule each = groups.get(i);
      tables += each.versions.current().tables().size();
      maxRuns = Math.max(maxRuns, each.versions.current().runs().size());
    }
    return new LsmStats(
        tables,
        disk.space().bytes(FileId.Kind.TABLE) - holeBytes(),
        maxRuns,
        flushes.writtenBytes(),
        compactions.writtenBytes(),
        budget.cacheBytes(),
        budget.cache().hits(),
        reads.blockReads(),
        slabs.overflowBytes(),
        files.space().writableBytes());
  }

  /** Reports what is held for requests. */
  public void forEachHeldResource(BiConsumer<String, Long> visitor) {
    scheduler.forEachHeldResource(visitor);
  }

  /** The range reads in flight. */
  public int rangeReads() {
    return scheduler.pages();
  }

  /** Checks the versions and totals of all trees, and what they share. */
  public void audit() {
    long pinnedBytes = 0;
    for (GroupSchedule each : groups) {
      each.versions.audit();
      reads.prefetched().audit(each.versions.current(), budget.cache());
      pinnedBytes += each.engine.auditTotals();
    }
    scheduler.audit(pinnedBytes);
    budget.cache().audit();
    long lentBytes = (long) slabs.lentChunks() * config.memory().chunkBytes();
    Check.that(budget.lentBytes() == lentBytes, "the cache has what the memtables have lent");
  }
}
