package io.apexkv.server.disk;

import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunks that a kernel takes beyond its budget. Each is a mapped file without a name. So the
 * system can page it out, no memory limit kills the process for it, and a crash leaves nothing.
 *
 * <p>The first few are ordinary memory, because a little overflow is common and may last. So are
 * those for which the disk has no room to spare: a committed entry must not wait.
 */
final class Overflow {

  private static final Logger LOG = LoggerFactory.getLogger(Overflow.class);

  /** So many chunks need no file. */
  static final int IN_MEMORY = 4;

  /** Files leave so much of the disk free. A node needs its last room to delete keys. */
  private static final long SPARED_BYTES = 1L << 30;

  private final int chunkBytes;
  private final @Nullable Path folder;
  private final IdentityHashMap<ByteBuffer, Arena> mapped = new IdentityHashMap<>();
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
  private int inMemory;
  private boolean hasWarned;

  /** The mapped chunk that came back last. It stays, in case the next entry needs it again. */
  private @Nullable ByteBuffer spare;

  /** Its files are in a folder; it makes none if that is null. */
  Overflow(int chunkBytes, @Nullable Path folder) {
    this.chunkBytes = chunkBytes;
    this.folder = folder;
  }

  ByteBuffer take() {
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
      return Arena.global().allocate(chunkBytes, Long.BYTES).asByteBuffer();
    }
    return chunk;
  }

  /** The file is written first, because a store into a hole of a full disk would be a fault. */
  private @Nullable ByteBuffer map(Path into) {
    try (FileChannel file =
        FileChannel.open(
            into.resolve("overflow.tmp"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      if (into.toFile().getUsableSpace() < SPARED_BYTES + chunkBytes) {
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

  void give(ByteBuffer chunk) {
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

  /** How many files hold room on the disk. */
  int files() {
    return mapped.size();
  }
}
