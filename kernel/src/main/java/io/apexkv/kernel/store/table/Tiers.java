package io.apexkv.kernel.store.table;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.TableReport;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.base.Streams;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.TierRules;
import io.apexkv.kernel.store.snapshot.SnapshotScheduler;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import io.apexkv.kernel.store.snapshot.TableKeeper;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Halt;
import io.apexkv.kernel.store.wal.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The tables of all groups of a node, as the rest of the kernel sees them. */
public final class Tiers implements TableKeeper {
  /** Hears of damaged tables. */
  public interface Damages {
    /** The state of a group needs a table that is damaged. Its other keys can still be read. */
    void tableDamaged(long group);

    /** Its next entry needs the damaged part. */
    void stateBlocked(long group);
  }

  /** All groups are looked at so often, and after each table. */
  private static final long LOOK_NANOS = 2_000_000;

  /** But with many groups only once in so much time for each, or idle nodes would be busy. */
  private static final long LOOK_NANOS_A_GROUP = 250_000;

  /** With tables, that is done so often even if nothing else happens. */
  private static final long IDLE_NANOS = 100_000_000;

  private static final int PURPOSE_NAMES = 0x7AB1F;

  private final Config config;
  private final KernelClock clock;
  private final Disk disk;
  private final Slabs slabs;
  private final SnapshotScheduler snapshots;
  private final Repairs repairs;
  private final Halt halt;
  private final Damages damages;
  private final Sectors sectors;

  private final List<TieredGroup> groups = new ArrayList<>();

  private final TableFiles files;
  private final MemoryShares shares;
  private final BlockReads reads;
  private final Readers readers;
  private final Merges merges;
  private final Spills spills;
  private final TableExchange exchange;
  private final FlatCopies flatCopies;

  /** For spills, for merges and for fetches; made when the first one is needed. */
  private final List<SnapshotWriter> writers = new ArrayList<>();

  private long lookedNanos = Long.MIN_VALUE;
  private boolean hasNews;
  private boolean overflows;

  public Tiers(
      Config config,
      long seed,
      KernelClock clock,
      Disk disk,
      Slabs slabs,
      SnapshotScheduler snapshots,
      TableRoom room,
      TraceQueue traces,
      Repairs repairs,
      Damages damages,
      Halt halt) {
    this.config = config;
    this.clock = clock;
    this.disk = disk;
    this.slabs = slabs;
    this.snapshots = snapshots;
    this.repairs = repairs;
    this.halt = halt;
    this.damages = damages;
    sectors = Sectors.ofLog(config.cluster(), config.node());
    files = new TableFiles(disk, room, repairs, halt);
    boolean borrows = config.spilling().memtableBytes() == Long.MAX_VALUE;
    shares = new MemoryShares(config.memory(), slabs, borrows);
    reads =
        new BlockReads(
            disk, sectors, shares.cache(), shares::extraChunk, this::damaged, config.knobs());
    readers = new Readers(reads);
    Prng names = new Prng(Streams.draw(seed, PURPOSE_NAMES, config.node(), 0, 0));
    merges = new Merges(groups, tools(1, names), reads, config.limits(), snapshots, traces);
    spills = new Spills(config, clock, groups, tools(0, names), slabs, shares, merges, traces);
    exchange =
        new TableExchange(
            config.timing(), clock, files, reads, this::memtableBytes, () -> writer(2));
    flatCopies = new FlatCopies(config, clock, this::find, reads, names);
    slabs.getReliefFrom(spills);
  }

  private TableJob.Tools tools(int writer, Prng names) {
    return new TableJob.Tools(
        files,
        () -> writer(writer),
        snapshots::mayChange,
        this::freeOutlived,
        names,
        config.memory().chunkBytes(),
        config.knobs());
  }

