package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * A compaction: merges adjacent sorted runs into one, and keeps the newest item of each key.
 *
 * <p>After each output table, its key range is trimmed from the input runs. So a compaction frees
 * space as it proceeds, and can pause or stop after any table.
 */
final class Compaction implements TableSource {
  private final LsmEngine engine;
  private final VersionSet versions;
  private final BlockReader reads;
  private final int chunkBytes;
  private final long generation;

  /** The numbers of the input runs, newest first. */
  private final List<Long> inputs = new ArrayList<>();

  private final long output;

  /** True if the oldest run is an input, so that tombstones have nothing left to shadow. */
  private final boolean dropsTombstones;

  /** Null while the compaction pauses. */
  private @Nullable MergingIterator items;

  private final GrowingBuffer lastKey = new GrowingBuffer();

  /** Compacts the runs at the positions {@code [from, to)}. */
  Compaction(LsmEngine engine, int from, int to, BlockReader reads, int chunkBytes) {
    this.engine = engine;
    versions = engine.versions();
    this.reads = reads;
    this.chunkBytes = chunkBytes;
    generation = versions.generation();
    versions.current().runs().subList(from, to).forEach(run -> inputs.add(run.number()));
    output = versions.newRun();
    dropsTombstones = to == versions.current().runs().size();
  }

  /** Whether it reads or writes a run. */
  boolean has(SortedRun run) {
    return run.number() == output || inputs.contains(run.number());
  }

  boolean hasOldestRun() {
    return dropsTombstones;
  }

  /** The remainder of the input runs. */
  List<SortedRun> inputs() {
    List<SortedRun> runs = new ArrayList<>(versions.current().runs());
    runs.removeIf(run -> !inputs.contains(run.number()));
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
    return (items != null && items.hasFailed()) || generation != versions.generation();
  }

  @Override
  public long remainingBytes() {
    long bytes = 0;
    for (SortedRun run : inputs()) {
      bytes += run.itemBytes();
    }
    return bytes;
  }

  @Override
  public Next peek(ValueRef item) {
    items = items == null ? new MergingIterator(inputs(), reads, chunkBytes) : items;
    Next next = items.peek(item);
    if (next == Next.ITEM && dropsTombstones && item.isTombstone()) {
      items.advance();
      return Next.SKIPPED;
    }
    return next;
  }

  @Override
  public void take(ValueRef item) {
    lastKey.set(item.buffer(), item.keyOffset(), item.keyLength());
    Objects.requireNonNull(items).advance();
  }

  @Override
  public boolean install(@Nullable SsTable table, BooleanSupplier mayChange) {

    LsmVersion runs = versions.current();
    if (table != null) {
      runs = runs.plus(output, runs.positionOf(inputs().getLast().number()) + 1, table);
    }
    versions.install(runs.with(Objects.requireNonNull(items).remainders()));
    for (SortedRun input : inputs()) {
      Check.that(
          table == null || input.floor(lastKey.buffer(), 0, lastKey.length(), false) < 0,
          "the output of a compaction is disjoint from its remaining input");
    }
    return true;
  }
}
