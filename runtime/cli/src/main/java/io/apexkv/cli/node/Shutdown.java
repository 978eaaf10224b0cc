package io.apexkv.cli.node;

import io.apexkv.cli.log.Logs;
import io.apexkv.console.command.ExitCodes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Stops the node cleanly when its process ends, by SIGTERM, SIGINT or by itself. After SIGTERM,
 * Java alone would exit with 143; a node that stopped cleanly exits with 0.
 */
final class Shutdown {

  private static final long BEYOND_DRAINING_MILLIS = 5_000;

  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private final Runnable stopNode;
  private final long patienceMillis;

  private Shutdown(Runnable stopNode, long drainMillis) {
    this.stopNode = stopNode;
    this.patienceMillis = drainMillis + BEYOND_DRAINING_MILLIS;
  }

  static Shutdown install(Runnable stopNode, long drainMillis) {
    Shutdown shutdown = new Shutdown(stopNode, drainMillis);
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown::stop, "shutdown"));
    return shutdown;
  }

  /** The node has ended; the process ends with this code. */
  void ended(int code) {
    exitCode.complete(code);
  }

  private void stop() {
    stopNode.run();
    int code = ExitCodes.FAILED;
    try {
      code = exitCode.get(patienceMillis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException stuck) {
      System.err.println("apex: the node did not stop in time, so its process ends now");
    }
    Logs.end();
    System.out.flush();
    Runtime.getRuntime().halt(code);
  }
}
