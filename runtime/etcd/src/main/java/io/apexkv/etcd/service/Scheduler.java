package io.apexkv.etcd.service;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * The threads and the clock of the etcd services, which tests replace with simulated ones.
 * Thread-safe. Once the endpoint has stopped, tasks are dropped.
 */
public interface Scheduler extends Executor {

  /** Queues a task on the services' thread. */
  @Override
  void execute(Runnable task);

  /** Like {@link #execute}, for a task that holds much memory. It blocks while several wait. */
  void executeLarge(Runnable task);

  void schedule(Duration delay, Runnable task);

  /** Whether the caller runs on the services' thread. */
  boolean isOwnThread();

  /** A monotonic clock, like {@link System#nanoTime}. */
  long nanoTime();

  /** The wall clock, like {@link System#currentTimeMillis}. */
  long currentTimeMillis();

  /** A new executor for slow or blocking work. It runs its tasks in order. */
  Executor newWorker(String name);
}
