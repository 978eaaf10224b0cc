package io.apexkv.kernel;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Copies of frames that have to wait: requests that may have to be sent again, and answers that
 * came before their turn. Each lies in linked blocks of a few chunks of memory, which are held
 * while there is any frame.
 *
 * <p>A quarter of the blocks is left to frames of one block, which every refusal is: so there is
 * nearly always room to say that there is no room.
 */
public final class KeptFrames {

  /** In place of a frame's number: there was no room. */
  public static final int NONE = -1;

  /** Longest frame that needs one block. */
  public static final int BLOCK_BYTES = 256;

  private final Memory memory;
  private final int blocksOfChunk;
  private final @Nullable ByteBuffer[] chunks;
  private int chunksTaken;

  /** By block: the next one of its frame, or of those that are free again; {@link #NONE} ends. */
  private int[] next = {};

  /** By the first block of each frame. */
  private int[] lengths = {};

  private int firstFree = NONE;

  /** Blocks from here on were not used since the chunks were taken. */
  private int fresh;

  private int used;

  /**
   * @param mostChunks of memory, taken when they are needed
   */
  public KeptFrames(Memory memory, int mostChunks) {
    this.memory = memory;
    blocksOfChunk = memory.chunkBytes() / BLOCK_BYTES;
    chunks = new @Nullable ByteBuffer[mostChunks];
  }

  /** Keeps a copy; answers the frame's number, or {@link #NONE} if there is no room. */
  public int add(ByteBuffer source, int offset, int length) {
    int blocks = Math.ceilDiv(length, BLOCK_BYTES);
    if (!hasRoom(blocks)) {
      return NONE;
    }
    int frame = NONE;
    int last = NONE;
    for (int copied = 0; copied < length; copied += BLOCK_BYTES) {
      int block = takeBlock();
      Bytes.copy(
          source,
          offset + copied,
          chunk(block),
          offset(block),
          Math.min(BLOCK_BYTES, length - copied));
      if (last == NONE) {
        frame = block;
      } else {
        next[last] = block;
      }
      last = block;
    }
    lengths[frame] = length;
    return frame;
  }

  /** Whether only the blocks for refusals are left. */
  public boolean isNearlyFull() {
    return used >= chunks.length * blocksOfChunk / 4 * 3;
  }

  /** Whether the blocks that are not for refusals hold a further frame of so many bytes. */
  public boolean fits(int length) {
    return used + Math.ceilDiv(length, BLOCK_BYTES) <= chunks.length * blocksOfChunk / 4 * 3;
  }

  /** The blocks of all frames. */
  public long usedBlocks() {
    return used;
  }

  /** Bytes of a frame. */
  public int length(int frame) {
    return lengths[frame];
  }

  /** Bytes of memory that a frame takes: whole blocks, also for a small one. */
  public int memoryBytes(int frame) {
    return memoryBytesOf(lengths[frame]);
  }

  /** The same for any frame of so many bytes. */
  public static int memoryBytesOf(int length) {
    return Math.ceilDiv(length, BLOCK_BYTES) * BLOCK_BYTES;
  }

  /** Copies a frame out; it stays. */
  public void copy(int frame, ByteBuffer target, int offset) {
    copy(frame, target, offset, lengths[frame]);
  }

  /** The same with only its first bytes. */
  public void copy(int frame, ByteBuffer target, int offset, int length) {
    int block = frame;
    for (int copied = 0; copied < length; copied += BLOCK_BYTES) {
      int bytes = Math.min(BLOCK_BYTES, length - copied);
      Bytes.copy(chunk(block), offset(block), target, offset + copied, bytes);
      block = next[block];
    }
  }

  /** Forgets a frame; its number may be used again. */
  public void remove(int frame) {
    int block = frame;
    while (block != NONE) {
      int following = next[block];
      next[block] = firstFree;
      firstFree = block;
      used--;
      block = following;
    }
    Check.that(used >= 0, "a frame is removed once", frame);
    if (used == 0) {
      giveBack();
    }
  }

  private boolean hasRoom(int blocks) {
    int all = chunks.length * blocksOfChunk;
    int left = all - used - blocks;
    if (left < (blocks > 1 ? all / 4 : 0)) {
      return false;
    }
    while (chunksTaken * blocksOfChunk - used < blocks) {
      ByteBuffer taken = memory.take();
      if (taken == null) {
        return false;
      }
      chunks[chunksTaken++] = taken;
    }
    int blocksTaken = chunksTaken * blocksOfChunk;
    if (next.length < blocksTaken) {
      next = Arrays.copyOf(next, blocksTaken);
      lengths = Arrays.copyOf(lengths, blocksTaken);
    }
    return true;
  }

  private int takeBlock() {
    int block = firstFree;
    if (block == NONE) {
      block = fresh++;
    } else {
      firstFree = next[block];
    }
    next[block] = NONE;
    used++;
    return block;
  }

  private void giveBack() {
    for (int i = 0; i < chunksTaken; i++) {
      memory.give(chunk(i * blocksOfChunk));
      chunks[i] = null;
    }
    chunksTaken = 0;
    firstFree = NONE;
    fresh = 0;
  }

  private ByteBuffer chunk(int block) {
    ByteBuffer chunk = chunks[block / blocksOfChunk];
    if (chunk == null) {
      throw new InvariantViolation("a block in use lies in a chunk that was taken");
    }
    return chunk;
  }

  private int offset(int block) {
    return block % blocksOfChunk * BLOCK_BYTES;
  }
}
