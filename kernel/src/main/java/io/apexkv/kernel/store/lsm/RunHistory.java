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
  private final Knobs knobs;

  /** By run number: no change in the run is newer than this index. */
  private final TreeMap<Long, Long> indexes = new TreeMap<>();

  /** For each evicted tombstone, oldest first: the applied index, and the key's hash. */
  private final LongQueue evicted = new LongQueue();

  /** Deletions up to this index may have left no trace. */
  private long forgottenIndex;

  private long lastFlushedRun = -1;
  private boolean isSaved;
  private boolean isLoaded;

  /** A flush or compaction during a load invalidates the loaded row. */
  private boolean hasChanged;

  RunHistory(Knobs knobs) {
    this.knobs = knobs;
  }

  void clear() {
    indexes.clear();
    evicted.clear();
    isSaved = false;
    isLoaded = false;
    hasChanged = false;
  }

  /** A snapshot with this index has replaced the state. */
  void loaded(long index) {
    forgottenIndex = isLoaded && !hasChanged ? forgottenIndex : index;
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
      rows.putLong(
          Math.max(forgottenIndex, evicted.isEmpty() ? 0 : evicted.get(evicted.size() - 2)));
      version.runs().forEach(run -> rows.putLong(indexes.getOrDefault(run.number(), 0L)));
    }
  }

  /** The runs of a loaded manifest are numbered from 0. */
  void loadRow(ByteBuffer buffer, int row) {
    ByteBuffer value = buffer.slice(Items.valueOffset(buffer, row), Items.valueLength(buffer, row));
    forgottenIndex = value.getLong();
    for (long run = 0; value.hasRemaining(); run++) {
      indexes.put(run, value.getLong());
    }
    isSaved = true;
    isLoaded = true;
  }

  void flushed(long run, ApplyPosition position) {
    indexes.put(run, position.ceiling());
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
    long index = indexes.getOrDefault(output, 0L);
    for (long input : inputs) {
      index = Math.max(index, indexes.getOrDefault(input, 0L));
    }
    indexes.put(output, index);
    hasChanged |= !isLoaded;
    if (forgetsTombstones || result.positionOf(output) < 0) {
      forgottenIndex = Math.max(forgottenIndex, index);
    }
    indexes.keySet().removeIf(run -> result.positionOf(run) < 0);
  }

  void evicted(long keyHash, ApplyPosition position) {
    if (!knobs.allows(Knob.REPAIR_EVICTED_TOMBSTONES, evicted.size() / 2)) {
      forgottenIndex = Math.max(forgottenIndex, evicted.removeFirst());
      evicted.removeFirst();
    }
    evicted.addLast(position.ceiling());
    evicted.addLast(keyHash);
  }

  /** The hashes of the keys whose tombstones were evicted after an index. */
  Set<Long> evictedAfter(long index) {
    Set<Long> hashes = new TreeSet<>();
    for (int i = evicted.size() - 2; i >= 0 && evicted.get(i) > index; i -= 2) {
      hashes.add(evicted.get(i + 1));
    }
    return hashes;
  }

  /** The lowest applied index at which a peer can repair a run. */
  long minPeerIndex(LsmVersion version, long run) {
    long index = forgottenIndex;
    for (SortedRun older : version.runs().subList(version.positionOf(run), version.runs().size())) {
      index = Math.max(index, indexes.getOrDefault(older.number(), 0L));
    }
    return index;
  }
}
