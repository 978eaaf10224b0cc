package io.apexkv.kernel.store;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;

/**
 * A buddy allocator over the chunks of {@link Memory} (Knowlton, <i>A Fast Storage Allocator</i>,
 * CACM 8(10), 1965): blocks of 16 KiB times two to the power of their <i>order</i>, up to a whole
 * chunk. A free block merges with its buddy as soon as both are free, so a chunk whose blocks have
 * all come back is whole again.
 *
 * <p>An <i>address</i> is a chunk's number (from 1) in the upper half of a long and an offset in
 * the lower, so 0 is no address. A <i>block number</i> counts the smallest blocks of all chunks; a
 * larger block has the number of its first.
 *
 * <p>Chunks are taken from the memory when they are needed, and go back when nothing is in them.
 * Beyond its share they are {@linkplain Memory#takeOverflow overflow}, so no allocation fails.
 */
final class Blocks {

  /** No address. */
  static final long NONE = 0;

  /** Size of the smallest block. */
  static final int BLOCK_BYTES = MemoryPools.PAGE_BYTES;

  private static final int BLOCK_SHIFT = Integer.numberOfTrailingZeros(BLOCK_BYTES);
  private static final byte NOT_FREE = -1;

  private final Memory memory;
  private int mostChunks;
  private final int topOrder;

  /** By number; number 0 is never used. */
  private @Nullable ByteBuffer[] chunks = new @Nullable ByteBuffer[2];

  private int heldChunks;

  /** The numbers of those that are overflow. */
  private final BitSet overflow = new BitSet();

  private int overflowChunks;
  private long usedBlocks;

  /** By order: the first of a doubly linked list of free blocks, or 0. */
  private final int[] freeHead;

  /** By order: the length of that list. */
  private final int[] freeCount;

  /** By block number: the order of the free block that begins there, or NOT_FREE. */
  private byte[] freeOrder = new byte[0];

  private int[] next = new int[0];
  private int[] previous = new int[0];

  /** Blocks in at most so many chunks of the memory. */
  Blocks(Memory memory, int mostChunks) {
    int chunkBytes = memory.chunkBytes();
    Check.that(Integer.bitCount(chunkBytes) == 1, "a chunk is a power of two", chunkBytes);
    Check.that(chunkBytes >= BLOCK_BYTES, "a chunk holds a block", chunkBytes);
    this.memory = memory;
    this.mostChunks = mostChunks;
    topOrder = Integer.numberOfTrailingZeros(chunkBytes) - BLOCK_SHIFT;
    freeHead = new int[topOrder + 1];
    freeCount = new int[topOrder + 1];
  }

  /** Its share is so many chunks from now on. */
  void growTo(int chunks) {
    mostChunks = chunks;
  }

  static int offset(long address) {
    return (int) address;
  }

  /** The order of a whole chunk. */
  int topOrder() {
    return topOrder;
  }

  /** Chunks taken from the memory and not given back. */
  int heldChunks() {
    return heldChunks;
  }

  /** Held chunks of which nothing is allocated. */
  int emptyChunks() {
    return freeCount[topOrder];
  }

  /** The chunk that an address points into. */
  ByteBuffer chunk(long address) {
    ByteBuffer chunk = chunks[(int) (address >>> 32)];
    if (chunk == null) {
      throw new InvariantViolation("an address points into a held chunk");
    }
    return chunk;
  }

  int blockNumber(long address) {
    return ((int) (address >>> 32) << topOrder) + (offset(address) >>> BLOCK_SHIFT);
  }

  long address(int block) {
    int chunk = block >>> topOrder;
    int index = block - (chunk << topOrder);
    return (long) chunk << 32 | (long) index << BLOCK_SHIFT;
  }

  /** How many of them are overflow. */
  int overflowChunks() {
    return overflowChunks;
  }

  /** Chunks of its share that it has no need of yet. */
  int untakenChunks() {
    return Math.max(0, mostChunks - heldChunks);
  }

