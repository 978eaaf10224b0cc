package io.apexkv.client;

import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the steps of one client that have not finished in the usual way.
 *
 * <p>An application that fills the heap causes an {@link OutOfMemoryError} in any thread. Futures
 * and executors swallow it, so a timer or a continuation would be lost silently. An application's
 * callback can also block the event loop, which enforces the timeouts.
 */
final class Watchdog {
  /** How late the event loop may report a timeout. It knows the outcome and its cause better. */
  static final long GRACE_NANOS = 500_000_000L;

  private static final long TICK_NANOS = 100_000_000L;
  private static final AtomicIntegerFieldUpdater<Step> CLAIMS =
      AtomicIntegerFieldUpdater.newUpdater(Step.class, "claim");

  /** Work that runs once, and again after a {@link VirtualMachineError}. Any thread may run it. */
  abstract class Step implements Runnable {
    volatile int claim;
    private boolean wasDue;

    // An intrusive list, because changing it must not allocate. Guarded by the watchdog.
    private @Nullable Step newer;
    private @Nullable Step older;

    abstract boolean isDue();

    abstract void perform();

    @Override
    public final void run() {
      if (CLAIMS.compareAndSet(this, 0, 1)) {
        try {
          perform();
          remove(this);
        } catch (VirtualMachineError exhausted) {
          claim = 0;
          add(this);
        } catch (Throwable failed) {
          remove(this);
          ClientLog.warn("a callback has failed", failed);
        }
      }
    }
  }

  private final @Nullable ClassLoader applicationLoader =
      Thread.currentThread().getContextClassLoader();
  private final Thread thread = new Thread(this::patrol, "apexkv-client-watchdog");
  private final Iterable<?> queued;
  private @Nullable Step newest;
  private volatile boolean isStopped;

  /**
   * @param queued a concurrent collection; the steps in it are watched too
   */
  Watchdog(Iterable<?> queued) {
    this.queued = queued;
    thread.setDaemon(true);
  }

  void start() {
    thread.start();
  }

  void stop() {
    isStopped = true;
    LockSupport.unpark(thread);
  }

  /**
   * Ensures that an action finishes once it is due. If this method throws, the action never runs.
   *
   * @param schedule arranges the usual way to run the step
   */
  void ensure(BooleanSupplier due, Runnable action, Consumer<Runnable> schedule) {
    Step step =
        new Step() {
          @Override
          boolean isDue() {
            return due.getAsBoolean();
          }

          @Override
          void perform() {
            action.run();
          }
        };
    add(step);
    try {
      schedule.accept(step);
    } catch (VirtualMachineError ignored) {
      // The patrol finds the step.
    }
  }

  /** Lets a task see the context class loader of the thread that has built the client. */
  Runnable inContext(Runnable task) {
    return () -> {
      Thread shared = Thread.currentThread();
      ClassLoader before = shared.getContextClassLoader();
      shared.setContextClassLoader(applicationLoader);
      try {
        task.run();
      } finally {
        shared.setContextClassLoader(before);
      }
    };
  }

  /** Watches a step; false if it has already started. */
  synchronized boolean add(Step step) {
    if (step.claim == 0 && !step.equals(newest) && step.newer == null) {
      step.older = newest;
      if (newest != null) {
        newest.newer = step;
      }
      newest = step;
    }
    return step.claim == 0;
  }

  private synchronized void remove(Step step) {
    if (step.older != null) {
      step.older.newer = step.newer;
    }
    if (step.newer != null) {
      step.newer.older = step.older;
    } else if (step.equals(newest)) {
      newest = step.older;
    }
    step.newer = null;
    step.older = null;
  }

  synchronized List<Step> unfinished() {
    List<Step> steps = new ArrayList<>();
    for (Step step = newest; step != null; step = step.older) {
      steps.add(step);
    }
    return steps;
  }

  private void patrol() {
    boolean isIdle = false;
    while (!isStopped) {
      try {
        Thread.interrupted();
        // A timeout that begins during the longer pause is not due before its end.
        LockSupport.parkNanos(isIdle ? GRACE_NANOS : TICK_NANOS);
        isIdle = false;
        List<Step> steps = unfinished();
        steps.forEach(this::inspect);
        queued.forEach(this::inspect);
        isIdle = steps.isEmpty() && !queued.iterator().hasNext();
      } catch (VirtualMachineError ignored) {
        // The next tick tries again.
      }
    }
  }

  /** Gives the usual way one more tick, as it needs after a pause of the whole process. */
  private void inspect(Object candidate) {
    if (candidate instanceof Step step && step.claim == 0 && step.isDue()) {
      if (step.wasDue) {
        BackgroundTasks.start(inContext(step));
      }
      step.wasDue = !step.wasDue;
    }
  }
}
