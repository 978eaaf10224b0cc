package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ValueRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Makes one run of some that follow each other, with the newest item of each key.
 *
 * <p>With each new table, the old runs lose the keys that it has. So a merge frees room as it goes,
 * and may pause or end after any table.
 */
final class Merge implements TableSource {
  private final TieredEngine engine;
  private final GroupTables tables;
  private final BlockReads reads;
  private final int chunkBytes;
  private final long generation;

  /** The numbers of the old runs, the newest first. */
  private final List<Long> inputs = new ArrayList<>();

  private final long output;

  /** No older run can have their keys. */
  private final boolean dropsTombstones;

  /** Null while the merge pauses. */
  private @Nullable MergedRuns items;

  private final GrowingBuffer lastKey = new GrowingBuffer();

  /** Merges the runs at the places from {@code from} on and below {@code to}. */
  Merge(TieredEngine engine, int from, int to, BlockReads reads, int chunkBytes) {
    this.engine = engine;
    tables = engine.tables();
    this.reads = reads;
    this.chunkBytes = chunkBytes;
    generation = tables.generation();
    tables.runs().list().subList(from, to).forEach(run -> inputs.add(run.number()));
    output = tables.newRun();
    dropsTombstones = to == tables.runs().list().size();
  }

  /** Whether it reads or writes a run. */
  boolean has(SortedRun run) {
    return run.number() == output || inputs.contains(run.number());
  }

  boolean hasOldestRun() {
    return dropsTombstones;
  }

  /** What is left of the old runs. */
  List<SortedRun> inputs() {
    List<SortedRun> runs = new ArrayList<>(tables.runs().list());
    runs.removeIf(run -> !inputs.contains(run.number()));
    return runs;
  }

  /** Its next table begins where the last one has ended, whatever was read since. */
  void pause() {
    items = null;
  }

  @Override
  public TieredEngine engine() {
    return engine;
  }

  @Override
  public boolean isVoid() {
    return (items != null && items.hasFailed()) || generation != tables.generation();
  }

  @Override
  public long leftBytes() {
    long bytes = 0;
    for (SortedRun run : inputs()) {
      bytes += run.itemBytes();
    }
    return bytes;
  }

  @Override
  public Next peek(ValueRef item) {
    items = items == null ? new MergedRuns(inputs(), reads, chunkBytes) : items;
    Next next = items.peek(item);
    if (next == Next.ITEM && dropsTombstones && item.isTombstone()) {
      items.take();
      return Next.PASSED;
    }
    return next;
  }

  @Override
  public void take(ValueRef item) {
    lastKey.set(item.buffer(), item.keyOffset(), item.keyLength());
    Objects.requireNonNull(items).take();
  }

  @Override
  public boolean install(@Nullable SortedTable table, BooleanSupplier mayChange) {

    Runs runs = tables.runs();
    if (table != null) {
      runs = runs.plus(output, runs.placeOf(inputs().getLast().number()) + 1, table);
    }
    tables.change(runs.with(Objects.requireNonNull(items).rests()));
    for (SortedRun input : inputs()) {
      Check.that(
          table == null || input.floor(lastKey.buffer(), 0, lastKey.length(), false) < 0,
          "the output of a compaction is disjoint from its remaining input");
    }
    return true;
  }
}
