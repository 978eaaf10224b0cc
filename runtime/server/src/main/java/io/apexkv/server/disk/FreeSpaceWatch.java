package io.apexkv.server.disk;

import io.apexkv.kernel.Inputs;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads the free space of a data directory's disk four times a second, for the kernel. It has a
 * thread of its own, because a file system that hangs may not answer.
 */
public final class FreeSpaceWatch implements AutoCloseable {
  private static final long PAUSE_NANOS = 250_000_000;
  private static final long NO_NEWS = -1;

  private final Path directory;
  private final String threadName;
  private final AtomicLong news = new AtomicLong(NO_NEWS);
  private volatile boolean isClosed;

  /** A watch that reads nothing until it is started. */
  public FreeSpaceWatch(Path directory, String threadName) {
    this.directory = directory;
    this.threadName = threadName;
  }

  /** Takes the first reading at once. A file system that tells no size gets none. */
  public void start() {
    try {
      FileStore store = Files.getFileStore(directory);
      if (store.getTotalSpace() > 0) {
        news.set(store.getUsableSpace());
        Thread.ofPlatform().name(threadName).daemon().start(() -> watch(store));
      }
    } catch (IOException unknown) {
      // The kernel then learns of a full disk when it can't make a file.
    }
  }

  private void watch(FileStore store) {
    while (!isClosed) {
      LockSupport.parkNanos(PAUSE_NANOS);
      try {
        news.set(store.getUsableSpace());
      } catch (IOException unknown) {
        // The last reading goes on to count.
      }
    }
  }

  /** Gives the kernel the reading that it has not got yet, if there is one. */
  public void tell(Inputs kernel, long nowNanos) {
    if (news.get() != NO_NEWS) {
      kernel.diskRoom(nowNanos, news.getAndSet(NO_NEWS));
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
