package io.apexkv.server.disk;

import io.apexkv.kernel.base.ByteViews;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A thread that submits many small SSTable reads with one system call. A blocking read costs a
 * context switch and a notification of the device, which together outweigh the rest of a GET.
 *
 * <p>It handles only success. Any other read goes to the blocking path, which reports errors.
 */
final class BatchedReads implements Runnable {
  /** For a longer read, the transfer itself dominates. */
  private static final int MAX_READ_BYTES = 16 << 10;

  /** A new read waits at most this long behind slow reads. */
  private static final int POLL_NANOS = 200_000;

  private final TableFileCache tables;
  private final Consumer<DiskOperation> completed;
  private final Consumer<DiskOperation> fallback;
  private final Runnable wakeLoop;
  private final BlockingQueue<DiskOperation> queue;
  private final ByteViews views = new ByteViews();
  private final List<DiskOperation> batch = new ArrayList<>();
  private final List<TableFileCache.Handle> handles = new ArrayList<>();
  private final DiskOperation[] byTag;

  /** The tags from index {@link #inFlight} on are free. */
  private final int[] tags;

  private int inFlight;
  private volatile boolean isReady;

  /**
   * @param depth the maximum number of incomplete reads
   */
  BatchedReads(
      TableFileCache tables,
      int depth,
      Consumer<DiskOperation> completed,
      Consumer<DiskOperation> fallback,
      Runnable wakeLoop) {
    this.tables = tables;
    this.completed = completed;
    this.fallback = fallback;
    this.wakeLoop = wakeLoop;
    queue = new ArrayBlockingQueue<>(depth);
    byTag = new DiskOperation[depth];
    tags = IntStream.range(0, depth).toArray();
  }

  /** Queues a read; false if it does not qualify, or AIO is not available. */
  boolean offer(DiskOperation read) {
    return isReady
        && read.length <= MAX_READ_BYTES
        && Objects.requireNonNull(read.buffer).isDirect()
        && queue.offer(read);
  }

  /** Runs until it is interrupted. */
  @Override
  public void run() {
    try (LinuxAio aio = tables.isDirect() ? LinuxAio.create(tags.length) : null) {
      isReady = aio != null;
      while (aio != null && !Thread.currentThread().isInterrupted()) {
        if (inFlight == 0) {
          batch.add(queue.take());
        }
        queue.drainTo(batch);
        submit(aio);
        if (inFlight > 0) {
          reap(aio);
        }
      }
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    } finally {
      isReady = false;
      Reference.reachabilityFence(byTag); // the device writes to the buffers until AIO is closed
    }
  }

  private void submit(LinuxAio aio) {
    int end = inFlight;
    for (DiskOperation read : batch) {
      TableFileCache.Handle handle =
          tables.acquireWithDescriptor(Objects.requireNonNull(read.file));
      if (handle == null) {
        fallback.accept(read);
        continue;
      }
      handles.add(handle);
      int tag = tags[end++];
      byTag[tag] = read;
      aio.prepare(
          tag,
          handle.descriptor(),
          read.at,
          views.of(Objects.requireNonNull(read.buffer), read.offset, read.length));
    }
    inFlight += aio.submit();
    for (int refused = inFlight; refused < end; refused++) {
      fallback.accept(byTag[tags[refused]]);
    }
    handles.forEach(tables::release); // a started read keeps its file open
    handles.clear();
    batch.clear();
  }

  private void reap(LinuxAio aio) {
    int events = aio.await(POLL_NANOS);
    for (int event = 0; event < events; event++) {
      DiskOperation read = byTag[aio.tag(event)];
      tags[--inFlight] = aio.tag(event);
      if (aio.result(event) == read.length) {
        read.transferred = read.length;
        completed.accept(read);
      } else {
        fallback.accept(read);
      }
    }
    if (events > 0) {
      wakeLoop.run();
    }
  }
}