  /** Tables that only snapshots name must go, even if a peer still asks for those. */
  private void freeOutlived() {
    for (TieredGroup each : groups) {
      if (!each.tables.isVoid() && each.tables.outlivedBytes() > 0) {
        snapshots.wantSmaller(each.tables.group());
      }
    }
  }

  private SnapshotWriter writer(int number) {
    if (writers.isEmpty()) {
      ByteBuffer chunk = shares.extraChunk();
      int quarter = chunk.capacity() / 4;
      for (int i = 0; i < 3; i++) {
        ByteBuffer[] part = {chunk.slice(i * quarter, i < 2 ? quarter : 2 * quarter)};
        writers.add(new SnapshotWriter(disk, sectors, part, halt));
      }
    }
    return writers.get(number);
  }

  /** The engine of a group, over an empty memtable. It takes the place of an earlier one. */
  public Engine engine(long group, MemoryEngine memtable, TierRules rules) {
    GroupTables tables = files.of(group);
    TieredEngine engine =
        new TieredEngine(memtable, rules, tables, readers, () -> damages.stateBlocked(group));
    TieredGroup earlier = find(group);
    if (earlier == null) {
      groups.add(new TieredGroup(engine));
    } else {
      groups.set(groups.indexOf(earlier), new TieredGroup(engine));
      earlier.engine.drop();
    }
    return engine;
  }

  private @Nullable TieredGroup find(long group) {
    for (TieredGroup each : groups) {
      if (each.tables.group() == group) {
        return each;
      }
    }
    return null;
  }

  private long memtableBytes(long group) {
    TieredGroup found = find(group);
    return found == null ? 0 : found.engine.memtableBytes();
  }

  public TableExchange exchange() {
    return exchange;
  }

  public FlatCopies flatCopies() {
    return flatCopies;
  }

  /** The log is read. */
  public void recovered() {
    files.recovered();
  }

  /** Answers reads, and frees memory. It comes before entries are applied. */
  public void flush(long nowNanos, boolean isAtLevel2) {
    readers.flush();
    spills.setLevel2(isAtLevel2);
    hasNews |= spills.flush(nowNanos);
    hasNews |= merges.flush(nowNanos);
    hasNews |= flatCopies.flush(nowNanos);
    if (!hasNews && !spills.isBusy() && nowNanos < lookedNanos + lookNanos()) {
      return;
    }
    spills.measure();
    shares.takeBack(false);
    if (hasNews || nowNanos >= lookedNanos + lookNanos()) {
      hasNews = false;
      lookedNanos = nowNanos;
      collect(nowNanos);
      merges.choose(nowNanos);
    }
    spills.choose(nowNanos);
  }

  /** The time between two looks at all groups. */
  public long lookNanos() {
    return Math.max(LOOK_NANOS, groups.size() * LOOK_NANOS_A_GROUP);
  }

