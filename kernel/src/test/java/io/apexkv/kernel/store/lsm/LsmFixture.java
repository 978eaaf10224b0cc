package io.apexkv.kernel.store.lsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.LsmStats;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.store.DiskTier;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.KeySchema;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.MemoryEngine;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import io.apexkv.kernel.store.snapshot.SnapshotScheduler;
import io.apexkv.kernel.store.wal.ModelDisk;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.statistics.Statistics;

/**
 * One group's LSM tree on a fake disk, without Raft or a write-ahead log. Disk operations complete
 * late and out of order. A crash returns the tree and the test's model to the last snapshot.
 */
public final class LsmFixture implements SnapshotScheduler, TableSpaceBudget {

  public static final int MAX_VALUE_BYTES = 16 << 10;

  private static final long GROUP = 1;
  private static final int MAX_WAIT_STEPS = 200_000;

  /**
   * The sizes and the disk of one run.
   *
   * @param memtableBytes {@link Long#MAX_VALUE} flushes only under memory pressure
   * @param hasTinyLimits lowers a random half of the {@link Knob}s
   * @param readSteps the mean latency of a disk read
   */
  public record Setup(
      long seed, int chunkBytes, long memtableBytes, boolean hasTinyLimits, int readSteps) {

    /** With this seed, all keys have the same hash in the memtable. */
    static final long COLLIDING_SEED = 0xC0111DE;

    public static Arbitrary<Setup> any() {
      return Combinators.combine(
              Arbitraries.longs(),
              Arbitraries.of(64 << 10, 1 << 20),
              Arbitraries.of(1L, 4L << 10, 64L << 10, 1L << 20, Long.MAX_VALUE),
              Arbitraries.of(false, true),
              Arbitraries.of(1, 3, 20))
          .as(Setup::new);
    }

    /** The setup of a fuzzer's seed. With production sizes, it has a server's chunks and knobs. */
    public static Setup draw(SeededRuns runs, Random random) {
      Setup small = any().generator(1000).next(random).value();
      int chunkBytes = runs.size(small.chunkBytes, 4 << 20);
      return chunkBytes == small.chunkBytes
          ? small
          : new Setup(
              small.seed, chunkBytes, (64L << 10) << random.nextInt(8), false, small.readSteps);
    }
  }

  /** The test's model of the tree's contents. */
  public interface Model {
    /** Copies the model. The result restores that copy after a crash. */
    Runnable checkpoint();

    /** Advances the reads that run beside the writes. */
    default void step() {}

    /**
     * The pages that peers send for a key range. Without peers, a blocked entry causes a restart.
     */
    default List<RangePage> peerPages(KeySpan span, ApplyPosition now) {
      return List.of();
    }
  }

  /** Unwinds the action during which the node crashes. */
  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private record Snapshot(long index, List<ByteBuffer> items, Runnable restoreModel) {}

  private final Setup setup;
  private final Model model;
  private final Random random;
  private final ModelDisk device = new ModelDisk();
  private final KernelClock.Setter time = new KernelClock.Setter();
  private final Set<Knob> reached = EnumSet.noneOf(Knob.class);
  private final Set<Long> completedTickets = new HashSet<>();
  private final ArrayDeque<Runnable> undoCorruption = new ArrayDeque<>();

  private Knobs knobs = Knobs.DEFAULT.onReached(reached::add);
  private Disk disk;
  private Slabs slabs;
  private LsmStore store;
  private Engine engine;
  private Snapshot durable;
  private @Nullable Snapshot saving;
  private boolean wantsSnapshot;
  private boolean isInEntry;
  private boolean isAsleep;
  private long steps;
  private long appliedIndex;
  private int repairedPages;
  private long readBytes;
  private long crashAtStep;
  private long fullUntilStep;
  private long scarceUntilStep;
  private long reclaimableBytes = Long.MAX_VALUE;

  public LsmFixture(Setup setup, Model model) {
    this.setup = setup;
    this.model = model;
    random = new Random(setup.seed());
    for (Knob knob : Knob.values()) {
      if (setup.hasTinyLimits() && random.nextBoolean()) {
        knobs =
            knobs.with(
                knob, Math.max(knob.minValue(), knob.defaultValue() >> random.nextInt(6, 12)));
      }
    }
    durable = new Snapshot(0, List.of(), model.checkpoint());
    boot();
  }

