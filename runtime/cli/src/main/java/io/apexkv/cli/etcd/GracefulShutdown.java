package io.apexkv.cli.etcd;

import com.google.common.util.concurrent.Uninterruptibles;
import io.apexkv.cli.log.Logs;
import io.apexkv.console.command.ExitCodes;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * After SIGTERM or SIGINT, lets the command finish, and exits with 0. Java alone would give 143.
 */
final class GracefulShutdown implements AutoCloseable {

  private static final long TIMEOUT_SECONDS = 15;

  private final CountDownLatch signalled = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean isServing;

  GracefulShutdown() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "shutdown"));
  }

  /** Blocks until a signal arrives. A signal before this call exits the process immediately. */
  void await() throws InterruptedException {
    isServing = true;
    signalled.await();
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private void stop() {
    if (closed.getCount() == 0) {
      return; // the command has failed, and has its own exit code
    }
    signalled.countDown();
    boolean isClean =
        !isServing
            || Uninterruptibles.awaitUninterruptibly(closed, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    Logs.end();
    System.out.flush();
    Runtime.getRuntime().halt(isClean ? ExitCodes.OK : ExitCodes.FAILED);
  }
}
