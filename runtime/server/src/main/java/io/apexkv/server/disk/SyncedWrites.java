package io.apexkv.server.disk;

import io.apexkv.kernel.FileContent;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A loop of durable writes, one after the other, into a file that was filled before, like the log's
 * batches. No durable system can be faster on this disk.
 */
public final class SyncedWrites {

  private static final String FILE_NAME = "synced-writes";
  private static final int FILE_BYTES = 64 << 20;

  private SyncedWrites() {}

  /**
   * What came of it.
   *
   * @param mode how the directory's writes become durable
   * @param writes how many there were
   * @param nanos how long they took together
   * @param slowestNanos how long the slowest took
   * @param cpuNanos user and system time that they took together
   */
  public record Result(DiskMode mode, long writes, long nanos, long slowestNanos, long cpuNanos) {

    /** Writes a second. */
    public double perSecond() {
      return writes * 1e9 / nanos;
    }
  }

  /**
   * Writes for a while.
   *
   * @param directory where; the file is deleted again
   * @param batchBytes bytes of each write, a multiple of 4,096, at most 64 MiB
   * @param nanos how long, at least
   */
  public static Result measure(Path directory, int batchBytes, long nanos) throws IOException {
    DiskCounters counters = new DiskCounters();
    DiskMode mode = DiskMode.of(directory);
    DiskMode.Opener opener = DiskMode.Opener.SYSTEM;
    Path path = create(directory, mode, counters);
    try (OpenFile file = new OpenFile(path, mode, opener, counters)) {
      return loop(file, mode, DirectMemory.allocate(batchBytes), nanos);
    } finally {
      Files.deleteIfExists(path); // a run that is ended deletes its directory at the same time
    }
  }

  /** Creates a filled file in a directory, and opens it for durable writes of aligned blocks. */
  public static FileChannel open(Path directory) throws IOException {
    DiskMode mode = DiskMode.of(directory);
    return DiskMode.Opener.SYSTEM.open(
        create(directory, mode, new DiskCounters()),
        mode.options(StandardOpenOption.WRITE, StandardOpenOption.DSYNC));
  }

  private static Path create(Path directory, DiskMode mode, DiskCounters counters)
      throws IOException {
    Path path = directory.resolve(FILE_NAME);
    Files.deleteIfExists(path);
    Creation creation =
        new Creation(
            directory,
            FILE_NAME,
            FILE_BYTES,
            FileContent.ZEROS,
            mode,
            DiskMode.Opener.SYSTEM,
            counters);
    while (!creation.step()) {
      // slice by slice
    }
    return path;
  }

  private static Result loop(OpenFile file, DiskMode mode, ByteBuffer batch, long nanos)
      throws IOException {
    int batchBytes = batch.capacity();
    ThreadMXBean thread = ManagementFactory.getThreadMXBean();
    long cpuBefore = thread.getCurrentThreadCpuTime();
    long began = System.nanoTime();
    long ended = began;
    long slowest = 0;
    long at = 0;
    for (long writes = 1; ; writes++) {
      batch.putLong(0, writes).clear();
      file.write(batch, at, true);
      at += batchBytes;
      if (at + batchBytes > FILE_BYTES) {
        at = 0;
      }
      long now = System.nanoTime();
      slowest = Math.max(slowest, now - ended);
      ended = now;
      if (now - began >= nanos) {
        long cpuNanos = thread.getCurrentThreadCpuTime() - cpuBefore;
        return new Result(mode, writes, now - began, slowest, cpuNanos);
      }
    }
  }
}
