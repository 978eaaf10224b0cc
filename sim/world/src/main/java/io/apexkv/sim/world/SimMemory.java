package io.apexkv.sim.world;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A kernel's chunks, from a pool that all processes of a world share. New chunks contain arbitrary
 * bytes. When a chunk is given back, its beginning is overwritten at once, so that code that still
 * reads it is found. The chunks of a dead kernel are reclaimed. Its writes in flight are not
 * harmed, because the simulated disk took their bytes at submission.
 */
final class SimMemory implements Memory {

  /** Chunks that nobody holds. */
  static final class Pool {
    private final int chunkBytes;
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

    /** The most that any kernel has held beyond its budget. */
    int mostOverflowChunks;

    Pool(int chunkBytes) {
      this.chunkBytes = chunkBytes;
    }
  }

  private static final byte[] POISON = poison();

  private final Pool pool;
  private int budgetChunks;
  private final List<ByteBuffer> taken = new ArrayList<>();
  private final List<ByteBuffer> overflow = new ArrayList<>();
  private final List<ByteBuffer> temporary = new ArrayList<>();

  SimMemory(Pool pool, int budgetChunks) {
    this.pool = pool;
    this.budgetChunks = budgetChunks;
  }

  @Override
  public int chunkBytes() {
    return pool.chunkBytes;
  }

  @Override
  public void extend(int chunks) {
    budgetChunks += chunks;
  }

  @Override
  public int available() {
    return budgetChunks - taken.size();
  }

  @Override
  public @Nullable ByteBuffer take() {
    return available() == 0 ? null : takeInto(taken);
  }

  @Override
  public ByteBuffer takeOverflow() {
    pool.mostOverflowChunks = Math.max(pool.mostOverflowChunks, overflow.size() + 1);
    return takeInto(overflow);
  }

  private ByteBuffer takeInto(List<ByteBuffer> held) {
    ByteBuffer chunk = pool.free.pollLast();
    if (chunk == null) {
      chunk = ByteBuffer.allocate(pool.chunkBytes);
      Arrays.fill(chunk.array(), POISON[0]);
    }
    held.add(chunk);
    return chunk;
  }

  @Override
  public void give(ByteBuffer chunk) {
    giveFrom(taken, chunk);
  }

  @Override
  public ByteBuffer takeTemporary() {
    return takeInto(temporary);
  }

  @Override
  public void giveTemporary(ByteBuffer chunk) {
    giveFrom(temporary, chunk);
  }

  @Override
  public void giveOverflow(ByteBuffer chunk) {
    giveFrom(overflow, chunk);
  }

  @SuppressWarnings("ReferenceEquality") // two chunks with equal content are two chunks
  private void giveFrom(List<ByteBuffer> held, ByteBuffer chunk) {
    for (int i = held.size() - 1; i >= 0; i--) {
      if (held.get(i) == chunk) {
        held.set(i, held.getLast());
        held.removeLast();
        putBack(chunk);
        return;
      }
    }
    Check.that(false, "a chunk that is given back was taken");
  }

  /** The kernel is dead: everything comes back. */
  void reclaim() {
    taken.forEach(this::putBack);
    taken.clear();
    overflow.forEach(this::putBack);
    overflow.clear();
    temporary.forEach(this::putBack);
    temporary.clear();
  }

  private void putBack(ByteBuffer chunk) {
    chunk.clear();
    chunk.put(0, POISON);
    pool.free.addLast(chunk);
  }

  private static byte[] poison() {
    byte[] bytes = new byte[4096];
    Arrays.fill(bytes, (byte) 0xDB);
    return bytes;
  }
}
