package io.apexkv.kernel.store.lsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The eviction policy of the block cache. */
final class BlockCacheTest {
  private static final int BLOCK_BYTES = 100;

  private int chunksLeft = 4;

  @Test
  void prefetchedBlocksDoNotEvictAHotBlock() {
    BlockCache cache = new BlockCache(() -> chunksLeft-- > 0 ? ByteBuffer.allocate(1024) : null);
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    cache.add(1, 0, block, 0, BLOCK_BYTES);
    for (int offset = 1; offset < 200; offset++) {
      cache.add(1, offset, block, 0, BLOCK_BYTES);
      assertNotEquals(BlockCache.NONE, cache.find(1, offset));
      assertNotEquals(BlockCache.NONE, cache.find(1, 0));
    }
    assertEquals(BlockCache.NONE, cache.find(1, 1));
  }

  @Test
  void anIndexBlockOutlivesADataBlockButIsEvictedOnceUnused() {
    BlockCache cache = new BlockCache(() -> chunksLeft-- > 0 ? ByteBuffer.allocate(1024) : null);
    addBlocks(cache, 1, 16);
    cache.prioritize(cache.find(1, 0));
    assertNotEquals(BlockCache.NONE, cache.find(1, 1));

    addBlocks(cache, 1000, 100); // three rounds
    assertEquals(BlockCache.NONE, cache.find(1, 1));
    assertNotEquals(BlockCache.NONE, cache.find(1, 0));

    cache.prioritize(cache.find(1, 0));
    addBlocks(cache, 2000, 200);
    assertEquals(BlockCache.NONE, cache.find(1, 0));
  }

  private static void addBlocks(BlockCache cache, long sequence, int count) {
    for (int offset = 0; offset < count; offset++) {
      cache.add(sequence, offset, ByteBuffer.allocate(BLOCK_BYTES), 0, BLOCK_BYTES);
    }
  }
}
