package io.apexkv.server.disk;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.log.NodeLogger;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import org.slf4j.Logger;

/**
 * Allocates memory chunks beyond the kernel's budget. Each is a memory-mapped, unlinked file. So
 * the OS can page it out, it can't trigger the OOM killer, and a crash leaves nothing behind.
 *
 * <p>The first few chunks are anonymous memory, because a little overflow is common and may last.
 * So are chunks for which the disk lacks free space: a committed entry must not wait.
 */
final class Overflow {

  private static final Logger LOG = NodeLogger.of(Overflow.class);

  /** The number of chunks allocated in memory before files are used. */
  static final int IN_MEMORY = 4;

  /** The disk space that overflow files leave free. A node needs some space to delete keys. */
  private static final long RESERVED_DISK_BYTES = 1L << 30;

  private final int chunkBytes;
  private final @Nullable Path folder;
  private final IdentityHashMap<ByteBuffer, Arena> mapped = new IdentityHashMap<>();
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
  private final Arena anonymous = Arena.ofShared();
  private int inMemory;
  private boolean hasWarned;

  /** The most recently released mapped chunk, kept for reuse by the next entry. */
  private @Nullable ByteBuffer spare;

  /**
   * @param folder where to create the files; null to use only memory
   */
  Overflow(int chunkBytes, @Nullable Path folder) {
    this.chunkBytes = chunkBytes;
    this.folder = folder;
  }

  ByteBuffer allocate() {
    if (!free.isEmpty()) {
      return free.removeLast();
    }
    ByteBuffer chunk = spare;
    spare = null;
    if (chunk == null && folder != null && inMemory >= IN_MEMORY) {
      chunk = map(folder);
    }
    if (chunk == null) {
      inMemory++;
      return anonymous.allocate(chunkBytes, Long.BYTES).asByteBuffer();
    }
    return chunk;
  }

  /** Zero-fills the file first, because a store into a hole would fault on a full disk. */
  @SuppressWarnings("MustBeClosedChecker") // the arena is closed with its chunk
  private @Nullable ByteBuffer map(Path into) {
    try (FileChannel file =
        FileChannel.open(
            into.resolve("overflow.tmp"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      if (into.toFile().getUsableSpace() < RESERVED_DISK_BYTES + chunkBytes) {
        throw new IOException("less than 1 GiB is free");
      }
      ByteBuffer zeros = ByteBuffer.allocate(Math.min(chunkBytes, 64 << 10));
      for (long written = 0; written < chunkBytes; ) {
        written += file.write(zeros.clear(), written);
      }
      Arena arena = Arena.ofShared();
      ByteBuffer chunk =
          file.map(FileChannel.MapMode.READ_WRITE, 0, chunkBytes, arena).asByteBuffer();
      mapped.put(chunk, arena);
      return chunk;
    } catch (IOException refused) {
      if (!hasWarned) {
        hasWarned = true;
        LOG.warn(
            "what does not fit into --memory stays in memory, because {} takes no file for it: {}."
                + " Make room there, or raise --memory",
            into,
            refused.getMessage());
      }
      return null;
    }
  }

  void release(ByteBuffer chunk) {
    if (!mapped.containsKey(chunk)) {
      free.addLast(chunk);
      return;
    }
    Arena unneeded = mapped.remove(spare);
    if (unneeded != null) {
      unneeded.close();
    }
    spare = chunk;
  }

  /** How many overflow files occupy disk space. */
  int files() {
    return mapped.size();
  }

  /** Frees all chunks, including those in use. */
  void close() {
    mapped.values().forEach(Arena::close);
    mapped.clear();
    anonymous.close();
  }
}
