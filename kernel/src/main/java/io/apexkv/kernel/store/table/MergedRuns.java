package io.apexkv.kernel.store.table;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.wal.Sectors;
import java.util.ArrayList;
import java.util.List;

/** Reads the newest item of each key from some runs, in the order of the keys. */
final class MergedRuns {

  /** One for each run that is left, the newest first. */
  private final List<RunReader> readers = new ArrayList<>();

  private int first;

  MergedRuns(List<SortedRun> newestFirst, BlockReads reads, int chunkBytes) {
    // They share half of the memory for reads.
    int bytes = chunkBytes / Math.clamp(2L * newestFirst.size(), 8, 32) & -Sectors.BLOCK_BYTES;
    int readBytes = Sectors.payloadCapacity(Math.clamp(bytes, Sectors.BLOCK_BYTES, 512 << 10));
    newestFirst.forEach(run -> readers.add(new RunReader(run, reads, readBytes)));
  }

  boolean hasFailed() {
    boolean hasFailed = false;
    for (int i = 0; i < readers.size(); i++) {
      hasFailed |= readers.get(i).hasFailed();
    }
    return hasFailed;
  }

  /** Points at the next item, which may be a tombstone. It stays that until {@link #take}. */
  TableSource.Next peek(ValueRef item) {
    if (!areReady()) {
      return TableSource.Next.WAIT;
    }
    first = -1;
    for (int i = 0; i < readers.size(); i++) {
      if (!readers.get(i).isAtEnd() && (first < 0 || compare(i, first) < 0)) {
        first = i;
      }
    }
    if (first < 0) {
      return TableSource.Next.END;
    }
    item.set(readers.get(first).head());
    return TableSource.Next.ITEM;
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

  void take() {
    for (int older = first + 1; older < readers.size(); older++) {
      if (!readers.get(older).isAtEnd() && compare(older, first) == 0) {
        readers.get(older).take();
      }
    }
    readers.get(first).take();
  }

  /** The runs without the items that were taken. Each empty one comes only once. */
  List<SortedRun> rests() {
    Check.that(areReady(), "a table ends where the next item of each run is known");
    List<SortedRun> rests = new ArrayList<>();
    readers.forEach(reader -> rests.add(reader.rest()));
    readers.removeIf(RunReader::isAtEnd);
    return rests;
  }
}
