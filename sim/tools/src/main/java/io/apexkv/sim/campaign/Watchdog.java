package io.apexkv.sim.campaign;

import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Times out a hung simulation, because no check detects an infinite loop within one event. Java
 * can't kill the looping thread, so it is abandoned.
 */
final class Watchdog {

  /** The system property with the seconds that a run may take. A usual run takes about one. */
  static final String SECONDS = "apex.seedSeconds";

  private static final long DEFAULT_SECONDS = 600;

  /** Thrown when the work times out. */
  static final class Hang extends RuntimeException {
    private Hang(long seconds, Thread thread) {
      super(
          "it did not end within "
              + seconds
              + " s, and was in "
              + topFrame(thread)
              + ". If it is only slow, raise -D"
              + SECONDS);
    }

    private static String topFrame(Thread thread) {
      StackTraceElement[] stack = thread.getStackTrace();
      return stack.length == 0 ? "its last step" : stack[0].toString();
    }
  }

  private Watchdog() {}

  /**
   * Runs work on its own thread, and rethrows its exceptions.
   *
   * @param extraNanos added to the timeout of a run
   * @throws Hang if the work times out
   */
  static <T> T await(long extraNanos, Supplier<T> work) {
    return await(extraNanos, Thread.ofPlatform().name("seed").daemon().factory(), work);
  }

  /** Runs the work under the time limit, on a daemon thread of this factory. */
  static <T> T await(long extraNanos, ThreadFactory threads, Supplier<T> work) {
    long timeoutSeconds =
        Long.getLong(SECONDS, DEFAULT_SECONDS) + TimeUnit.NANOSECONDS.toSeconds(extraNanos);
    FutureTask<T> task = new FutureTask<>(work::get);
    Thread thread = threads.newThread(task);
    thread.start();
    try {
      // Waits are counted, and no clock is read: a process that was suspended has not hung.
      for (long seconds = 1; ; seconds++) {
        try {
          return task.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException notYet) {
          if (seconds >= timeoutSeconds) {
            throw new Hang(timeoutSeconds, thread);
          }
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the campaign was stopped");
    } catch (ExecutionException thrown) {
      switch (thrown.getCause()) {
        case RuntimeException bug -> throw bug;
        case Error error -> throw error;
        case null, default -> throw new IllegalStateException(thrown);
      }
    } finally {
      task.cancel(true);
    }
  }
}
