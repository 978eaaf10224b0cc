package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import java.util.ArrayList;
import java.util.List;

/** Merges sorted runs in key order, and returns only the newest item of each key. */
final class MergingIterator {

  /** An iterator for each remaining run, newest first. */
  private final List<RunIterator> iterators = new ArrayList<>();

  private int first;

  MergingIterator(List<SortedRun> newestFirst, BlockReader reads, int chunkBytes) {
    // The iterators share half of the read buffer.
    int bytes = chunkBytes / Math.clamp(2L * newestFirst.size(), 8, 32) & -Sectors.BLOCK_BYTES;
    int readBytes = Sectors.payloadCapacity(Math.clamp(bytes, Sectors.BLOCK_BYTES, 256 << 10));
    newestFirst.forEach(run -> iterators.add(new RunIterator(run, reads, readBytes)));
  }

  boolean hasFailed() {
    boolean hasFailed = false;
    for (int i = 0; i < iterators.size(); i++) {
      hasFailed |= iterators.get(i).hasFailed();
    }
    return hasFailed;
  }

  /** Points at the next item, which may be a tombstone, without consuming it. */
  TableSource.Next peek(ValueRef item) {
    if (!areReady()) {
      return TableSource.Next.WAIT;
    }
    first = -1;
    for (int i = 0; i < iterators.size(); i++) {
      if (!iterators.get(i).isAtEnd() && (first < 0 || compare(i, first) < 0)) {
        first = i;
      }
    }
    if (first < 0) {
      return TableSource.Next.END;
    }
    item.set(iterators.get(first).item());
    return TableSource.Next.ITEM;
  }

  private boolean areReady() {
    boolean areReady = true;
    for (int i = 0; i < iterators.size(); i++) {
      areReady &= iterators.get(i).isAtEnd() || iterators.get(i).isReady();
    }
    return areReady;
  }

  private int compare(int one, int other) {
    ValueRef key = iterators.get(other).item();
    return iterators.get(one).item().compareKey(key.buffer(), key.keyOffset(), key.keyLength());
  }

  void advance() {
    for (int older = first + 1; older < iterators.size(); older++) {
      if (!iterators.get(older).isAtEnd() && compare(older, first) == 0) {
        iterators.get(older).advance();
      }
    }
    iterators.get(first).advance();
  }

  /** The unconsumed part of each run. An exhausted run is returned only once. */
  List<SortedRun> remainders() {
    Check.that(areReady(), "a table ends where the next item of each run is known");
    List<SortedRun> remainders = new ArrayList<>();
    iterators.forEach(reader -> remainders.add(reader.remainder()));
    iterators.removeIf(RunIterator::isAtEnd);
    return remainders;
  }
}
