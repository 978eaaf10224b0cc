package io.apexkv.embedded;

import io.apexkv.admin.bootstrap.NodeLauncher;
import io.apexkv.admin.health.NodeReadiness;
import io.apexkv.client.ApexClient;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.loop.Ending;
import io.apexkv.server.node.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A durable ApexKV server in this JVM, with a client of its cluster. Thread-safe.
 *
 * <pre>{@code
 * try (ApexNode node = ApexNode.start(Path.of("data"))) {
 *   node.client().put("greeting", "hello");
 * }
 * }</pre>
 *
 * <p>It runs on daemon threads, logs through SLF4J, installs no shutdown hook, and never exits the
 * JVM.
 */
public final class ApexNode implements AutoCloseable {
  private final String address;
  private final ApexClient client;
  final NodeReadiness readiness;

  /** The threads that reload certificates. They stop on an interrupt. */
  private final List<Thread> background;

  /** Completes before {@link #terminated}, whose callbacks may call {@link #close}. */
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  private final CompletableFuture<Void> terminated = new CompletableFuture<>();

  /** Null once it has stopped, so that this handle does not retain its buffers. */
  private volatile @Nullable Node server;

  ApexNode(
      NodeLauncher launcher,
      Node server,
      String address,
      ApexClient client,
      List<Thread> background) {
    this.server = server;
    this.address = address;
    this.client = client;
    readiness = new NodeReadiness(launcher.settings());
    this.background = background;
    Thread.ofPlatform().daemon().name("apexkv-node").start(() -> run(launcher, server));
  }

  /**
   * Starts a single node on a free loopback port.
   *
   * @param directory for the node's data alone; created if it is missing
   * @throws ApexNodeException if the node can't start
   */
  public static ApexNode start(Path directory) {
    return builder(directory).start();
  }

  /** Configures a node, such as a member of a cluster; see {@link #start}. */
  public static ApexNodeBuilder builder(Path directory) {
    return new ApexNodeBuilder(directory);
  }

  /** The shared client, which {@link #close} closes. It fails over to the other members. */
  public ApexClient client() {
    return client;
  }

  /** This node's "host:port", for other clients and for {@code apex status --servers}. */
  public String address() {
    return address;
  }

  /**
   * Why this node is not ready; empty if it is. A ready node knows a leader, has caught up, and has
   * the votes that the cluster needs from it. Use it for the readiness probe of a rolling restart.
   * It blocks while it queries the leaders.
   */
  public Optional<String> notReadyReason() {
    return Optional.ofNullable(
            released.isDone() ? "has stopped" : readiness.evaluate().notReadyReason())
        .map(reason -> "the node " + reason);
  }

  /**
   * Completes when the node has stopped. It fails with {@link ApexNodeException} if the node has
   * halted, as after a disk failure or its removal from the cluster.
   */
  public CompletableFuture<Void> terminated() {
    return terminated.copy();
  }

  /**
   * Closes the client, transfers Raft leadership, and waits until the node has released its
   * directory, ports and memory. Close locks and elections first, or they stay until their TTL
   * expires. Idempotent.
   */
  @Override
  public void close() {
    client.close();
    stopBackground();
    Node running = server;
    if (running != null) {
      running.stop();
    }
    released.join();
  }

  private void run(NodeLauncher launcher, Node node) {
    Ending ending;
    try {
      ending = launcher.run(node);
    } catch (RuntimeException | Error failed) {
      ending = new Ending.Broken(failed);
    }
    stopBackground();
    server = null;
    released.complete(null);
    switch (ending) {
      case Ending.Stopped _ -> terminated.complete(null);
      case Ending.Halted halted ->
          terminated.completeExceptionally(new ApexNodeException(halted.message()));
      case Ending.Broken(Throwable cause) ->
          terminated.completeExceptionally(
              new ApexNodeException("the node has failed: " + cause, cause));
    }
  }

  private void stopBackground() {
    background.forEach(Thread::interrupt);
    try {
      for (Thread thread : background) {
        thread.join();
      }
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
  }
}
