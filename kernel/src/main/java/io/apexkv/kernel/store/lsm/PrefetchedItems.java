package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.BloomFilter;
import io.apexkv.kernel.store.lsm.version.LsmVersion;

/**
 * A direct-mapped table of where recent prefetches found their items. It saves the lookup that
 * follows a prefetch from searching all runs again.
 */
final class PrefetchedItems {
  private static final int SLOTS = 2048;

  private record Location(long hash, Object version, long sequence, int block, int position) {}

  private final @Nullable Location[] slots = new @Nullable Location[SLOTS];

  /** Records a key's newest item in a version: its table, its block, and its position there. */
  void add(long hash, LsmVersion version, long sequence, int block, int position) {
    slots[Math.floorMod(hash, SLOTS)] =
        new Location(hash, version.identity, sequence, block, position);
  }

  /** Points at a recorded item if its block is still cached. The caller must compare the keys. */
  boolean find(long hash, LsmVersion version, BlockCache cache, ValueRef item) {
    Location known = slots[Math.floorMod(hash, SLOTS)];
    if (known == null || known.hash != hash || !known.version.equals(version.identity)) {
      return false;
    }
    long address = cache.find(known.sequence, known.block);
    if (address != BlockCache.NONE) {
      item.set(cache.buffer(address), BlockCache.offset(address) + known.position);
    }
    return address != BlockCache.NONE;
  }

  /** Checks a version's locations against its tables and the cached blocks. */
  void audit(LsmVersion version, BlockCache cache) {
    ValueRef item = new ValueRef();
    for (int i = 0; i < SLOTS && !version.isEmpty(); i++) {
      Location known = slots[i];
      if (known == null || !known.version.equals(version.identity)) {
        continue;
      }
      Check.that(version.find(known.sequence) != null, "a prefetched item's table is live");
      long address = cache.peek(known.sequence, known.block);
      if (address != BlockCache.NONE) {
        item.set(cache.buffer(address), BlockCache.offset(address) + known.position);
        Check.that(
            BloomFilter.hash(item.buffer(), item.keyOffset(), item.keyLength()) == known.hash,
            "a prefetched location leads to its key");
      }
    }
  }
}
