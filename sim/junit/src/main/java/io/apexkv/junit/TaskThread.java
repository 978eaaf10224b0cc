package io.apexkv.junit;

import io.apexkv.kernel.base.Nullable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The thread of one task, which uses the simulation only in its turn.
 *
 * <p>It is a virtual thread, because such a thread's state changes before {@code unpark} returns.
 * So the scheduler knows at once that a latch or a queue has woken it.
 */
final class TaskThread {

  /** A stopped task that catches this many errors stays parked. */
  private static final int MAX_STOP_ERRORS = 100;

  private static final ScopedValue<TaskThread> CURRENT = ScopedValue.newInstance();

  final Scheduler scheduler;
  final Thread thread;

  /** What the task waits for in the simulation. Null while it runs, or blocks on anything else. */
  private volatile @Nullable BooleanSupplier condition;

  /** The thread that has given the task its turn; null if it has none. */
  private volatile @Nullable Thread driver;

  private volatile boolean hasEnded;
  private volatile boolean wasInterrupted;
  private volatile boolean isStopped;
  private int stopErrors;

  TaskThread(Scheduler scheduler, String name, BooleanSupplier mayStart, Runnable body) {
    this.scheduler = scheduler;
    condition = mayStart;
    thread =
        Thread.ofVirtual()
            .name(name)
            .unstarted(() -> ScopedValue.where(CURRENT, this).run(() -> run(body)));
  }

  static @Nullable TaskThread current() {
    return CURRENT.isBound() ? CURRENT.get() : null;
  }

  // On the task's thread.

  private void run(Runnable body) {
    try {
      if (!isStopped) {
        body.run();
      }
    } finally {
      hasEnded = true;
      LockSupport.unpark(driver);
    }
  }

  /** Waits for a turn, unless the task has one. */
  void enter() {
    if (driver == null) {
      park(() -> true);
    }
    throwIfStopped();
  }

  /** Ends the turn, and waits for another one in which the condition holds. */
  void await(BooleanSupplier isReady) {
    park(isReady);
    throwIfStopped();
  }

  private void park(BooleanSupplier isReady) {
    condition = isReady;
    LockSupport.unpark(driver);
    while (condition != null) {
      LockSupport.park();
      if (thread.isInterrupted()) {
        wasInterrupted = true;
        boolean _ = Thread.interrupted();
      }
    }
    if (wasInterrupted) {
      wasInterrupted = false;
      thread.interrupt();
    }
  }

  private void throwIfStopped() {
    if (isStopped) {
      if (++stopErrors == MAX_STOP_ERRORS) {
        park(() -> false);
      }
      throw new AssertionError(thread.getName() + " was stopped");
    }
  }

  // On the driver's thread.

  boolean isReady() {
    BooleanSupplier isMet = condition;
    return isMet != null && (isStopped ? stopErrors < MAX_STOP_ERRORS : isMet.getAsBoolean());
  }

  void beginTurn() {
    boolean isNew = thread.getState() == Thread.State.NEW;
    driver = Thread.currentThread();
    condition = null;
    if (isNew) {
      thread.start();
    } else {
      LockSupport.unpark(thread);
    }
  }

  void endTurn() {
    driver = null;
  }

  /** Whether it runs the application's code, or blocks there. */
  boolean isInApplication() {
    return condition == null && !hasEnded;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  boolean isInterrupted() {
    return thread.isInterrupted() || wasInterrupted;
  }

  /** From now on, each use of the simulation throws an error in the task. */
  void stop() {
    isStopped = true;
    if (isInApplication()) {
      thread.interrupt();
    }
  }

  boolean isStopped() {
    return isStopped;
  }
}