  private void collect(long nowNanos) {
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      hasNews |= each.engine.passOutdatedExpiries(nowNanos);
      if (nowNanos >= each.saveAtNanos) {
        each.saveAtNanos = Long.MAX_VALUE;
        snapshots.wantAgain(each.tables.group());
      }
      if (each.tables.mayHaveGarbage(nowNanos)) {
        files.collect(each.tables);
        each.engine.leaveTablesIf(snapshots.mayChange(each.tables.group()));
      }
    }
  }

  public long nextDeadlineNanos() {
    if (hasNews || readers.hasMore() || spills.hasMore() || merges.hasMore()) {
      return clock.nowNanos();
    }
    boolean hasFiles = disk.space().bytes(FileId.Kind.TABLE) > 0;
    long dueNanos = lookedNanos + Math.max(IDLE_NANOS, lookNanos());
    return hasFiles ? Math.max(clock.nowNanos(), dueNanos) : Long.MAX_VALUE;
  }

  /** Whether leaders should hear that this node's memory is short, and no spill will help. */
  public boolean isShort() {
    return spills.refusesValues()
        || (slabs.isShort()
            && !spills.canFree(slabs.missingBytes() + config.memory().chunkBytes()));
  }

  /**
   * Whether the node holds more than its memory, and no spill will end that. It lasts until the
   * reserve is half free again, so that it does not come and go with each entry.
   */
  public boolean overflows() {
    overflows = overflows ? slabs.isShort() : slabs.isOverdrawn() && isShort();
    return overflows;
  }

  // Snapshots.

  @Override
  public void saved(long group) {
    files.of(group).sweepIsSaved();
  }

  @Override
  public void loaded(long group) {
    files.of(group).loaded();
  }

  @Override
  public void lost(long group) {
    files.of(group).lose();
  }

  @Override
  public void discarded(long group) {
    files.of(group).setSaved(Runs.none());
  }

  @Override
  public boolean awaitsMemory() {
    return slabs.awaitsRelief();
  }

  // Damage.

  /** The tables that a group's state or its newest snapshot names. One may come twice. */
  public List<SortedTable> tables() {
    List<SortedTable> tables = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      tables.addAll(each.tables.runs().tables());
      Runs saved = each.tables.saved();
      tables.addAll(saved == null ? List.of() : saved.tables());
    }
    return tables;
  }

  /** The size that the file of such a table must have; 0 if it is gone, or known to be damaged. */
  public long unspoiledBytes(FileId file) {
    return files.of(SortedTable.group(file)).isDamaged(file) ? 0 : disk.space().bytes(file);
  }

  /** Begins the repair of a table. If the state needs it no more, a new snapshot is enough. */
  public void damaged(SortedTable table, long fileOffset) {
    long group = SortedTable.group(table.file());
    GroupTables tables = files.of(group);
    if (!tables.spoil(table.file())) {
      return;
    }
    repairs.found(DamagedPart.TABLE, group, table.file(), fileOffset);
    if (tables.runs().find(table.sequence()) != null) {
      damages.tableDamaged(group);
    } else {
      snapshots.wantAgain(group);
    }
  }

  // The disk.

  /** Bytes of the tables that the states of all groups have. */
  public long liveBytes() {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      bytes += each.tables.runs().fileBytes();
    }
    return bytes;
  }

  /** What their files claim beyond that and beyond a small table: holes, which are no room. */
  public long holeBytes() {
    long bytes = 0;
    long leastBytes = TieredGroup.leastBytes(config.limits());
    for (int i = 0; i < groups.size(); i++) {
      List<SortedTable> tables = groups.get(i).tables.runs().tables();
      for (int place = 0; place < tables.size(); place++) {
        SortedTable table = tables.get(place);
        bytes +=
            Math.max(0, disk.space().bytes(table.file()) - Math.max(leastBytes, table.fileBytes()));
      }
    }
    return bytes;
  }

  /** Bytes of the tables of the group with the most. A peer's state may have to fit beside it. */
  public long largestBytes() {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      bytes = Math.max(bytes, each.tables.runs().fileBytes());
    }
    return bytes;
  }

  /** The room in which any group can spill deletions, and merge until its first tables go. */
  public long workBytes() {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      long mergeBytes = each.mergeBytes(config.limits());
      bytes =
          Math.max(bytes, mergeBytes == 0 ? 0 : mergeBytes + 2 * each.tableBytes(config.limits()));
    }
    return bytes;
  }

  public TableReport report() {
    long tables = 0;
    long mostRuns = 0;
    for (int i = 0; i < groups.size(); i++) {
      TieredGroup each = groups.get(i);
      tables += each.tables.runs().tables().size();
      mostRuns = Math.max(mostRuns, each.tables.runs().list().size());
    }
    return new TableReport(
        tables,
        disk.space().bytes(FileId.Kind.TABLE) - holeBytes(),
        mostRuns,
        spills.writtenBytes(),
        merges.writtenBytes(),
        shares.cacheBytes(),
        shares.cache().hits(),
        reads.blockReads(),
        slabs.overflowBytes());
  }
}
