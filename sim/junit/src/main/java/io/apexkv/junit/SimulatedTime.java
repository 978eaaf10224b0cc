package io.apexkv.junit;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.EventQueue;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * The only place where a test's time passes. It ends the test if an event fails, or if the test is
 * stuck. It does so with an {@link AssertionError}, in this call and in all later ones, because the
 * application's code may catch exceptions and try again.
 */
final class SimulatedTime {

  /** The timeout of a wait that has none. */
  static final long NO_TIMEOUT = Long.MAX_VALUE;

  /** A thread that ignores so many interrupts in a row will not stop by itself. */
  private static final int MOST_INTERRUPTS = 100;

  private final Scheduler scheduler;
  private final EventQueue queue;
  private Duration patience = Duration.ofMinutes(10);
  private long waitedNanos;
  private int interrupts;
  private boolean isInEvent;
  private @Nullable AssertionError failure;

  SimulatedTime(Scheduler scheduler, EventQueue queue) {
    this.scheduler = scheduler;
    this.queue = queue;
  }

  /** See {@link SimulatedCluster#waitAtMost}. */
  void waitAtMost(Duration time) {
    patience = time;
  }

  /** Lets the test wait longer before it counts as stuck. */
  void allowWait(long nanos) {
    waitedNanos -= nanos;
  }

  /** Runs an action when so much time has passed. */
  void later(long nanos, Runnable action) {
    scheduler.run(() -> queue.at(momentAfter(nanos), Event.of(action)));
  }

  /** Lets time pass. That does not count as waiting. */
  void advance(Duration time) {
    long nanos = TimeUnit.NANOSECONDS.convert(time);
    if (scheduler.currentTask() != null) {
      waitFor(() -> false, nanos);
      return;
    }
    scheduler.run(
        () -> {
          long until = momentAfter(nanos);
          boolean goesOn = true;
          while (goesOn) {
            goesOn = step(until);
          }
        });
  }

  /** Lets time pass until something is done, or the timeout. Other threads may ask in between. */
  void waitFor(BooleanSupplier isDone, long timeoutNanos) {
    long until = momentAfter(timeoutNanos);
    TaskThread task = scheduler.currentTask();
    if (task == null) {
      boolean goesOn = true;
      while (goesOn) {
        goesOn = scheduler.call(() -> !isDone.getAsBoolean() && waitOneStep(until));
      }
    } else if (!isDone.getAsBoolean()) {
      AtomicBoolean hasTimedOut = new AtomicBoolean();
      if (timeoutNanos != NO_TIMEOUT) {
        later(timeoutNanos, () -> hasTimedOut.set(true));
      }
      task.await(() -> hasTimedOut.get() || isDone.getAsBoolean());
    }
  }

  private boolean waitOneStep(long untilNanos) {
    long before = queue.nowNanos();
    boolean goesOn = step(untilNanos);
    waitedNanos += queue.nowNanos() - before;
    if (waitedNanos > TimeUnit.NANOSECONDS.convert(patience)) {
      throw fail(
          "The test is stuck: it has waited for "
              + patience.toSeconds()
              + " simulated seconds. Look for a lock that nobody releases, or an endless retry."
              + " Or a task waits in real time, as for an executor."
              + " If it must wait longer, call cluster.waitAtMost(time).",
          null);
    }
    return goesOn;
  }

  /** The same, but an interrupt ends it. */
  void waitInterruptiblyFor(BooleanSupplier isDone, long timeoutNanos) throws InterruptedException {
    TaskThread task = scheduler.currentTask();
    BooleanSupplier isInterrupted =
        task == null ? Thread.currentThread()::isInterrupted : task::isInterrupted;
    waitFor(() -> isDone.getAsBoolean() || isInterrupted.getAsBoolean(), timeoutNanos);
    if (scheduler.call(() -> !isDone.getAsBoolean() && takeInterrupt())) {
      throw new InterruptedException();
    }
  }

  private boolean takeInterrupt() {
    boolean isInterrupted = Thread.interrupted();
    if (isInterrupted && ++interrupts > MOST_INTERRUPTS) {
      throw fail("The test is stuck: it was interrupted, but its code tries again.", null);
    }
    return isInterrupted;
  }

  /** Whether this thread runs a callback. In production that is the client's own thread. */
  boolean isInCallback() {
    return scheduler.holdsLock() && isInEvent;
  }

  /** Refuses to wait in a callback, as the production client does. */
  void requireMayWait() {
    if (isInCallback()) {
      throw new IllegalStateException(
          "the client's own thread can't wait for the client; use the methods named Async");
    }
  }

  /** Throws the first failure again, if there was one. */
  void requireNoFailure() {
    if (failure != null) {
      throw new AssertionError(failure.getMessage(), failure); // none may suppress itself
    }
  }

  /** Why a test has thrown: after a failure here, it may have seen only that its client ended. */
  Throwable reasonFor(Throwable thrown) {
    return scheduler.call(
        () -> failure == null || thrown instanceof AssertionError ? thrown : failure);
  }

  /** What a task or an event has thrown; null if nothing. */
  @Nullable
  Throwable causeOfFailure() {
    return failure == null ? null : failure.getCause();
  }

  private boolean step(long untilNanos) {
    requireMayWait();
    requireNoFailure();
    interrupts = 0;
    if (runTask()) {
      requireNoFailure();
      return true;
    }
    isInEvent = true;
    try {
      return queue.stepUntil(untilNanos);
    } catch (RuntimeException | AssertionError broken) {
      throw fail("The simulated cluster has failed: " + broken, broken);
    } finally {
      isInEvent = false;
    }
  }

  private boolean runTask() {
    try {
      return scheduler.runNext();
    } catch (AssertionError stuck) {
      throw fail(String.valueOf(stuck.getMessage()), null);
    }
  }

  /** Fails the test, and returns its first failure. */
  AssertionError fail(String message, @Nullable Throwable cause) {
    failure = failure == null ? new AssertionError(message, cause) : failure;
    return failure;
  }

  private long momentAfter(long nanos) {
    long nowNanos = scheduler.call(queue::nowNanos);
    return nowNanos + Math.clamp(nanos, 0, Long.MAX_VALUE - nowNanos);
  }
}
