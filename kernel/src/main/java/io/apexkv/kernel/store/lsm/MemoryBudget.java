package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.Slabs;
import java.nio.ByteBuffer;

/**
 * Divides the data memory between the memtables and the block cache. A node without tables has no
 * cache. With tables, the cache borrows up to half of the memory, and returns it on demand.
 */
final class MemoryBudget {
  /** The cache's index lies on the heap. */
  private static final long MAX_CACHE_BYTES = 2L << 30;

  /** About what a key takes in memory besides its item. */
  private static final int KEY_BYTES = 58;

  private final Memory memory;
  private final Slabs slabs;
  private final BlockCache cache = new BlockCache(this::chunkForCache);
  private final boolean borrows;
  private long tableBytes;

  /**
   * @param borrows false if the cache shall keep to its own chunk
   */
  MemoryBudget(Memory memory, Slabs slabs, boolean borrows) {
    this.memory = memory;
    this.slabs = slabs;
    this.borrows = borrows;
  }

  /** Estimates the memtable memory of some items. */
  static long bytesInMemory(long items, long itemBytes) {
    return itemBytes + items * KEY_BYTES;
  }

  /**
   * Allocates a chunk beyond the node's budget, because tables are needed most when memory is full.
   */
  ByteBuffer extraChunk() {
    memory.extend(1);
    ByteBuffer chunk = memory.take();
    return chunk != null ? chunk : ByteBuffer.allocate(memory.chunkBytes());
  }

  BlockCache cache() {
    return cache;
  }

  long cacheBytes() {
    return (long) cache.chunks() * memory.chunkBytes();
  }

  /** The memory available to memtables and cache together. */
  long poolBytes() {
    return slabs.mostBytes() + lentBytes() - slabs.reservedBytes();
  }

  long lentBytes() {
    return Math.max(0, cacheBytes() - memory.chunkBytes());
  }

  void setTableBytes(long bytes) {
    tableBytes = bytes;
  }

  private long cacheTargetBytes() {
    return borrows ? Math.min(Math.min(tableBytes, MAX_CACHE_BYTES), poolBytes() / 2) : 0;
  }

  /** What the memtables should not exceed, as {@link #bytesInMemory} counts. */
  long memtableBytes() {
    return (poolBytes() - cacheTargetBytes()) / 8 * 7;
  }

  /** Whether the memtables hold seven eighths of the pool, however little is in them. */
  boolean isTight() {
    return slabs.bytesAboveReserve() + lentBytes() < poolBytes() / 8;
  }

  private @Nullable ByteBuffer chunkForCache() {
    if (cache.chunks() == 0) {
      return extraChunk();
    }
    if (cacheBytes() >= cacheTargetBytes()
        || slabs.bytesAboveReserve() - memory.chunkBytes() < poolBytes() / 8) {
      return null;
    }
    return slabs.lendChunk();
  }

  /**
   * Takes a chunk from the cache if the memtables need it, or if the tables have shrunk.
   *
   * @param isWanted whether a request for memory is pending
   */
  boolean shrinkCache(boolean isWanted) {
    if (cache.chunks() <= 1) {
      return false;
    }
    boolean takes =
        isWanted
            || lentBytes() > cacheTargetBytes()
            || slabs.bytesAboveReserve() < poolBytes() / 16;
    if (takes) {
      slabs.takeBack(cache.shrink());
    }
    return takes;
  }

  boolean hasLent() {
    return cache.chunks() > 1;
  }
}
