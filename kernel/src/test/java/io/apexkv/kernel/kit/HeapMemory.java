package io.apexkv.kernel.kit;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Chunks on the heap under a budget. They are counted, and full of garbage when they are taken and
 * once they are given back. Chunks that were given back are taken again, so that a warm kernel
 * allocates none.
 */
public final class HeapMemory implements Memory {

  /** The smallest chunk that a kernel takes. */
  public static final int CHUNK_BYTES = 64 << 10;

  private static final long GARBAGE = 0xDEAD_BEEF_DEAD_BEEFL;

  private final int chunkBytes;
  private final List<ByteBuffer> taken = new ArrayList<>();
  private final List<ByteBuffer> given = new ArrayList<>();
  private int overflow;
  private int chunks;
  private int extension;
  private int most = Integer.MAX_VALUE;

  /** So many chunks of {@link #CHUNK_BYTES}. */
  public HeapMemory(int chunks) {
    this(CHUNK_BYTES, chunks);
  }

  /** So many chunks of another size. */
  public HeapMemory(int chunkBytes, int chunks) {
    this.chunkBytes = chunkBytes;
    this.chunks = chunks;
  }

  /** Changes the budget. */
  public void resize(int newChunks) {
    chunks = newChunks;
  }

  /** From now on it gives no more than so many chunks, as it finds out when they are taken. */
  public void givesAtMost(int newMost) {
    most = newMost;
  }

  /** The kernel that took chunks is dead. */
  public void reclaim() {
    taken.clear();
    extension = 0;
    overflow = 0;
  }

  /** Chunks that were taken and not given back. */
  public int taken() {
    return taken.size();
  }

  /** The same beyond the budget. */
  public int overflow() {
    return overflow;
  }

  @Override
  public ByteBuffer takeOverflow() {
    overflow++;
    return spoiled(ByteBuffer.allocate(chunkBytes));
  }

  @Override
  public void giveOverflow(ByteBuffer chunk) {
    overflow--;
    spoiled(chunk);
  }

  @Override
  public int chunkBytes() {
    return chunkBytes;
  }

  @Override
  public void extend(int more) {
    extension += more;
  }

  @Override
  public int available() {
    return taken.size() >= most ? 0 : Math.max(0, chunks + extension - taken.size());
  }

  @Override
  public @Nullable ByteBuffer take() {
    if (available() == 0) {
      return null;
    }
    ByteBuffer chunk =
        given.isEmpty() ? spoiled(ByteBuffer.allocate(chunkBytes)) : given.removeLast();
    taken.add(chunk);
    return chunk;
  }

  /** By identity: equal contents do not make it the same chunk. */
  @Override
  @SuppressWarnings("ReferenceEquality")
  public void give(ByteBuffer chunk) {
    for (int i = taken.size() - 1; i >= 0; i--) {
      if (taken.get(i) == chunk) {
        taken.remove(i);
        given.add(spoiled(chunk));
        return;
      }
    }
    throw new AssertionError("only a taken chunk is given back");
  }

  private static ByteBuffer spoiled(ByteBuffer chunk) {
    for (int offset = 0; offset < chunk.capacity(); offset += Long.BYTES) {
      chunk.putLong(offset, GARBAGE);
    }
    return chunk;
  }
}
