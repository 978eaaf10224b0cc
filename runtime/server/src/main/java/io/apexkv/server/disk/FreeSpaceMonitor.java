package io.apexkv.server.disk;

import io.apexkv.kernel.Inputs;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Samples the free disk space of a data directory four times a second, for the kernel. It uses a
 * dedicated thread, because a stalled file system may block.
 */
public final class FreeSpaceMonitor implements AutoCloseable {
  private static final long POLL_NANOS = 250_000_000;
  private static final long NO_SAMPLE = -1;

  private final Path directory;
  private final String threadName;
  private final AtomicLong sample = new AtomicLong(NO_SAMPLE);
  private volatile boolean isClosed;

  /** Creates a monitor, which is idle until {@link #start}. */
  public FreeSpaceMonitor(Path directory, String threadName) {
    this.directory = directory;
    this.threadName = threadName;
  }

  /** Takes the first sample immediately. A file system that reports no size is not monitored. */
  public void start() {
    try {
      FileStore store = Files.getFileStore(directory);
      if (store.getTotalSpace() > 0) {
        sample.set(store.getUsableSpace());
        Thread.ofPlatform().name(threadName).daemon().start(() -> watch(store));
      }
    } catch (IOException unknown) {
      // The kernel then detects a full disk when it can't create a file.
    }
  }

  private void watch(FileStore store) {
    while (!isClosed) {
      LockSupport.parkNanos(POLL_NANOS);
      try {
        sample.set(store.getUsableSpace());
      } catch (IOException unknown) {
        // The last sample stays in effect.
      }
    }
  }

  /** Reports the latest sample to the kernel, if it is new. */
  public void report(Inputs kernel, long nowNanos) {
    if (sample.get() != NO_SAMPLE) {
      kernel.diskRoom(nowNanos, sample.getAndSet(NO_SAMPLE));
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
