package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;

/** Tracks which keys may have been in the unreadable part of a snapshot. */
final class UnreadKeys {

  /** Bounds the heap. A further readable key is only known as such while it is in the memtable. */
  private static final int MAX_HASHES = 4 << 20;

  private final CountingKeyFilter filter;
  private final long[] readHashes;
  private int hashes;
  private long unread;

  UnreadKeys(CountingKeyFilter filter, long items) {
    this.filter = filter;
    unread = items;
    readHashes = new long[(int) Math.min(items, MAX_HASHES)];
  }

  void markRead(ByteBuffer buffer, int item) {
    long hash = CountingKeyFilter.hash(buffer, item);
    filter.add(hash, -1);
    unread--;
    if (hashes < readHashes.length && !Items.isRow(buffer, item)) {
      readHashes[hashes++] = hash;
    }
  }

  long count() {
    return unread;
  }

  /**
   * Matches every lost key. If the filter is missing or overflows, that is any key not read.
   *
   * @param lacksTables whether whole SSTables are lost, whose keys the filter does not know
   */
  Predicate<ValueRef> matcher(boolean lacksTables) {
    if (unread == 0) {
      return _ -> false;
    }
    Arrays.sort(readHashes, 0, hashes);
    boolean isFilterValid = !lacksTables && filter.holds(unread);
    return item -> {
      long hash = CountingKeyFilter.hash(item.buffer(), item.item());
      return (!isFilterValid || filter.mayContain(hash))
          && Arrays.binarySearch(readHashes, 0, hashes, hash) < 0;
    };
  }
}
