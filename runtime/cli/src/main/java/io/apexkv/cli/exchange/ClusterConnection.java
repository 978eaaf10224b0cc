package io.apexkv.cli.exchange;

import io.apexkv.admin.MapClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.backup.HintedHandoffBarrier;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.cli.status.Reachable;
import io.apexkv.cli.users.UserClient;
import io.apexkv.client.ApexClient;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The connection of an import or export to a cluster, for keys and keyspace administration. */
final class ClusterConnection implements AutoCloseable {

  private final Reachable nodes;
  private final Duration timeout;
  private final MapClient maps;
  private ApexClient client;

  ClusterConnection(Reachable nodes, Duration timeout) {
    this.nodes = nodes;
    this.timeout = timeout;
    maps = new MapClient(nodes.addresses(), timeout);
    client = NodeConnector.client(nodes.addresses()).timeout(timeout).build();
  }

  List<String> addresses() {
    return nodes.addresses();
  }

  ApexClient client() {
    return client;
  }

  /** Replaces the client by one with the current credentials of {@link NodeConnector}. */
  void reconnect() {
    client.close();
    client = NodeConnector.client(nodes.addresses()).timeout(timeout).build();
  }

  UserClient users() {
    return new UserClient(nodes.addresses());
  }

  /** The latest cluster map that any node reports. */
  ClusterMap map() throws IOException {
    ClusterView view = nodes.view(); // it does not wait for slow nodes
    ClusterMap newest = view == null ? null : view.map();
    return newest != null ? newest : maps.await("list the keyspaces", any -> true);
  }

  /** The quorum keyspaces of a map, by name. */
  static Map<String, KeyspaceSettings> keyspaces(ClusterMap map) {
    Map<String, KeyspaceSettings> byName = new TreeMap<>();
    map.keyspaces().rows().forEach(row -> byName.put(row.name(), row.settings()));
    return byName;
  }

  HistoryCatalog histories() {
    return HistoryCatalog.ask(client);
  }

  /** See {@link HintedHandoffBarrier#await}. */
  @Nullable
  String awaitSloppyWrites(ClusterMap map, Keyspace keyspace, ProgressLine line)
      throws IOException {
    return HintedHandoffBarrier.await(nodes, map, keyspace, timeout, line);
  }

  /**
   * Creates a keyspace. Some servers may refuse its keys for another moment.
   *
   * @throws UserMistake as {@link MapClient#change} does
   */
  void create(KeyspaceSettings settings) {
    histories().refuse(settings.name(), "A quorum keyspace needs another name.");
    maps.change(new MapChange.CreateKeyspace(settings));
    maps.await(
        "place the keyspace " + settings.name(),
        map -> {
          Keyspace made = map.keyspaces().named(settings.name());
          return made != null && made.isPlaced();
        });
  }

  @Override
  public void close() {
    client.close();
  }
}
