package io.apexkv.client;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Runs blocking tasks, each on its own daemon thread. From Java 21 on, the threads are virtual. */
final class BackgroundTasks {

  private static final Executor THREADS =
      Runtime.version().feature() >= 21 ? virtualThreads() : daemonThreads();

  private BackgroundTasks() {}

  static void start(Runnable task) {
    THREADS.execute(task);
  }

  /** Looked up by name, because the client is compiled for Java 17. */
  private static Executor virtualThreads() {
    try {
      return (Executor) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    } catch (ReflectiveOperationException hidden) { // as in a native image
      return daemonThreads();
    }
  }

  private static Executor daemonThreads() {
    return Executors.newCachedThreadPool(
        task -> {
          Thread thread = new Thread(task, "apexkv-client-task");
          thread.setDaemon(true);
          return thread;
        });
  }
}
