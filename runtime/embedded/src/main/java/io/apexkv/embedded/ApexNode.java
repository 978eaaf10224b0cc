package io.apexkv.embedded;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeDialer;
import io.apexkv.admin.WithheldServers;
import io.apexkv.admin.health.NodeReadiness;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.core.ClusterDescription;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Deadline;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Liveness;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.MapReport;
import io.apexkv.kernel.map.MapRules;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.server.loop.Ending;
import io.apexkv.server.node.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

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
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration MAP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final NodeSettings settings;
  private final String address;
  private final ApexClient client;
  private final Supplier<ApexClientBuilder> clients;
  final NodeReadiness readiness;

  /** The threads that reload certificates. They stop on an interrupt. */
  private final List<Thread> background;

  /** Completes before {@link #terminated}, whose callbacks may call {@link #close}. */
  private final CompletableFuture<Ending> released;

  private final CompletableFuture<Void> terminated = new CompletableFuture<>();

  private final NodeRunner server;

  private volatile boolean isLeaving;

  ApexNode(
      NodeSettings settings,
      NodeRunner server,
      String address,
      ApexClient client,
      Supplier<ApexClientBuilder> clients,
      List<Thread> background) {
    this.server = server;
    this.address = address;
    this.client = client;
    this.clients = clients;
    this.settings = settings;
    released = server.released;
    readiness = new NodeReadiness(settings);
    this.background = background;
    var unusedStage =
        released.thenAcceptAsync(
            this::terminate, Thread.ofPlatform().daemon().name("apexkv-terminated")::start);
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

  /** Configures another client, with this node's members and TLS. The caller closes it. */
  public ApexClientBuilder clientBuilder() {
    return clients.get();
  }

  /** This node's "host:port", for other clients and for {@code apex status --servers}. */
  public String address() {
    return address;
  }

  /**
   * The number of servers in the cluster, including those that are down; empty if this node does
   * not answer. A node that has changed its address may {@linkplain ApexClient#describe() describe}
   * fewer.
   */
  public Optional<Integer> memberCount() {
    return new AdminClient(NodeDialer.of(settings.tls()), settings.localAddress(), COUNT_TIMEOUT)
        .tryCall(
            node -> {
              ClusterDescription own = node.describe();
              return own.members().size() + WithheldServers.of(own, node).size();
            });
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
   * halted, as after a disk failure or a removal that {@link #leave} did not request.
   */
  public CompletableFuture<Void> terminated() {
    return terminated.copy();
  }

  /**
   * Removes this member from its cluster permanently, waits until the others have its data, and
   * closes it. The replication factor falls if it would exceed the number of members. Remove one
   * member at a time, and delete its directory afterwards.
   *
   * @throws ApexNodeException if this is the last member, another member is or goes down, or the
   *     thread is interrupted. After an interrupt, the removal continues. After a timeout, it may
   *     still take effect, and the replication factor stays lowered: call this method again.
   */
  public void leave() {
    NodeDialer dialer = NodeDialer.of(settings.tls());
    leave(new MapClient(dialer, List.of(settings.localAddress()), MAP_TIMEOUT));
  }

  void leave(MapClient cluster) {
    if (isLeaving && released.isDone() && isRemoval(released.join())) {
      close(); // an unconfirmed removal has taken effect
      return;
    }
    NodeDialer dialer = NodeDialer.of(settings.tls());
    try {
      AdminClient local = new AdminClient(dialer, settings.localAddress(), MAP_TIMEOUT);
      MapReport report = awaitOtherMembers(local);
      MapChange leave = new MapChange.Leave(settings.node());
      // A dry run, so that a refusal does not leave the replication factor lowered.
      String refusal =
          MapRules.apply(report.map().with(new ClusterMap.Policy(1, 0)), leave, _ -> Liveness.READY)
              .refusal();
      if (!refusal.isEmpty()) {
        throw new ApexNodeException("can't leave: " + refusal);
      }
      requestLeave(cluster, report.map(), otherMembers(report).size());
      if (!isRemoval(awaitEnding(local))) {
        throw new ApexNodeException("the node has stopped before it had left. Start it again.");
      }
      close();
    } catch (UserMistake | IOException | ExecutionException failed) {
      throw new ApexNodeException("can't leave: " + failed.getMessage(), failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ApexNodeException("the wait for the removal was interrupted", interrupted);
    }
  }

  private List<Integer> otherMembers(MapReport report) {
    return report.map().servers().stream()
        .filter(ServerRow::isMember)
        .map(ServerRow::id)
        .filter(id -> id != settings.node())
        .toList();
  }

  /** Returns the map once all other members are connected; throws if one stays down. */
  private MapReport awaitOtherMembers(AdminClient local) throws IOException {
    Deadline deadline = Deadline.after(RECONNECT_TIMEOUT);
    MapReport report;
    do {
      report = local.call(NodeConnection::map);
      if (report.connected().containsAll(otherMembers(report))) {
        return report;
      }
    } while (deadline.pause(POLL_INTERVAL));
    throw new ApexNodeException(
        "can't leave: of the members %s, only %s are connected. Start or replace the others.%s"
            .formatted(
                otherMembers(report),
                report.connected(),
                isLeaving ? " Then the removal continues." : ""));
  }

  /** Moving the data may take any time, but stalls while another member is down. */
  private Ending awaitEnding(AdminClient local) throws InterruptedException, ExecutionException {
    while (!released.isDone()) {
      try {
        awaitOtherMembers(local);
      } catch (IOException ignored) {
        // A removed node closes its port before it releases its directory.
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return released.get();
  }

  private static boolean isRemoval(Ending ending) {
    return ending instanceof Ending.Halted halted && halted.reason() == HaltReason.REMOVED;
  }

  private void requestLeave(MapClient cluster, ClusterMap map, int remainingMembers) {
    if (remainingMembers < map.policy().copies()) {
      cluster.setCopies(map, remainingMembers);
    }
    isLeaving = true;
    try {
      cluster.change(new MapChange.Leave(settings.node()));
    } catch (UserMistake failed) {
      if (failed.exitCode() != ExitCodes.WRONG_USE) {
        throw new ApexNodeException(
            "the removal is unconfirmed, and may still take effect: " + failed.getMessage(),
            failed);
      }
      // Raising the replication factor again would block the other member's removal.
      isLeaving = false;
      throw new ApexNodeException(
          "can't leave: the cluster has just changed, probably because another member is leaving."
              + " The replication factor may stay lowered. Keep this node running, and call leave()"
              + " again.",
          failed);
    }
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
    server.stop();
    released.join();
  }

  private void terminate(Ending ending) {
    stopBackground();
    switch (ending) {
      case Ending.Stopped _ -> terminated.complete(null);
      case Ending.Halted halted when isLeaving && isRemoval(halted) -> terminated.complete(null);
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
