package io.apexkv.junit;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.event.Event;
import io.apexkv.sim.event.EventQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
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

  private final Object lock;
  private final EventQueue queue;
  private Duration patience = Duration.ofMinutes(10);
  private long waitedNanos;
  private int interrupts;
  private boolean isInEvent;
  private final ArrayDeque<Runnable> listeners = new ArrayDeque<>();
  private boolean isInListener;
  private @Nullable AssertionError failure;

  /** The lock guards the whole simulation. */
  SimulatedTime(Object lock, EventQueue queue) {
    this.lock = lock;
    this.queue = queue;
  }

  /** See {@link SimulatedCluster#waitAtMost}. */
  void waitAtMost(Duration time) {
    patience = time;
  }

  /** Runs an action when so much time has passed. */
  void later(long nanos, Runnable action) {
    synchronized (lock) {
      queue.at(momentAfter(nanos), Event.of(action));
    }
  }

  /**
   * Runs an application's listener outside any event, so that it may wait for the client. Listeners
   * run one at a time, on the thread that lets time pass.
   */
  void runBetweenEvents(Runnable listener) {
    synchronized (lock) {
      listeners.add(listener);
    }
  }

  /** Lets time pass. That does not count as waiting. */
  void advance(Duration time) {
    synchronized (lock) {
      long until = momentAfter(TimeUnit.NANOSECONDS.convert(time));
      boolean goesOn = true;
      while (goesOn) {
        goesOn = step(until);
      }
    }
  }

  /** Lets time pass until something is done, or the timeout. Other threads may ask in between. */
  void waitFor(BooleanSupplier isDone, long timeoutNanos) {
    long until = momentAfter(timeoutNanos);
    while (true) {
      synchronized (lock) {
        if (isDone.getAsBoolean()) {
          return;
        }
        long before = queue.nowNanos();
        boolean goesOn = step(until);
        waitedNanos += queue.nowNanos() - before;
        if (waitedNanos > TimeUnit.NANOSECONDS.convert(patience)) {
          throw fail(
              "The test is stuck: it has waited for "
                  + patience.toSeconds()
                  + " simulated seconds. Look for a lock that nobody releases, or an endless retry."
                  + " If it must wait longer, call cluster.waitAtMost(time).",
              null);
        }
        if (!goesOn) {
          return;
        }
      }
    }
  }

  /** The same, but an interrupt ends it. */
  void waitInterruptiblyFor(BooleanSupplier isDone, long timeoutNanos) throws InterruptedException {
    waitFor(() -> isDone.getAsBoolean() || Thread.currentThread().isInterrupted(), timeoutNanos);
    synchronized (lock) {
      if (!isDone.getAsBoolean() && Thread.interrupted()) {
        if (++interrupts > MOST_INTERRUPTS) {
          throw fail("The test is stuck: it was interrupted, but its code tries again.", null);
        }
        throw new InterruptedException();
      }
    }
  }

  /** Whether this thread runs a callback. In production that is the client's own thread. */
  boolean isInCallback() {
    return Thread.holdsLock(lock) && isInEvent;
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
    synchronized (lock) {
      return failure == null || thrown instanceof AssertionError ? thrown : failure;
    }
  }

  private boolean step(long untilNanos) {
    requireMayWait();
    requireNoFailure();
    if (!isInListener && !listeners.isEmpty()) {
      isInListener = true;
      try {
        listeners.remove().run();
      } finally {
        isInListener = false;
      }
      return queue.nowNanos() <= untilNanos;
    }
    interrupts = 0;
    isInEvent = true;
    try {
      return queue.stepUntil(untilNanos);
    } catch (RuntimeException | AssertionError broken) {
      throw fail("The simulated cluster has failed: " + broken, broken);
    } finally {
      isInEvent = false;
    }
  }

  private AssertionError fail(String message, @Nullable Throwable cause) {
    failure = new AssertionError(message, cause);
    return failure;
  }

  private long momentAfter(long nanos) {
    synchronized (lock) {
      return queue.nowNanos() + Math.clamp(nanos, 0, Long.MAX_VALUE - queue.nowNanos());
    }
  }
}
