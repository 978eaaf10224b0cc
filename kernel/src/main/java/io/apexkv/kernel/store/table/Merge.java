package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Makes one run of some that follow each other, with the newest item of each key.
 *
 * <p>With each new table, the old runs lose the keys that it has. So a merge frees room as it goes,
 * and may pause or end after any table.
 */
final class Merge implements TableSource {
  private final GroupTables tables;
  private final BlockReads reads;
  private final int readBytes;
  private final long generation;

  /** The numbers of the old runs, the newest first. */
  private final List<Long> inputs = new ArrayList<>();

  private final long output;

  /** No older run can have their keys. */
  private final boolean dropsTombstones;

  /** One for each old run that is left; none while the merge pauses. */
  private final List<RunReader> readers = new ArrayList<>();

  private int first;

  /** Merges the runs at the places from {@code from} on and below {@code to}. */
  Merge(GroupTables tables, int from, int to, BlockReads reads, int readBytes) {
    this.tables = tables;
    this.reads = reads;
    this.readBytes = readBytes;
    generation = tables.generation();
    tables.runs().list().subList(from, to).forEach(run -> inputs.add(run.number()));
    output = tables.newRun();
    dropsTombstones = to == tables.runs().list().size();
  }

  /** Whether it reads or writes a run. */
  boolean has(SortedRun run) {
    return run.number() == output || inputs.contains(run.number());
  }

  /** What is left of the old runs. */
  List<SortedRun> inputs() {
    List<SortedRun> runs = new ArrayList<>(tables.runs().list());
    runs.removeIf(run -> !inputs.contains(run.number()));
    return runs;
  }

  /** Its next table begins where the last one has ended, whatever was read since. */
  void pause() {
    readers.clear();
  }

  @Override
  public GroupTables tables() {
    return tables;
  }

  @Override
  public boolean isVoid() {
    boolean hasFailed = false;
    for (RunReader reader : readers) {
      hasFailed |= reader.hasFailed();
    }
    return hasFailed || generation != tables.generation();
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
    if (readers.isEmpty()) {
      inputs().forEach(run -> readers.add(new RunReader(run, reads, readBytes)));
    }
    if (!areReady()) {
      return Next.WAIT;
    }
    first = -1;
    for (int i = 0; i < readers.size(); i++) {
      if (!readers.get(i).isAtEnd() && (first < 0 || compare(i, first) < 0)) {
        first = i;
      }
    }
    if (first < 0) {
      return Next.END;
    }
    item.set(readers.get(first).head());
    if (dropsTombstones && item.isTombstone()) {
      take(item);
      return Next.PASSED;
    }
    return Next.ITEM;
  }

  private boolean areReady() {
    boolean areReady = true;
    for (int i = 0; i < readers.size(); i++) {
      areReady &= readers.get(i).isAtEnd() || readers.get(i).isReady();
    }
    return areReady;
  }

  private int compare(int one, int other) {
    ValueRef key = readers.get(other).head();
    return readers.get(one).head().compareKey(key.buffer(), key.keyOffset(), key.keyLength());
  }

  @Override
  public void take(ValueRef item) {
    for (int older = first + 1; older < readers.size(); older++) {
      if (!readers.get(older).isAtEnd() && compare(older, first) == 0) {
        readers.get(older).take();
      }
    }
    readers.get(first).take();
  }

  @Override
  public boolean install(@Nullable SortedTable table, BooleanSupplier mayChange) {
    Check.that(areReady(), "a table ends where the next item of each run is known");
    Runs runs = tables.runs();
    if (table != null) {
      runs = runs.plus(output, runs.placeOf(inputs().getLast().number()) + 1, table);
    }
    List<SortedRun> rests = new ArrayList<>();
    readers.forEach(reader -> rests.add(reader.rest()));
    readers.removeIf(RunReader::isAtEnd);
    tables.change(runs.with(rests));
    return true;
  }
}