  private void boot() {
    Limits limits =
        Configs.SMALL
            .but()
            .walSegmentBytes(4 * setup.chunkBytes())
            .logBudgetBytes(64 << 20)
            .build();
    Config config =
        Configs.of(1, 1, 1, limits, new HeapMemory(setup.chunkBytes(), 1024))
            .with(knobs)
            .with(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, setup.memtableBytes()));
    disk = new Disk();
    slabs = new Slabs(config.memory(), Math.max(4, (1 << 20) / setup.chunkBytes()), 128 << 10);
    store =
        new LsmStore(
            config,
            random.nextLong(),
            time.clock(),
            disk,
            slabs,
            this,
            this,
            new TraceQueue(),
            RepairTracker.detached(),
            (reason, message) -> {
              throw new AssertionError(reason + ": " + message);
            });
    MemoryEngine memtable =
        setup.seed() == Setup.COLLIDING_SEED
            ? new MemoryEngine(slabs, MAX_VALUE_BYTES, (_, _, _) -> 0)
            : new MemoryEngine(slabs, MAX_VALUE_BYTES, random.nextLong());
    engine = store.engine(GROUP, memtable, KeySchema.OF_PARTITION);
    completedTickets.clear();
    engine.onReady(completedTickets::add);
    saving = null;
    isInEntry = false;
    crashAtStep = Long.MAX_VALUE;

