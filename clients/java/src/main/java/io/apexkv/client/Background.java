package io.apexkv.client;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Runs tasks that may wait, each on a thread of its own that does not keep the JVM alive. From Java
 * 21 on that is a virtual thread.
 */
final class Background {

  private static final Executor THREADS =
      Runtime.version().feature() >= 21 ? virtualThreads() : daemonThreads();

  private Background() {}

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
