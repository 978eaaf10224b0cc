package io.apexkv.embedded;

import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.client.AddressTranslator;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.log.NodeLogger;
import io.apexkv.server.loop.Ending;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.StartRefused;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Runs an embedded server. If the application fills the heap, any thread of the server may fail and
 * leave its state half updated. The server then restarts from its directory, as after a crash.
 */
final class NodeRunner {
  private static final Logger LOG = NodeLogger.of(ApexNode.class);
  private static final long RESTART_PAUSE_NANOS = 1_000_000_000L;

  /** Completes when the server has stopped permanently, and has released its resources. */
  final CompletableFuture<Ending> released = new CompletableFuture<>();

  private final NodeLauncher launcher;
  private final CompletableFuture<Void> opened = new CompletableFuture<>();

  /** Null once it has stopped, so that its buffers are not retained. */
  private volatile @Nullable Node server;

  private volatile AddressTranslator routes = _ -> Optional.empty();
  private volatile boolean isStopping;
  private volatile boolean hasRunOutOfMemory;

  NodeRunner(NodeLauncher launcher) {
    this.launcher = launcher;
  }

  /** Returns when the server has its directory and its ports. */
  void start() throws StartRefused {
    ThreadGroup threads = // the server's threads inherit it
        new ThreadGroup("apexkv") {
          @Override
          public void uncaughtException(Thread thread, Throwable failed) {
            if (isOutOfMemory(failed)) {
              hasRunOutOfMemory = true;
              stopServer();
            } else {
              super.uncaughtException(thread, failed);
            }
          }
        };
    Thread.ofPlatform()
        .group(threads)
        .daemon()
        .name("apexkv-node")
        .start(() -> released.complete(run()));
    if (CompletableFuture.anyOf(opened, released).join()
        instanceof Ending.Broken(Throwable cause)) {
      if (cause instanceof StartRefused refused) {
        throw refused;
      }
      throw new ApexNodeException("the node can't start: " + cause, cause);
    }
  }

  /** See {@link NodeLauncher#routes}. */
  Optional<String> route(String address) {
    return routes.translate(address);
  }

  void stop() {
    isStopping = true;
    stopServer();
  }

  private void stopServer() {
    Node running = server;
    if (running != null) {
      running.stop();
    }
  }

  private Ending run() {
    Throwable fatal = null;
    while (true) {
      try {
        if (hasRunOutOfMemory) {
          LockSupport.parkNanos(RESTART_PAUSE_NANOS);
        }
        Node failed = server;
        if (failed != null) {
          failed.release();
          server = null;
        }
        if (fatal != null || isStopping) {
          return fatal == null ? new Ending.Stopped(false) : new Ending.Broken(fatal);
        }
        Ending ending = runOnce();
        if (ending instanceof Ending.Broken(Throwable cause) && isOutOfMemory(cause)) {
          hasRunOutOfMemory = true;
        } else if (!(ending instanceof Ending.Stopped) || !hasRunOutOfMemory) {
          return ending;
        }
      } catch (OutOfMemoryError full) { // names the class, so that it is loaded before it is needed
        hasRunOutOfMemory = true;
        fatal = opened.isDone() ? fatal : full;
      } catch (StartRefused | RuntimeException | Error failed) {
        if (isOutOfMemory(failed) && opened.isDone()) {
          hasRunOutOfMemory = true;
        } else if (fatal == null) {
          fatal = failed;
        } else {
          server = null; // its release has failed too
        }
      }
    }
  }

  private Ending runOnce() throws StartRefused {
    if (hasRunOutOfMemory) {
      LOG.warn("the node restarts, because the JVM ran out of memory");
      hasRunOutOfMemory = false;
    }
    int applicationFiles = Math.clamp(Node.mostFiles() / 2, 0, Integer.MAX_VALUE);
    Node node = Node.openEmbedded(launcher.settings(), applicationFiles);
    server = node;
    routes = launcher.routes(node);
    opened.complete(null);
    if (isStopping || hasRunOutOfMemory) {
      node.stop();
    }
    Ending ending = launcher.run(node);
    server = null;
    return ending;
  }

  private static boolean isOutOfMemory(@Nullable Throwable failed) {
    return failed != null
        && (failed instanceof OutOfMemoryError || isOutOfMemory(failed.getCause()));
  }
}
