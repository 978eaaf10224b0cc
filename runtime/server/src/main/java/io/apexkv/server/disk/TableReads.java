package io.apexkv.server.disk;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.ByteViews;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reads tables on many threads, because a device is fast only with many reads at once. The threads
 * begin when they are first needed, so a node without tables has none.
 */
final class TableReads {
  static final int THREADS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(TableReads.class);

  /** Ends the thread that takes it. */
  private static final DiskOperation STOP = new DiskOperation();

  private final OpenTables tables;
  private final String name;
  private final Runnable wakeLoop;
  private final BlockingQueue<DiskOperation> asked;
  private final BlockingQueue<DiskOperation> ended;
  private final List<Thread> threads = new ArrayList<>();
  private int underWay;

  /**
   * @param operations how many there are at most
   */
  TableReads(OpenTables tables, String name, int operations, Runnable wakeLoop) {
    this.tables = tables;
    this.name = name;
    this.wakeLoop = wakeLoop;
    asked = new ArrayBlockingQueue<>(operations + THREADS);
    ended = new ArrayBlockingQueue<>(operations);
  }

  /** On the event loop's thread, like all but {@link #run}. */
  void ask(DiskOperation read) {
    asked.add(read);
    if (++underWay > threads.size() && threads.size() < THREADS) {
      threads.add(Thread.ofPlatform().daemon().name(name + "-" + threads.size()).start(this::run));
    }
  }

  @Nullable
  DiskOperation pollEnded() {
    DiskOperation read = underWay == 0 ? null : ended.poll();
    underWay -= read == null ? 0 : 1;
    return read;
  }

  boolean hasEnded() {
    return underWay > 0 && !ended.isEmpty();
  }

  void forget(FileId file) {
    tables.forget(file);
  }

  /** A read that hangs is left alone, because it changes no file. */
  void close() {
    asked.clear();
    threads.forEach(_ -> asked.add(STOP));
    tables.forgetAll();
  }

  private void run() {
    ByteViews views = new ByteViews();
    try {
      for (DiskOperation read = asked.take(); !read.equals(STOP); read = asked.take()) {
        perform(read, views);
        ended.add(read);
        wakeLoop.run();
      }
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
    tables.forgetAll();
  }

  private void perform(DiskOperation read, ByteViews views) {
    FileId file = Objects.requireNonNull(read.file);
    try {
      OpenTables.Opened opened = tables.take(file);
      try {
        ByteBuffer bytes = views.of(Objects.requireNonNull(read.buffer), read.offset, read.length);
        OpenFile.readFully(opened.channel(), bytes, read.at);
        read.transferred = read.length;
      } finally {
        tables.release(opened);
      }
    } catch (IOException | RuntimeException failed) {
      // The kernel tells whether it is damage: a scrub may meet a table that has just gone.
      boolean isGone = failed instanceof NoSuchFileException;
      read.status = isGone ? DiskStatus.NO_SUCH_FILE : DiskStatus.IO_ERROR;
      LOG.atLevel(isGone ? Level.DEBUG : Level.WARN)
          .addKeyValue("file", FileNames.of(file))
          .addKeyValue("at", read.at)
          .log("a table can't be read: {}", failed.toString());
    }
  }
}
