package io.apexkv.client;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs blocking tasks, each on its own daemon thread. Idle threads exit.
 *
 * <p>It uses neither virtual threads nor the timer of {@code CompletableFuture}. A busy application
 * can starve both, and its locks would then expire.
 */
final class BackgroundTasks {

  private static final long IDLE_SECONDS = 1;

  private static final Executor THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          task -> newThread(task, "apexkv-client-task"));

  private static final ScheduledThreadPoolExecutor TIMER = newTimer();

  private BackgroundTasks() {}

  static void start(Runnable task) {
    THREADS.execute(task);
  }

  /** Cancelling the result frees the timer. */
  static Future<?> startAfter(Duration delay, Runnable task) {
    return TIMER.schedule(
        () -> start(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }

  private static ScheduledThreadPoolExecutor newTimer() {
    var timer = new ScheduledThreadPoolExecutor(1, task -> newThread(task, "apexkv-client-timer"));
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  /** A shared thread inherits neither the thread locals nor the class loader of its creator. */
  private static Thread newThread(Runnable task, String name) {
    Thread thread = new Thread(null, task, name, 0, false);
    thread.setContextClassLoader(BackgroundTasks.class.getClassLoader());
    thread.setDaemon(true);
    return thread;
  }
}
