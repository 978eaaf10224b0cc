package io.apexkv.cli.exchange;

import io.apexkv.cli.UserMistake;
import io.apexkv.cli.local.ClusterView;
import io.apexkv.cli.local.MapClient;
import io.apexkv.cli.local.Reachable;
import io.apexkv.client.ApexClient;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** A running cluster: its keys, and its list of quorum keyspaces. */
final class ClusterAccess implements AutoCloseable {

  private final Reachable nodes;
  private final MapClient maps;
  private final ApexClient client;

  ClusterAccess(Reachable nodes, Duration timeout) {
    this.nodes = nodes;
    maps = new MapClient(nodes.addresses(), timeout);
    client = ApexClient.builder(String.join(",", nodes.addresses())).timeout(timeout).build();
  }

  ApexClient client() {
    return client;
  }

  /** The quorum keyspaces, by name. */
  Map<String, KeyspaceSettings> keyspaces() throws IOException {
    // A view has the newest map of all nodes, but it does not wait for slow ones.
    ClusterView view = nodes.view();
    ClusterMap newest = view == null ? null : view.map();
    ClusterMap map = newest != null ? newest : maps.await("list the keyspaces", any -> true);
    Map<String, KeyspaceSettings> byName = new TreeMap<>();
    map.keyspaces().rows().forEach(row -> byName.put(row.name(), row.settings()));
    return byName;
  }

  /**
   * Creates a keyspace. Some servers may refuse its keys for another moment.
   *
   * @throws UserMistake as {@link MapClient#change} does
   */
  void create(KeyspaceSettings settings) {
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
