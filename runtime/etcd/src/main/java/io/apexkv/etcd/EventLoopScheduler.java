package io.apexkv.etcd;

import com.google.common.util.concurrent.Uninterruptibles;
import io.apexkv.etcd.service.Scheduler;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs the etcd services on one of Netty's event loops. */
final class EventLoopScheduler implements Scheduler {

  private static final int MAX_LARGE_TASKS = 8;

  private final EventExecutor thread;
  private final Semaphore largeTasks = new Semaphore(MAX_LARGE_TASKS);

  EventLoopScheduler(EventExecutor thread) {
    this.thread = thread;
  }

  @Override
  public void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException stopped) {
      // The endpoint has stopped, so no caller is left to notify.
    }
  }

  /** The timeout covers an endpoint that stops meanwhile. */
  @Override
  public void executeLarge(Runnable task) {
    boolean hasPermit =
        !thread.isShuttingDown()
            && Uninterruptibles.tryAcquireUninterruptibly(largeTasks, 1, TimeUnit.SECONDS);
    execute(
        () -> {
          largeTasks.release(hasPermit ? 1 : 0);
          task.run();
        });
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    if (!thread.isShuttingDown()) {
      var _ = thread.schedule(() -> execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public boolean isOwnThread() {
    return thread.inEventLoop();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  /** Its thread exits when idle, so it needs no shutdown. */
  @Override
  public Executor newWorker(String name) {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        Thread.ofPlatform().daemon().name(name).factory());
  }
}
