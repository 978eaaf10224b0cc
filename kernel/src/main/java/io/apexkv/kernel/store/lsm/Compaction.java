package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * A compaction: merges adjacent sorted runs into one, and keeps the newest item of each key.
 *
 * <p>After each output table, its key range is trimmed from the input runs. So a compaction frees
 * space as it proceeds, and can pause or stop after any table.
 *
 * <p>A step of a {@link RangeCompactionPlan} merges only one key range, into its oldest input run.
 */
final class Compaction implements TableSource {
  private final LsmEngine engine;
  private final VersionSet versions;
  private final BlockReader reads;
  private final int chunkBytes;
  private final long generation;

  /** Corruption cancels the compaction, because a repair needs its table and all tombstones. */
  private final long corruptions;

  /** The numbers of the input runs, newest first. */
  private final List<Long> inputs;

  private final long output;

  /**
   * True if no older run has a key of the range, so that tombstones have nothing left to shadow.
   */
  private final boolean dropsTombstones;

  /** Null while the compaction pauses. */
  private @Nullable MergingIterator items;

  private final GrowingBuffer lastKey = new GrowingBuffer();

  /** The keys that are left. No input table straddles the lower bound. */
  private KeySpan range = new KeySpan(KeySpan.OPEN, KeySpan.OPEN, false);

  /** An upper bound for the size of the output. */
  private long maxBytes = Long.MAX_VALUE;

  private long outputBytes;
  private boolean consultsMemtable;
  private final ValueRef newer = new ValueRef();

  private Compaction(
      LsmEngine engine,
      List<Long> inputs,
      long output,
      boolean dropsTombstones,
      BlockReader reads,
      int chunkBytes) {
    this.engine = engine;
    versions = engine.versions();
    this.reads = reads;
    this.chunkBytes = chunkBytes;
    generation = versions.generation();
    corruptions = versions.corruptions();
    this.inputs = inputs;
    this.output = output;
    this.dropsTombstones = dropsTombstones;
  }

  /** Compacts the runs at the positions {@code [from, to)}. */
  static Compaction ofRuns(LsmEngine engine, int from, int to, BlockReader reads, int chunkBytes) {
    VersionSet versions = engine.versions();
    List<Long> inputs = new ArrayList<>();
    versions.current().runs().subList(from, to).forEach(run -> inputs.add(run.number()));
    boolean isBottommost = to == versions.current().runs().size();
    return new Compaction(engine, inputs, versions.newRun(), isBottommost, reads, chunkBytes);
  }

  static Compaction ofRange(
      LsmEngine engine, RangeCompactionPlan.Step step, BlockReader reads, int chunkBytes) {
    Compaction compaction =
        new Compaction(
            engine, step.runs(), step.runs().getLast(), step.dropsTombstones(), reads, chunkBytes);
    compaction.range = step.range();
    compaction.maxBytes = step.bytes();
    return compaction;
  }

  /** Also drops the items that the memtable shadows. Every later snapshot has what shadows them. */
  void consultMemtable() {
    consultsMemtable = true;
  }

  boolean consultsMemtable() {
    return consultsMemtable;
  }

  private boolean isInMemtable(ValueRef item) {
    return engine
        .memtable()
        .get(engine.hash(item), item.buffer(), item.keyOffset(), item.keyLength(), newer);
  }

  boolean isOfRange() {
    return inputs.contains(output);
  }

  /** Whether it reads or writes a run. */
  boolean has(SortedRun run) {
    return run.number() == output || inputs.contains(run.number());
  }

  boolean hasOldestRun() {
    return dropsTombstones && !isOfRange();
  }

  /** The remainder of the input runs. */
  List<SortedRun> inputs() {
    List<SortedRun> runs = new ArrayList<>(versions.current().runs());
    runs.removeIf(run -> !inputs.contains(run.number()));
    runs.replaceAll(run -> run.slice(range));
    runs.removeIf(run -> run.tables().isEmpty());
    return runs;
  }

  /** Drops the read-ahead. The next output table starts where the last one ended. */
  void pause() {
    items = null;
  }

  @Override
  public LsmEngine engine() {
    return engine;
  }

  @Override
  public boolean isInvalid() {
    return (items != null && items.hasFailed())
        || generation != versions.generation()
        || corruptions != versions.corruptions();
  }

  @Override
  public long remainingBytes() {
    long bytes = 0;
    for (SortedRun run : inputs()) {
      bytes += run.itemBytes();
    }
    // Garbage must not size the files. If newer runs shadow much of the output, they double.
    long liveBytes = Math.max(engine.itemBytes(), consultsMemtable ? 0 : outputBytes);
    return Math.min(bytes, hasOldestRun() ? liveBytes : maxBytes);
  }

  @Override
  public Next peek(ValueRef item) {
    items = items == null ? new MergingIterator(inputs(), reads, chunkBytes) : items;
    Next next = items.peek(item);
    if (next == Next.ITEM && range.endsBefore(item)) {
      return Next.END;
    }
    if (next == Next.ITEM
        && dropsTombstones
        && (item.isTombstone() || (consultsMemtable && isInMemtable(item)))) {
      items.advance();
      return Next.SKIPPED;
    }
    return next;
  }

  @Override
  public void take(ValueRef item) {
    outputBytes += item.itemBytes();
    lastKey.set(item.buffer(), item.keyOffset(), item.keyLength());
    Objects.requireNonNull(items).advance();
  }

  @Override
  public boolean install(@Nullable SsTable table, BooleanSupplier mayChange, int budgetBytes) {

    LsmVersion runs = versions.current();
    int olderRuns =
        runs.runs().size()
            - 1
            - runs.positionOf(isOfRange() ? output : inputs().getLast().number());
    List<SortedRun> trimmed = new ArrayList<>();
    for (SortedRun remainder : Objects.requireNonNull(items).remainders()) {
      Check.that(
          table == null || remainder.floor(lastKey.buffer(), 0, lastKey.length(), false) < 0,
          "the output of a compaction is disjoint from its remaining input");
      trimmed.add(runs.runs().get(runs.positionOf(remainder.number())).replace(range, remainder));
    }
    runs = runs.with(trimmed);
    if (table != null) {
      runs = runs.plus(output, runs.runs().size() - olderRuns, table);
      Check.that(
          !hasOldestRun() || runs.runs().getLast().number() == output,
          "only the oldest run drops tombstones");
      range =
          range.from(
              ByteBuffer.allocate(lastKey.length() + 1)
                  .put(0, lastKey.buffer(), 0, lastKey.length()));
    }
    versions.install(runs);
    engine.history().compacted(inputs, output, dropsTombstones && isOfRange(), runs);
    return true;
  }
}
