package io.apexkv.sim.cli;

import io.apexkv.console.shell.ShutdownHooks;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** While open, briefly delays exit on SIGINT or SIGTERM, so that a command can save and report. */
final class ShutdownLatch implements AutoCloseable {

  private static final long TIMEOUT_SECONDS = 10;

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread hook = new Thread(this::awaitClose, "ctrl-c");
  private volatile boolean isRequested;

  ShutdownLatch() {
    Runtime.getRuntime().addShutdownHook(hook);
  }

  boolean isRequested() {
    return isRequested;
  }

  private void awaitClose() {
    isRequested = true;
    try {
      var _ = closed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    ShutdownHooks.remove(hook);
  }
}
