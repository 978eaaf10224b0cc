package io.apexkv.server.disk;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.ByteViews;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.log.NodeLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * A thread pool for SSTable reads, because a device is fast only at a high queue depth. Threads
 * start on demand, so a node without SSTables has none. Under load, small reads go to {@link
 * BatchedReads}.
 */
final class SsTableReadPool {
  static final int THREADS = 16;

  /** With fewer reads in flight, there is nothing to batch. */
  private static final int MIN_BATCHED_READS = 4;

  private static final Logger LOG = NodeLogger.of("io.apexkv.server.disk.TableReads");

  /** A poison pill that stops one thread. */
  private static final DiskOperation STOP = new DiskOperation();

  private final TableFileCache tables;
  private final String name;
  private final Runnable wakeLoop;
  private final BlockingQueue<DiskOperation> submitted;
  private final BlockingQueue<DiskOperation> completed;
  private final List<Thread> threads = new ArrayList<>();
  private final BatchedReads batches;
  private @Nullable Thread batchThread;
  private int inFlight;

  /** The decaying peak of {@link #inFlight}, so that the next batch is batched from its start. */
  private int recentDepth;

  /**
   * @param operations the maximum number of in-flight reads
   */
  SsTableReadPool(TableFileCache tables, String name, int operations, Runnable wakeLoop) {
    this.tables = tables;
    this.name = name;
    this.wakeLoop = wakeLoop;
    submitted = new ArrayBlockingQueue<>(operations + THREADS);
    completed = new ArrayBlockingQueue<>(operations);
    batches = new BatchedReads(tables, operations, completed::add, submitted::add, wakeLoop);
  }

  /** Queues a read. Called on the event loop, like everything except {@link #run}. */
  void submit(DiskOperation read) {
    recentDepth = Math.max(inFlight, recentDepth - 1);
    if (recentDepth < MIN_BATCHED_READS || !batches.offer(read)) {
      submitted.add(read);
    }
    if (inFlight == THREADS && batchThread == null) {
      batchThread = Thread.ofPlatform().daemon().name(name + "-aio").start(batches);
    }
    if (++inFlight > threads.size() && threads.size() < THREADS) {
      threads.add(Thread.ofPlatform().daemon().name(name + "-" + threads.size()).start(this::run));
    }
  }

  @Nullable
  DiskOperation pollCompleted() {
    DiskOperation read = inFlight == 0 ? null : completed.poll();
    inFlight -= read == null ? 0 : 1;
    return read;
  }

  boolean hasCompleted() {
    return inFlight > 0 && !completed.isEmpty();
  }

  void invalidate(FileId file) {
    tables.invalidate(file);
  }

  /** A read that hangs is left alone, because it changes no file. */
  void close() {
    if (batchThread != null) {
      batchThread.interrupt();
    }
    submitted.clear();
    threads.forEach(_ -> submitted.add(STOP));
    tables.invalidateAll();
  }

  /** After {@link #close}: waits for the threads. False if a read may still fill its buffer. */
  boolean awaitTermination(Duration timeout) throws InterruptedException {
    for (Thread thread : threads) {
      if (!thread.join(timeout)) {
        return false;
      }
    }
    return batchThread == null || batchThread.join(timeout);
  }

  private void run() {
    ByteViews views = new ByteViews();
    try {
      for (DiskOperation read = submitted.take(); !read.equals(STOP); read = submitted.take()) {
        perform(read, views);
        completed.add(read);
        wakeLoop.run();
      }
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
    tables.invalidateAll();
  }

  private void perform(DiskOperation read, ByteViews views) {
    FileId file = Objects.requireNonNull(read.file);
    try {
      TableFileCache.Handle opened = tables.acquire(file);
      try {
        ByteBuffer bytes = views.of(Objects.requireNonNull(read.buffer), read.offset, read.length);
        OpenFile.readFully(opened.channel(), bytes, read.at);
        read.transferred = read.length;
      } finally {
        tables.release(opened);
      }
    } catch (IOException | RuntimeException failed) {
      // The kernel decides whether this is corruption: a scrub may race with a table's deletion.
      boolean isGone = failed instanceof NoSuchFileException;
      read.status = isGone ? DiskStatus.NO_SUCH_FILE : DiskStatus.IO_ERROR;
      LOG.atLevel(isGone ? Level.DEBUG : Level.WARN)
          .addKeyValue("file", FileNames.of(file))
          .addKeyValue("at", read.at)
          .log("a table can't be read: {}", failed.toString());
    }
  }
}
