package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.store.ValueRef;
import java.util.Arrays;

/** The keys that recovered SSTables have in a newer version than the salvaged snapshot. */
public final class NewerKeys {

  /** Bounds the heap. A further key may keep the snapshot's older value. */
  private static final int MAX_HASHES = 4 << 20;

  private long[] hashes = new long[16];
  private int count;
  private int tableStart;
  private boolean isSorted;

  /** Adds a key of the current table. */
  public void add(ValueRef item) {
    if (count < MAX_HASHES) {
      hashes = count < hashes.length ? hashes : Arrays.copyOf(hashes, 2 * count);
      hashes[count++] = CountingKeyFilter.hash(item.buffer(), item.item());
      isSorted = false;
    }
  }

  /** Forgets the keys of the current table, unless the salvage keeps that table. */
  public void endTable(boolean isKept) {
    count = isKept ? count : tableStart;
    tableStart = count;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Whether an item of the snapshot must be skipped, because it would shadow a newer value. */
  boolean supersedes(ValueRef item) {
    if (!isSorted) {
      Arrays.sort(hashes, 0, count);
      isSorted = true;
    }
    long hash = CountingKeyFilter.hash(item.buffer(), item.item());
    return Arrays.binarySearch(hashes, 0, count, hash) >= 0
        || (count == MAX_HASHES && item.isTombstone());
  }
}
