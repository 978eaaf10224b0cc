package io.apexkv.cli.repl;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.ApexClient;
import io.apexkv.client.HistoryKeyspace;
import io.apexkv.client.Watch;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.client.core.Outcome;
import io.apexkv.client.core.WatchRequest;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster connection of {@code apex cli}. It connects lazily, because help and most usage
 * errors need no cluster.
 */
final class CliTarget implements Interpreter.Target, AutoCloseable {

  private final List<String> given;
  private final DirOption dir;
  private final Duration timeout;
  private @Nullable Reachable nodes;
  private @Nullable ApexClient client;

  /**
   * @param given empty for the local cluster
   */
  CliTarget(List<String> given, DirOption dir, Duration timeout) {
    this.given = given;
    this.dir = dir;
    this.timeout = timeout;
  }

  /** The reachable nodes. Fails the command if there are none. */
  Reachable nodes() {
    if (nodes == null) {
      try {
        nodes = given.isEmpty() ? Reachable.local(dir, "before the command") : Reachable.at(given);
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
    return nodes;
  }

  private ApexClient client() {
    if (client == null) {
      client = NodeConnector.client(nodes().addresses()).timeout(timeout).build();
    }
    return client;
  }

  @Override
  public Outcome ask(ClientRequest request) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    client().submit(request, outcome::complete);
    return outcome.join();
  }

  @Override
  public Watch watch(WatchRequest request) {
    return client().watch(request);
  }

  /** The map comes first, because a quorum keyspace must not wait for a leader of group 1. */
  @Override
  public Optional<HistoryKeyspace> history(String name) {
    ClusterMap map = NodeProbe.newestMap(nodes().addresses(), ClusterView.PATIENCE);
    if (map != null && map.keyspaces().named(name) != null) {
      return Optional.empty();
    }
    HistoryCatalog catalog = HistoryCatalog.ask(client());
    boolean hasHistory = catalog.isKnown() ? catalog.named(name).isPresent() : map != null;
    return hasHistory ? Optional.of(client().history(name)) : Optional.empty();
  }

  @Override
  public @Nullable String address() {
    return given.size() == 1 ? nodes().addresses().getFirst() : null;
  }

  @Override
  public @Nullable ClusterView view() throws IOException {
    return nodes().view();
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
