package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ManifestHeader;
import io.apexkv.kernel.store.lsm.sstable.SecondaryIndex;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable, reference-counted list of a group's sorted runs, newest first, like RocksDB's
 * Version. Each flush or compaction installs a new version.
 */
public final class LsmVersion {
  /** Identifies this version without keeping its table lists on the heap. */
  public final Object identity = new Object();

  private final List<SortedRun> runs;
  private final List<SsTable> tables = new ArrayList<>();
  private long itemBytes;
  private long fileBytes;
  private long trimmedBytes;
  private int maxValueBytes;

  /** The secondary indexes that have leased keys or locks. */
  private final List<SecondaryIndex> withRenewables = new ArrayList<>();

  private int manifestBytes = ManifestHeader.BYTES;

  /** The reads that use this version. Its tables are not deleted until they end. */
  private int references;

  public LsmVersion(List<SortedRun> newestFirst) {
    runs = List.copyOf(newestFirst);
    for (SortedRun run : runs) {
      tables.addAll(run.tables());
      itemBytes += run.itemBytes();
    }
    for (SsTable table : tables) {
      fileBytes += table.fileBytes();
      trimmedBytes += table.fromOffset();
      maxValueBytes = Math.max(maxValueBytes, table.maxValueBytes());
      manifestBytes += Manifest.bytes(table);
      if (table.secondaryIndex().mayHaveRenewables(0, Items.NEVER)) {
        withRenewables.add(table.secondaryIndex());
      }
    }
  }

  /** The runs of a group whose keys are all in memory. */
  public static LsmVersion none() {
    return new LsmVersion(List.of());
  }

  /** The runs, the newest first. */
  public List<SortedRun> runs() {
    return runs;
  }

  /** The tables of all runs; to be read only. */
  public List<SsTable> tables() {
    return tables;
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  public long itemBytes() {
    return itemBytes;
  }

  /** The payload that compactions have consumed, in files that are still live. */
  public long trimmedBytes() {
    return trimmedBytes;
  }

  public long fileBytes() {
    return fileBytes;
  }

  public boolean mayHaveRenewables(long fromMillis, long toMillis) {
    for (int i = 0; i < withRenewables.size(); i++) {
      if (withRenewables.get(i).mayHaveRenewables(fromMillis, toMillis)) {
        return true;
      }
    }
    return false;
  }

  public int maxValueBytes() {
    return maxValueBytes;
  }

  public int manifestBytes() {
    return manifestBytes;
  }

  public @Nullable SsTable find(long sequence) {
    for (SsTable table : tables) {
      if (table.sequence() == sequence) {
        return table;
      }
    }
    return null;
  }

  /** The position of the run with a number; -1 if there is none. */
  public int positionOf(long number) {
    for (int position = 0; position < runs.size(); position++) {
      if (runs.get(position).number() == number) {
        return position;
      }
    }
    return -1;
  }

  /** A copy with a table added to a run. A new run is inserted at the given position. */
  public LsmVersion plus(long number, int newPosition, SsTable table) {
    List<SortedRun> changed = new ArrayList<>(runs);
    int position = positionOf(number);
    if (position < 0) {
      changed.add(newPosition, SortedRun.of(number, List.of(table)));
    } else {
      changed.set(position, runs.get(position).plus(table));
    }
    return new LsmVersion(changed);
  }

  /** A copy in which these runs replace those with the same numbers. Empty runs are dropped. */
  public LsmVersion with(List<SortedRun> others) {
    List<SortedRun> changed = new ArrayList<>(runs);
    for (SortedRun other : others) {
      changed.set(positionOf(other.number()), other);
    }
    changed.removeIf(run -> run.tables().isEmpty());
    return new LsmVersion(changed);
  }

  public void retain() {
    references++;
  }

  public void release() {
    Check.that(references > 0, "each reference to a version is released once");
    references--;
  }

  boolean isRetained() {
    return references > 0;
  }
}
