package io.apexkv.kernel.store.lsm.version;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.LongQueue;
import io.apexkv.kernel.store.Items;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Knows since which log index the keys of each sorted run are unchanged, unless a newer run or the
 * memtable shadows them. Any replica between that index and this replica has the same items.
 *
 * <p>The exception is a key that was created and deleted since, and whose tombstone is gone. So the
 * most recently evicted tombstones are remembered. See {@code docs/models/RangeRepair.tla}.
 */
public final class RunHistory {
  private static final int EVICTION_LONGS = 3;

  private final Knobs knobs;

  /** By run number: no change in the run is newer than this position. */
  private final TreeMap<Long, ApplyPosition> positions = new TreeMap<>();

  /** By run number: all items of the run were written after this log index. */
  private final TreeMap<Long, Long> starts = new TreeMap<>();

  /** All flushable items of the memtable were written after this log index. */
  private long memtableStart;

  /**
   * For each evicted tombstone, oldest first: the position's two numbers, and the key's
   * fingerprint.
   */
  private final LongQueue evicted = new LongQueue();

  /** Deletions up to this position may have left no trace. */
  private ApplyPosition forgotten = ApplyPosition.START;

  private long lastFlushedRun = -1;
  private boolean isSaved;
  private boolean isLoaded;

  /** A flush or compaction during a load invalidates the loaded row. */
  private boolean hasChanged;

  public RunHistory(Knobs knobs) {
    this.knobs = knobs;
  }

  public void clear() {
    positions.clear();
    starts.clear();
    memtableStart = 0;
    evicted.clear();
    isSaved = false;
    isLoaded = false;
    hasChanged = false;
  }

  /** A snapshot with this index has replaced the state. */
  public void loaded(long index) {
    forgotten = isLoaded && !hasChanged ? forgotten : new ApplyPosition(index, 0);
  }

  /** Includes the history in snapshots. */
  public void startSaving() {
    isSaved = true;
  }

  /** The size of its row in a snapshot; 0 if there is none. */
  public int rowBytes(LsmVersion version) {
    return isSaved ? Items.bytes(1, 2 * (1 + version.runs().size()) * Long.BYTES) : 0;
  }

  /** Writes that row at the buffer's position. */
  public void putRow(ByteBuffer rows, LsmVersion version) {
    if (isSaved) {
      int row = rows.position();
      Items.beginRow(rows, row, ByteBuffer.allocate(1), rowBytes(version) - Items.bytes(1, 0));
      rows.position(Items.valueOffset(rows, row));
      rows.putLong(lastTracelessDeletion().ceiling()).putLong(memtableStart);
      for (SortedRun run : version.runs()) {
        rows.putLong(positionOf(run.number()).ceiling()).putLong(startOf(run.number()));
      }
    }
  }

  private ApplyPosition lastTracelessDeletion() {
    int last = evicted.size() - EVICTION_LONGS;
    return last < 0 ? forgotten : forgotten.max(evictionAt(last));
  }

  /** The runs of a loaded manifest are numbered from 0. */
  public void loadRow(ByteBuffer buffer, int row) {
    ByteBuffer value = buffer.slice(Items.valueOffset(buffer, row), Items.valueLength(buffer, row));
    forgotten = new ApplyPosition(value.getLong(), 0);
    memtableStart = value.getLong();
    for (long run = 0; value.hasRemaining(); run++) {
      positions.put(run, new ApplyPosition(value.getLong(), 0));
      starts.put(run, value.getLong());
    }
    isSaved = true;
    isLoaded = true;
  }

  public void flushed(long run, ApplyPosition position) {
    positions.put(run, position);
    starts.put(run, memtableStart);
    lastFlushedRun = run;
    hasChanged = true;
  }

  /** A flush has evicted all flushable items that were written up to this log index. */
  public void drained(long index) {
    memtableStart = index;
  }

  public long lastFlushedRun() {
    return lastFlushedRun;
  }

  /**
   * Records a table of a compaction.
   *
   * @param forgetsTombstones whether it drops tombstones although older runs may remain
   */
  public void compacted(
      List<Long> inputs, long output, boolean forgetsTombstones, LsmVersion result) {
    ApplyPosition newest = positionOf(output);
    long start = inputs.isEmpty() ? 0 : starts.getOrDefault(output, Long.MAX_VALUE);
    for (long input : inputs) {
      newest = newest.max(positionOf(input));
      // An exhausted input is forgotten, but the output has its start already.
      start = Math.min(start, starts.getOrDefault(input, startOf(output)));
    }
    positions.put(output, newest);
    starts.put(output, start);
    hasChanged |= !isLoaded;
    if (forgetsTombstones || result.positionOf(output) < 0) {
      forgotten = forgotten.max(newest);
    }
    positions.keySet().removeIf(run -> result.positionOf(run) < 0);
    starts.keySet().retainAll(positions.keySet());
  }

  public void evicted(long fingerprint, ApplyPosition position) {
    if (!knobs.allows(Knob.REPAIR_EVICTED_TOMBSTONES, evicted.size() / EVICTION_LONGS)) {
      forgotten = forgotten.max(new ApplyPosition(evicted.removeFirst(), evicted.removeFirst()));
      evicted.removeFirst();
    }
    evicted.addLast(position.index());
    evicted.addLast(position.changes());
    evicted.addLast(fingerprint);
  }

  /** The fingerprints of the keys whose tombstones were evicted after an index. */
  public Set<Long> evictedAfter(long index) {
    Set<Long> fingerprints = new TreeSet<>();
    for (int i = evicted.size() - EVICTION_LONGS;
        i >= 0 && evictionAt(i).ceiling() > index;
        i -= EVICTION_LONGS) {
      fingerprints.add(evicted.get(i + 2));
    }
    return fingerprints;
  }

  /**
   * The lowest position at which a peer can repair a run. Rounded up to a whole entry, it could be
   * ahead of a replica that is blocked inside that entry.
   */
  public ApplyPosition minPeerPosition(LsmVersion version, long run) {
    ApplyPosition min = forgotten;
    for (SortedRun older : version.runs().subList(version.positionOf(run), version.runs().size())) {
      min = min.max(positionOf(older.number()));
    }
    return min;
  }

  /** Each key that changed after the returned index has its item or tombstone above this run. */
  public long endOf(LsmVersion version, long run) {
    return minPeerPosition(version, run).max(lastTracelessDeletion()).ceiling();
  }

  /** A run has only keys that changed after the returned index. */
  public long startOf(long run) {
    return starts.getOrDefault(run, 0L);
  }

  private ApplyPosition positionOf(long run) {
    return positions.getOrDefault(run, ApplyPosition.START);
  }

  private ApplyPosition evictionAt(int offset) {
    return new ApplyPosition(evicted.get(offset), evicted.get(offset + 1));
  }

  /** Checks the history against the runs, and against the entry that is being applied. */
  public void audit(LsmVersion version, long nextIndex) {
    long newest = Math.max(memtableStart, lastTracelessDeletion().ceiling());
    for (SortedRun run : version.runs()) {
      long number = run.number();
      // Otherwise a peer that is too far behind could repair it.
      Check.that(
          positions.containsKey(number) || (!isLoaded && forgotten.isAfter(ApplyPosition.START)),
          "each run has a position, unless its snapshot had no history",
          number);
      newest = Math.max(newest, Math.max(startOf(number), positionOf(number).ceiling()));
    }
    Check.that(newest <= nextIndex, "the history of runs is not ahead of the log", newest);
  }
}
