package io.apexkv.server.disk;

import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.log.NodeLogger;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;

/**
 * The kernel's memory in a real node: direct buffers outside the heap, which a disk transfers as
 * they are. Chunks are kept for the next taker. Used by one thread.
 *
 * <p>The memory is allocated in large regions, so that the system can use huge pages (the launcher
 * asks glibc for them). A large store's items are spread over all its memory, and huge pages need
 * fewer page table entries. Another thread allocates each region shortly before it is needed:
 * clearing a region takes milliseconds, and longer with huge pages.
 */
public final class DirectMemory implements Memory {

  private static final Logger LOG = NodeLogger.of(DirectMemory.class);

  private static final int REGION_BYTES = 16 << 20;

  /** Below this, memory grows by single chunks, so that a node with little data stays small. */
  private static final int SMALL_NODE_BYTES = 64 << 20;

  /** With so few free chunks the next region is begun; a busy node takes one in 50 ms. */
  private static final int FEW = 1;

  private final int chunkBytes;
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

  /** Chunks of the budget that no region has, the next one's included. */
  private int unallocated;

  private int taken;
  private final Overflow overflow;

  private @Nullable CompletableFuture<ByteBuffer> nextRegion;

  /** Null if the garbage collector frees the regions. */
  private @Nullable Arena arena;

  /** Memory whose overflow has no files. */
  public DirectMemory(int chunkBytes, long budgetBytes) {
    this(chunkBytes, budgetBytes, null);
  }

  /**
   * @param chunkBytes size of a chunk: a power of two, at least 64 KiB
   * @param budgetBytes the most that {@link #take} gives; a rest smaller than a chunk is not used
   * @param folder for the files of the {@link Overflow}
   */
  public DirectMemory(int chunkBytes, long budgetBytes, @Nullable Path folder) {
    if (Integer.bitCount(chunkBytes) != 1 || chunkBytes < 64 << 10) {
      throw new IllegalArgumentException(
          "a chunk is a power of two of at least 65536 bytes, but got " + chunkBytes);
    }
    this.chunkBytes = chunkBytes;
    overflow = new Overflow(chunkBytes, folder);
    this.unallocated = Math.toIntExact(budgetBytes / chunkBytes);
  }

  @Override
  public int chunkBytes() {
    return chunkBytes;
  }

  @Override
  public void extend(int chunks) {
    unallocated += chunks;
  }

  @Override
  public int available() {
    return free.size() + unallocated;
  }

  @Override
  public @Nullable ByteBuffer take() {
    if (free.isEmpty() && unallocated > 0) {
      addRegion();
    }
    ByteBuffer chunk = free.pollLast();
    taken += chunk == null ? 0 : 1;
    if (arena == null && free.size() <= FEW && unallocated > 0 && nextRegion == null) {
      nextRegion = beginRegion();
    }
    return chunk;
  }

  private CompletableFuture<ByteBuffer> beginRegion() {
    Arena shared = arena;
    if (shared != null) {
      return CompletableFuture.supplyAsync(
          () -> shared.allocate(chunkBytes, ALIGNMENT_BYTES).asByteBuffer(), Runnable::run);
    }
    long regionBytes = takenBytes() < SMALL_NODE_BYTES ? chunkBytes : REGION_BYTES;
    int bytes = Math.min(unallocated, (int) Math.max(1, regionBytes / chunkBytes)) * chunkBytes;
    return CompletableFuture.supplyAsync(
        () -> allocate(bytes), task -> Thread.ofPlatform().daemon().name("memory").start(task));
  }

  /** Cuts the next region into chunks, waiting for it if need be. */
  private void addRegion() {
    CompletableFuture<ByteBuffer> begun = nextRegion == null ? beginRegion() : nextRegion;
    nextRegion = null;
    try {
      ByteBuffer region = begun.join();
      for (int end = region.capacity(); end > 0; end -= chunkBytes) {
        free.addLast(region.slice(end - chunkBytes, chunkBytes));
        unallocated--;
      }
    } catch (CompletionException machineHasLess) {
      LOG.error(
          "the machine, or -XX:MaxDirectMemorySize, gives less memory than the budget: {}",
          String.valueOf(machineHasLess.getCause()));
      unallocated = 0;
    }
  }

  @Override
  public void give(ByteBuffer chunk) {
    Check.that(chunk.capacity() == chunkBytes, "only chunks are given back", chunk.capacity());
    free.addLast(chunk);
    taken--;
  }

  @Override
  public ByteBuffer takeOverflow() {
    return overflow.allocate();
  }

  @Override
  public void giveOverflow(ByteBuffer chunk) {
    overflow.release(chunk);
  }

  /**
   * Before the first {@link #take}, for a node that shares its process. Memory then grows by single
   * chunks on demand, does not count against {@code -XX:MaxDirectMemorySize}, and must be
   * {@linkplain #release released}.
   */
  @SuppressWarnings("MustBeClosedChecker") // release() closes it
  public void useArena() {
    arena = Arena.ofShared();
  }

  /** Frees all chunks after {@link #useArena}; otherwise does nothing. No I/O may use them. */
  public void release() {
    if (arena != null) {
      overflow.close();
      arena.close();
    }
  }

  /** Bytes of the chunks that were taken and not given back. */
  public long takenBytes() {
    return (long) taken * chunkBytes;
  }

  /** A direct buffer of this many bytes whose address is a multiple of 4,096. */
  static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocateDirect(bytes + ALIGNMENT_BYTES - 1).alignedSlice(ALIGNMENT_BYTES);
  }
}
