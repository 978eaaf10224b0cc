package io.apexkv.cli.process;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Requests a full collection after the heap has grown. The serial collector of Java 25 expands a
 * full old generation instead of collecting it, so garbage would raise a server's RSS up to the
 * maximum heap.
 */
public final class HeapTrimmer {
  private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A full collection stops all threads, so the next check waits this many times as long. */
  private static final int INTERVAL_PER_PAUSE = 200;

  private static final AtomicBoolean IS_STARTED = new AtomicBoolean();

  private final LongSupplier committedBytes;
  private final Runnable collect;
  private long settledBytes;

  HeapTrimmer(LongSupplier committedBytes, Runnable collect) {
    this.committedBytes = committedBytes;
    this.collect = collect;
    settledBytes = committedBytes.getAsLong();
  }

  /** Starts the trimmer of this process, unless it runs or the heap can't grow. */
  public static void start() {
    Runtime heap = Runtime.getRuntime();
    if (heap.totalMemory() < heap.maxMemory() && !IS_STARTED.getAndSet(true)) {
      HeapTrimmer trimmer = new HeapTrimmer(heap::totalMemory, HeapTrimmer::collectIfSerial);
      Thread.ofPlatform().daemon().name("heap-trimmer").start(trimmer::run);
    }
  }

  private void run() {
    long pauseNanos = 0;
    while (!Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(Math.max(MIN_INTERVAL_NANOS, INTERVAL_PER_PAUSE * pauseNanos));
      long beganNanos = System.nanoTime();
      check();
      pauseNanos = System.nanoTime() - beganNanos;
    }
  }

  /** A collection resizes the heap to fit the live objects, so they trigger no second one. */
  void check() {
    if (committedBytes.getAsLong() > settledBytes) {
      collect.run();
    }
    settledBytes = committedBytes.getAsLong();
  }

  /** Other collectors reclaim the old generation by themselves. */
  private static void collectIfSerial() {
    if (ManagementFactory.getGarbageCollectorMXBeans().stream()
        .anyMatch(collector -> collector.getName().equals("MarkSweepCompact"))) {
      System.gc();
    }
  }
}
