package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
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
final class RunHistory {
  private static final int EVICTION_LONGS = 3;

  private final Knobs knobs;

  /** By run number: no change in the run is newer than this position. */
  private final TreeMap<Long, ApplyPosition> positions = new TreeMap<>();

  /** For each evicted tombstone, oldest first: the position's two numbers, and the key's hash. */
  private final LongQueue evicted = new LongQueue();

  /** Deletions up to this position may have left no trace. */
  private ApplyPosition forgotten = ApplyPosition.START;

  private long lastFlushedRun = -1;
  private boolean isSaved;
  private boolean isLoaded;

  /** A flush or compaction during a load invalidates the loaded row. */
  private boolean hasChanged;

  RunHistory(Knobs knobs) {
    this.knobs = knobs;
  }

  void clear() {
    positions.clear();
    evicted.clear();
    isSaved = false;
    isLoaded = false;
    hasChanged = false;
  }

  /** A snapshot with this index has replaced the state. */
  void loaded(long index) {
    forgotten = isLoaded && !hasChanged ? forgotten : new ApplyPosition(index, 0);
  }

  /** Includes the history in snapshots. That needs level 3. */
  void startSaving() {
    isSaved = true;
  }

  /** The size of its row in a snapshot; 0 if there is none. */
  int rowBytes(LsmVersion version) {
    return isSaved ? Items.bytes(1, (1 + version.runs().size()) * Long.BYTES) : 0;
  }

  /** Writes that row at the buffer's position. */
  void putRow(ByteBuffer rows, LsmVersion version) {
    if (isSaved) {
      int row = rows.position();
      Items.beginRow(rows, row, ByteBuffer.allocate(1), rowBytes(version) - Items.bytes(1, 0));
      rows.position(Items.valueOffset(rows, row));
      int last = evicted.size() - EVICTION_LONGS;
      rows.putLong((last < 0 ? forgotten : forgotten.max(evictionAt(last))).ceiling());
      version.runs().forEach(run -> rows.putLong(positionOf(run.number()).ceiling()));
    }
  }

  /** The runs of a loaded manifest are numbered from 0. */
  void loadRow(ByteBuffer buffer, int row) {
    ByteBuffer value = buffer.slice(Items.valueOffset(buffer, row), Items.valueLength(buffer, row));
    forgotten = new ApplyPosition(value.getLong(), 0);
    for (long run = 0; value.hasRemaining(); run++) {
      positions.put(run, new ApplyPosition(value.getLong(), 0));
    }
    isSaved = true;
    isLoaded = true;
  }

  void flushed(long run, ApplyPosition position) {
    positions.put(run, position);
    lastFlushedRun = run;
    hasChanged = true;
  }

  long lastFlushedRun() {
    return lastFlushedRun;
  }

  /**
   * Records a table of a compaction.
   *
   * @param forgetsTombstones whether it drops tombstones although older runs may remain
   */
  void compacted(List<Long> inputs, long output, boolean forgetsTombstones, LsmVersion result) {
    ApplyPosition newest = positionOf(output);
    for (long input : inputs) {
      newest = newest.max(positionOf(input));
    }
    positions.put(output, newest);
    hasChanged |= !isLoaded;
    if (forgetsTombstones || result.positionOf(output) < 0) {
      forgotten = forgotten.max(newest);
    }
    positions.keySet().removeIf(run -> result.positionOf(run) < 0);
  }

  void evicted(long keyHash, ApplyPosition position) {
    if (!knobs.allows(Knob.REPAIR_EVICTED_TOMBSTONES, evicted.size() / EVICTION_LONGS)) {
      forgotten = forgotten.max(new ApplyPosition(evicted.removeFirst(), evicted.removeFirst()));
      evicted.removeFirst();
    }
    evicted.addLast(position.index());
    evicted.addLast(position.changes());
    evicted.addLast(keyHash);
  }

  /** The hashes of the keys whose tombstones were evicted after an index. */
  Set<Long> evictedAfter(long index) {
    Set<Long> hashes = new TreeSet<>();
    for (int i = evicted.size() - EVICTION_LONGS;
        i >= 0 && evictionAt(i).ceiling() > index;
        i -= EVICTION_LONGS) {
      hashes.add(evicted.get(i + 2));
    }
    return hashes;
  }

  /**
   * The lowest position at which a peer can repair a run. Rounded up to a whole entry, it could be
   * ahead of a replica that is blocked inside that entry.
   */
  ApplyPosition minPeerPosition(LsmVersion version, long run) {
    ApplyPosition min = forgotten;
    for (SortedRun older : version.runs().subList(version.positionOf(run), version.runs().size())) {
      min = min.max(positionOf(older.number()));
    }
    return min;
  }

  private ApplyPosition positionOf(long run) {
    return positions.getOrDefault(run, ApplyPosition.START);
  }

  private ApplyPosition evictionAt(int offset) {
    return new ApplyPosition(evicted.get(offset), evicted.get(offset + 1));
  }
}