    ByteBuffer listing = ByteBuffer.allocate(device.files.size() * Host.LIST_ROW_BYTES);
    disk.list(listing, 0, listing.capacity(), (_, _, _) -> store.recovered());
    device.settle(disk);
    durable.items().forEach(item -> engine.load(item, 0, item.capacity()));
    DiskTier tables = engine.diskTier();
    assertEquals("", tables == null ? "" : tables.problem());
    store.loaded(GROUP);
    appliedIndex = durable.index();
    engine.applied(appliedIndex);
  }

  /** A restart replaces the engine. */
  public Engine engine() {
    return engine;
  }

  public Knobs knobs() {
    return knobs;
  }

  /** Takes effect at the next restart. */
  void lower(Knob knob, int value) {
    knobs = knobs.with(knob, value);
  }

  TableTransfers transfers() {
    return store.transfers();
  }

  int fileCount() {
    return device.files.size();
  }

  /** Fails the running property unless each of these limits is reached in some try. */
  public void requireReached(Knob first, Knob last) {
    for (Knob knob : EnumSet.range(first, last)) {
      Statistics.label(knob.name())
          .collect(reached.contains(knob))
          .coverage(tries -> tries.check(true).count(count -> count > 0));
    }
  }

  /** The bytes that were read from the disk so far. */
  public long readBytes() {
    return readBytes;
  }

  public List<SsTable> tables() {
    return store.tables().stream().distinct().toList();
  }

  public LsmStats report() {
    return store.report();
  }

  /** Runs an action. If the node crashes meanwhile, restarts it. */
  public void run(Runnable action) {
    try {
      action.run();
    } catch (Crash _) {
      restart();
    }
  }

  /** Applies one log entry. No snapshot begins inside it, but flushes and compactions continue. */
  public void apply(Runnable entry) {
    isInEntry = true;
    await(this::mayChange);
    entry.run();
    engine.unpin();
    engine.applied(++appliedIndex);
    isInEntry = false;
    if (random.nextInt(8) == 0) {
      step();
    }
  }

  /** Whether an entry may change another item now. */
  public boolean mayChange() {
    return mayChange(GROUP) && !slabs.awaitsRelief();
  }

  // Time.

  /** One millisecond: a turn of the event loop, then some disk completions. */
  public void step() {
    if (++steps >= crashAtStep) {
      throw new Crash();
    }
    time.set(steps * 1_000_000, 0);
    store.poll(time.clock().nowNanos());
    model.step();
    store.activeRepairs().forEach(this::answerRequests);
    advanceSnapshot();
    disk.emit(device);
    isAsleep = device.pending.isEmpty() && store.nextDeadlineNanos() > time.clock().nowNanos();
    for (int i = device.pending.size() - 1; i >= 0; i--) {
      ModelDisk.Pending operation = device.pending.get(i);
      boolean isRead = operation.kind().equals("read");
      if (isRead && !device.files.containsKey(operation.file())) {
        disk.done(device.pending.remove(i).ticket(), DiskStatus.NO_SUCH_FILE, null, 0);
      } else if (random.nextInt(isRead ? setup.readSteps() : 2) == 0) {
        readBytes += isRead ? operation.length() : 0;
        device.complete(i, disk);
      }
    }
  }

  /** Whether a host would have waited for a timer after the last step. */
  boolean isAsleep() {
    return isAsleep;
  }

  public long steps() {
    return steps;
  }

  public void idle(int count) {
    for (int i = 0; i < count; i++) {
      step();
    }
  }

  public void await(BooleanSupplier condition) {
    for (long deadline = steps + MAX_WAIT_STEPS; !condition.getAsBoolean(); step()) {
      assertTrue(steps < deadline, "the store makes progress");
    }
  }

  /** Waits as the applier does, so a lost wake-up fails the test. */
  public void awaitTicket(long ticket) {
    step();
    await(() -> ticket == Engine.READY || completedTickets.remove(ticket));
  }

  // Snapshots.

  private void advanceSnapshot() {
    if (saving != null) {
      if (engine.isSweeping()) {
        engine.sweep(1 << random.nextInt(8, 19));
      } else if (random.nextInt(8) == 0) {
        durable = saving;
        saving = null;
        store.saved(GROUP);
      }
    } else if (wantsSnapshot && !isInEntry) {
      wantsSnapshot = false;
      List<ByteBuffer> items = new ArrayList<>();
      saving = new Snapshot(appliedIndex, items, model.checkpoint());
      engine.beginSweep((buffer, at, length) -> items.add(KeySpan.copyOf(buffer, at, length)));
    }
  }

  /** Makes the present contents durable. */
  public void snapshot() {
    wantsSnapshot = true;
    await(() -> !wantsSnapshot && saving == null);
  }

  @Override
  public boolean mayChange(long group) {
    DiskTier tables = engine.diskTier();
    return tables == null || !tables.isWritingManifest();
  }

  @Override
  public boolean isFetching(long group) {
    return false;
  }

  @Override
  public boolean isChanging(long group) {
    return isInEntry;
  }

  @Override
  public void wantAgain(long group) {
    wantsSnapshot = true;
  }

  @Override
  public void wantSmaller(long group) {
    wantsSnapshot = true;
  }

  /** Waits until only live tables are on the disk. A leaked reference keeps a file for ever. */
  public void awaitObsoleteFilesDeleted() {
    await(
        () -> {
          snapshot();
          return device.files.size() == report().tables();
        });
  }

  // Faults.

  public void crashIn(int count) {
    crashAtStep = steps + count;
  }

  /** Crashes now. Corrupt sectors are repaired before the boot, as a peer's copy would do. */
  public void restart() {
    undoCorruption.forEach(Runnable::run);
    undoCorruption.clear();
    device.crash(random);
    boot();
    durable.restoreModel().run();
  }

  /** Ends all faults. */
  public void heal() {
    crashAtStep = Long.MAX_VALUE;
    fullUntilStep = 0;
    if (isCorrupt()) {
      restart();
    }
  }

  /** Flips a bit in a table, zeroes a sector, or overwrites it with another valid sector. */
  public void corrupt() {
    List<SsTable> tables = store.tables();
    if (tables.isEmpty()) {
      return;
    }
    SsTable table = tables.get(random.nextInt(tables.size()));
    byte[] file = Objects.requireNonNull(device.files.get(table.file()));
    int at = anySector(table);
    byte[] intact = Arrays.copyOfRange(file, at, at + Sectors.SECTOR_BYTES);
    undoCorruption.push(() -> System.arraycopy(intact, 0, file, at, intact.length));
    switch (random.nextInt(4)) {
      case 0 -> Arrays.fill(file, at, at + intact.length, (byte) 0);
      case 1 -> System.arraycopy(file, anySector(table), file, at, intact.length);
      default -> file[at + random.nextInt(intact.length)] ^= (byte) (1 << random.nextInt(8));
    }
  }

  private int anySector(SsTable table) {
    return random.nextInt(Sectors.BLOCK_BYTES, (int) table.usedBytes()) & -Sectors.SECTOR_BYTES;
  }

  /** Whether a read may fail. It may never return a wrong result. */
  public boolean isCorrupt() {
    return !undoCorruption.isEmpty();
  }

  private void answerRequests(GroupRepair repair) {
    assertTrue(isCorrupt(), "only corruption starts a repair");
    for (GapPatch patch : repair.openPatches()) {
      RangePage local = patch.nextRequest(steps, 20);
      if (local != null) {
        List<RangePage> pages = model.peerPages(local.span(), repair.position());
        pages.forEach(page -> patch.offer(page.prefix(1 << random.nextInt(10, 17))));
        repairedPages += Integer.signum(pages.size());
        if (pages.isEmpty() && repair.isBlocked()) {
          crashIn(0);
        }
      }
    }
  }

  public long appliedIndex() {
    return appliedIndex;
  }

  public int repairedPages() {
    return repairedPages;
  }

  /** Reports all tables to be corrupt, as a scrub might, and waits for their repair. */
  public void repairAll() {
    if (isCorrupt()) {
      tables().forEach(table -> store.damaged(table, 0));
      await(() -> store.activeRepairs().isEmpty());
    }
  }

  /** The disk is full for some steps, and nearly full for as many more. */
  public void fillDisk(int count) {
    fullUntilStep = steps + count;
    scarceUntilStep = fullUntilStep + count;
  }

  @Override
  public boolean canSpare(long bytes) {
    return steps >= fullUntilStep;
  }

  void setReclaimableBytes(long bytes) {
    reclaimableBytes = bytes;
  }

  @Override
  public boolean canReclaim(long bytes) {
    return bytes <= reclaimableBytes;
  }

  @Override
  public boolean mayGrow(long bytes) {
    return canSpare(bytes);
  }

  @Override
  public void reclaim(long bytes, Runnable then) {
    then.run();
  }

  @Override
  public boolean isLow() {
    return steps < scarceUntilStep;
  }

  @Override
  public long writableBytes() {
    return LsmStats.UNKNOWN;
  }
}
