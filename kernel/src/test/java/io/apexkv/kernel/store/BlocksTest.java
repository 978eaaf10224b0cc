package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class BlocksTest {

  private static final int CHUNK_BYTES = 256 << 10;
  private static final int TOP_ORDER = 4;

  private record Block(long address, int order) {
    boolean overlaps(Block other) {
      long end = address + ((long) Blocks.BLOCK_BYTES << order);
      long otherEnd = other.address + ((long) Blocks.BLOCK_BYTES << other.order);
      return address < otherEnd && other.address < end;
    }
  }

  @Property(tries = 200)
  void blocksNeverOverlapAndMergeToWholeChunksAgain(@ForAll long seed) {
    Prng prng = new Prng(seed);
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 8);
    Blocks blocks = new Blocks(memory, memory.available());
    List<Block> allocated = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      int order = (int) prng.below(TOP_ORDER + 1);
      long address = prng.chance(1, 2) ? blocks.allocate(order) : Blocks.NONE;
      if (address != Blocks.NONE) {
        Block block = new Block(address, order);
        assertEquals(0, Blocks.offset(block.address) % (Blocks.BLOCK_BYTES << order));
        assertTrue(allocated.stream().noneMatch(block::overlaps), "blocks overlap");
        allocated.add(block);
      } else if (!allocated.isEmpty()) {
        Block block = allocated.remove((int) prng.below(allocated.size()));
        blocks.free(block.address, block.order);
      }
    }
    allocated.forEach(block -> blocks.free(block.address, block.order));
    assertEquals(blocks.heldChunks(), blocks.emptyChunks());
    assertTrue(memory.taken() <= 1, "one chunk is kept");
    assertEquals(0, memory.overflow());
    assertEquals(8 * CHUNK_BYTES, blocks.freeBytes());
  }

  @Test
  void whatIsBeyondItsShareIsOverflowAndGoesBackAtOnce() {
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 9);
    Blocks blocks = new Blocks(memory, 2);
    assertNotEquals(Blocks.NONE, blocks.allocate(TOP_ORDER));
    assertNotEquals(Blocks.NONE, blocks.allocate(TOP_ORDER));
    long beyond = blocks.allocate(0);
    assertEquals(7, memory.available());
    assertEquals(1, memory.overflow());
    assertEquals(-Blocks.BLOCK_BYTES, blocks.freeBytes());
    blocks.free(beyond, 0);
    assertEquals(0, memory.overflow());
  }

  @Test
  void emptyChunksAreGivenBackButForOne() {
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 9);
    Blocks blocks = new Blocks(memory, 9);
    long[] chunks = new long[5];
    Arrays.setAll(chunks, i -> blocks.allocate(TOP_ORDER));
    assertEquals(5, memory.taken());
    for (long chunk : chunks) {
      blocks.free(chunk, TOP_ORDER);
    }
    assertEquals(1, memory.taken());
  }

  @Test
  void aGivenChunksNumberIsUsedAgain() {
    Blocks blocks = new Blocks(new HeapMemory(CHUNK_BYTES, 3), 3);
    for (int round = 0; round < 1000; round++) {
      long[] chunks = new long[3];
      Arrays.setAll(chunks, i -> blocks.allocate(TOP_ORDER));
      for (long chunk : chunks) {
        blocks.free(chunk, TOP_ORDER);
      }
    }
    assertTrue(blocks.blockNumber(blocks.allocate(0)) < 4 << TOP_ORDER);
  }
}