  /**
   * Bytes of its share that are not allocated; negative if more is. A machine may turn out to have
   * less memory than it was said to have.
   */
  long freeBytes() {
    long shareChunks = Math.min(mostChunks, heldChunks - overflowChunks + memory.available());
    return ((shareChunks << topOrder) - usedBlocks) * BLOCK_BYTES;
  }

  /** Allocates a block, whose content is arbitrary. */
  long allocate(int order) {
    int found = order;
    while (found <= topOrder && freeCount[found] == 0) {
      found++;
    }
    if (found > topOrder) {
      takeChunk();
      found = topOrder;
    }
    int block = freeHead[found];
    unlink(block);
    while (found > order) {
      found--;
      link(block + (1 << found), found);
    }
    usedBlocks += 1 << order;
    return address(block);
  }

  /** Gives a block back; of the chunks of its share that are empty then, one is kept. */
  void free(long address, int order) {
    int block = blockNumber(address);
    Check.that(freeOrder[block] == NOT_FREE, "a freed block was in use", block);
    usedBlocks -= 1 << order;
    int merged = order;
    while (merged < topOrder && freeOrder[block ^ (1 << merged)] == merged) {
      int buddy = block ^ (1 << merged);
      unlink(buddy);
      block = Math.min(block, buddy);
      merged++;
    }
    link(block, merged);
    if (merged == topOrder && (emptyChunks() > 1 || overflow.get(block >>> topOrder))) {
      giveChunk(block);
    }
  }

  private void takeChunk() {
    int number = 1;
    while (number < chunks.length && chunks[number] != null) {
      number++;
    }
    if (number >= chunks.length) {
      chunks = Arrays.copyOf(chunks, 2 * chunks.length);
    }
    ByteBuffer chunk = heldChunks - overflowChunks < mostChunks ? memory.take() : null;
    overflow.set(number, chunk == null);
    overflowChunks += chunk == null ? 1 : 0;
    chunks[number] = chunk == null ? memory.takeOverflow() : chunk;
    heldChunks++;
    int blocks = Math.multiplyExact(chunks.length, 1 << topOrder);
    if (blocks > freeOrder.length) {
      int old = freeOrder.length;
      freeOrder = Arrays.copyOf(freeOrder, blocks);
      Arrays.fill(freeOrder, old, blocks, NOT_FREE);
      next = Arrays.copyOf(next, blocks);
      previous = Arrays.copyOf(previous, blocks);
    }
    link(number << topOrder, topOrder);
  }

  private void giveChunk(int block) {
    int number = block >>> topOrder;
    ByteBuffer chunk = chunk(address(block));
    unlink(block);
    chunks[number] = null;
    heldChunks--;
    if (overflow.get(number)) {
      overflow.clear(number);
      overflowChunks--;
      memory.giveOverflow(chunk);
    } else {
      memory.give(chunk);
    }
  }

  private void link(int block, int order) {
    int second = freeHead[order];
    next[block] = second;
    previous[block] = 0;
    if (second != 0) {
      previous[second] = block;
    }
    freeHead[order] = block;
    freeCount[order]++;
    freeOrder[block] = (byte) order;
  }

  private void unlink(int block) {
    int order = freeOrder[block];
    if (previous[block] == 0) {
      freeHead[order] = next[block];
    } else {
      next[previous[block]] = next[block];
    }
    if (next[block] != 0) {
      previous[next[block]] = previous[block];
    }
    freeCount[order]--;
    freeOrder[block] = NOT_FREE;
  }

  void audit() {
    long blocks = usedBlocks;
    for (int order = 0; order <= topOrder; order++) {
      int count = 0;
      for (int block = freeHead[order]; block != 0; block = next[block]) {
        count += freeOrder[block] == order ? 1 : 0;
      }
      Check.that(count == freeCount[order], "free blocks add up", order);
      blocks += (long) count << order;
    }
    Check.that(blocks == (long) heldChunks << topOrder, "each block is free or used", blocks);
    Check.that(overflowChunks == overflow.cardinality(), "overflow chunks add up");
  }
}
