package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.RunsSummary;
import java.util.ArrayList;
import java.util.List;

/** The runs of a group at one moment, the newest first. A change makes a new list. */
public final class Runs {
  private final List<SortedRun> runs;
  private final List<SortedTable> tables = new ArrayList<>();
  private long itemBytes;
  private long fileBytes;
  private int mostValueBytes;

  /** Those whose lists have renewable keys. */
  private final List<TableList> withRenewables = new ArrayList<>();

  private int rowsBytes = RunsSummary.BYTES;

  /** The reads that go by this list. Its tables stay until they have ended. */
  private int readers;

  /** False only for what a snapshot without a summary names. */
  private final boolean hasRows;

  Runs(List<SortedRun> newestFirst) {
    this(newestFirst, true);
  }

  private Runs(List<SortedRun> newestFirst, boolean hasRows) {
    this.hasRows = hasRows;
    runs = List.copyOf(newestFirst);
    for (SortedRun run : runs) {
      tables.addAll(run.tables());
      itemBytes += run.itemBytes();
    }
    for (SortedTable table : tables) {
      fileBytes += table.fileBytes();
      mostValueBytes = Math.max(mostValueBytes, table.mostValueBytes());
      rowsBytes += TableRows.bytes(table);
      if (table.list().mayHaveRenewables(0, Items.NEVER)) {
        withRenewables.add(table.list());
      }
    }
  }

  /** The runs of a group whose keys are all in memory. */
  public static Runs none() {
    return new Runs(List.of(), false);
  }

  boolean hasRows() {
    return hasRows;
  }

  /** The runs, the newest first. */
  public List<SortedRun> list() {
    return runs;
  }

  /** The tables of all runs; to be read only. */
  public List<SortedTable> tables() {
    return tables;
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  long itemBytes() {
    return itemBytes;
  }

  public long fileBytes() {
    return fileBytes;
  }

  boolean mayHaveRenewables(long fromMillis, long toMillis) {
    for (int i = 0; i < withRenewables.size(); i++) {
      if (withRenewables.get(i).mayHaveRenewables(fromMillis, toMillis)) {
        return true;
      }
    }
    return false;
  }

  int mostValueBytes() {
    return mostValueBytes;
  }

  int rowsBytes() {
    return rowsBytes;
  }

  @Nullable
  SortedTable find(long sequence) {
    for (SortedTable table : tables) {
      if (table.sequence() == sequence) {
        return table;
      }
    }
    return null;
  }

  /** The place of the run with a number; -1 if there is none. */
  int placeOf(long number) {
    for (int place = 0; place < runs.size(); place++) {
      if (runs.get(place).number() == number) {
        return place;
      }
    }
    return -1;
  }

  /** The same with one more table at the end of a run. A new run gets this place. */
  Runs plus(long number, int newPlace, SortedTable table) {
    List<SortedRun> changed = new ArrayList<>(runs);
    int place = placeOf(number);
    if (place < 0) {
      changed.add(newPlace, SortedRun.of(number, List.of(table)));
    } else {
      changed.set(place, runs.get(place).plus(table));
    }
    return new Runs(changed);
  }

  /** The same with these runs in the place of those with their numbers. Empty ones go. */
  Runs with(List<SortedRun> others) {
    List<SortedRun> changed = new ArrayList<>(runs);
    for (SortedRun other : others) {
      changed.set(placeOf(other.number()), other);
    }
    changed.removeIf(run -> run.tables().isEmpty());
    return new Runs(changed);
  }

  void beginRead() {
    readers++;
  }

  void endRead() {
    Check.that(readers > 0, "each reference to a version is released once");
    readers--;
  }

  boolean isRead() {
    return readers > 0;
  }
}
