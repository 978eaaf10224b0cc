package io.apexkv.server.disk;

import io.apexkv.kernel.base.Nullable;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A thread of the disk: takes operations from a bounded queue, performs them, and puts them into
 * another for the event loop. Both queues have one producer and one consumer and room for every
 * operation there is, so neither is ever full.
 */
final class DiskThread {

  private static final long UNTIL_WOKEN = 0;

  private final OperationQueue asked;
  private final OperationQueue ended;
  private final Performer performer;
  private final Runnable wakeLoop;
  private final LongSupplier nanoTime;
  private final CreationPace pace = new CreationPace();
  private final Thread thread;

  /** Set while the thread waits or is about to; the loop then owes it a wake-up. */
  private volatile boolean waiting;

  private volatile boolean stopping;

  /** Set when nobody waits for the thread any more; it then begins nothing new. */
  private volatile boolean abandoned;

  /** Why the thread ended of itself, or null. */
  private volatile @Nullable Throwable failure;

  /**
   * The files that are being made or deleted while other operations go on. The smallest new one
   * comes first, so that it does not wait for gigabytes.
   */
  private final PriorityQueue<DiskOperation> sliced =
      new PriorityQueue<>(
          Comparator.comparingLong(
              each -> each.kind == DiskOperation.Kind.CREATE ? each.at : Long.MAX_VALUE));

  /**
   * @param operations how many there are at most
   * @param wakeLoop called after an operation was put into {@code ended}
   */
  DiskThread(String name, int operations, Performer performer, Runnable wakeLoop) {
    this(name, operations, performer, wakeLoop, System::nanoTime);
  }

  /**
   * @param nanoTime the clock of a file's pace
   */
  DiskThread(
      String name, int operations, Performer performer, Runnable wakeLoop, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.asked = new OperationQueue(operations);
    this.ended = new OperationQueue(operations);
    this.performer = performer;
    this.wakeLoop = wakeLoop;
    this.thread = new Thread(this::run, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Hands over an operation; on the event loop's thread. */
  void ask(DiskOperation operation) {
    if (!asked.offer(operation)) {
      throw new IllegalStateException("the disk's queue has room for every operation");
    }
  }

  /** Lets the thread see what was asked. */
  void wake() {
    VarHandle.fullFence(); // what was asked is visible before the flag is read: see await()
    if (waiting) {
      LockSupport.unpark(thread);
    }
  }

  /** An operation that ended, or null; on the event loop's thread. */
  @Nullable
  DiskOperation pollEnded() {
    Throwable failed = failure;
    if (failed != null) {
      throw new IllegalStateException("the disk's thread ended of itself", failed);
    }
    return ended.poll();
  }

  boolean hasEnded() {
    return !ended.isEmpty() || failure != null;
  }

  /**
   * Ends what was asked, then the thread, and closes its files. Of a disk that hangs longer than
   * this waits, what is under way may still happen, at any time; what was asked after it never
   * begins.
   *
   * @return whether the thread has ended; if not, what it uses has to be left to it
   */
  boolean close(Duration patience) {
    stopping = true;
    LockSupport.unpark(thread);
    try {
      thread.join(patience);
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
    abandoned = true;
    if (thread.isAlive()) {
      return false;
    }
    performer.close();
    return true;
  }

  private void run() {
    try {
      performAll();
    } catch (Throwable failed) {
      failure = failed;
      wakeLoop.run();
    }
  }

  private void performAll() {
    while (!abandoned) {
      DiskOperation operation = asked.poll();
      if (operation != null) {
        perform(operation);
        makeWhatIsDue();
      } else if (!sliced.isEmpty() && stopping) {
        step(); // who stops waits for the file
      } else if (!sliced.isEmpty()) {
        await(CreationPace.IDLE_NANOS);
        if (asked.isEmpty()) {
          pace.nothingAsked();
        }
        makeWhatIsDue();
      } else if (stopping) {
        return;
      } else {
        await(UNTIL_WOKEN);
      }
    }
  }

  private void perform(DiskOperation operation) {
    operation.beganNanos = System.nanoTime();
    if (performer.perform(operation)) {
      pace.transferred(operation.length);
      end(operation);
    } else {
      sliced.add(operation);
      pace.begin(nanoTime.getAsLong());
    }
  }

  private void makeWhatIsDue() {
    while (!sliced.isEmpty() && !abandoned && pace.isDue(nanoTime.getAsLong())) {
      step();
      if (!asked.isEmpty()) {
        pace.asked();
      }
    }
  }

  private void step() {
    DiskOperation operation = sliced.element();
    boolean last = performer.step(operation);
    if (operation.kind == DiskOperation.Kind.CREATE) {
      pace.made(nanoTime.getAsLong());
    } else {
      pace.begin(nanoTime.getAsLong()); // these slices are slow: never two in a row
    }
    if (last) {
      sliced.remove();
      end(operation);
    }
  }

  private void end(DiskOperation operation) {
    operation.endedNanos = System.nanoTime();
    if (!ended.offer(operation)) {
      throw new IllegalStateException("the queue of completions has room for every operation");
    }
    wakeLoop.run();
  }

  private void await(long nanos) {
    waiting = true;
    // Looked at again after the flag is up: whoever asked before that may not have seen it.
    if (asked.isEmpty() && !stopping) {
      if (nanos == UNTIL_WOKEN) {
        LockSupport.park(this);
      } else {
        LockSupport.parkNanos(this, nanos);
      }
    }
    waiting = false;
  }
}
