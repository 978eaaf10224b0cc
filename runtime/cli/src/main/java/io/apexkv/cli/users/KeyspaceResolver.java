package io.apexkv.cli.users;

import io.apexkv.admin.NodeProbe;
import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.client.history.HistoryName;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.KeyspaceTable;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.wire.RevisionRequest;
import java.util.List;

/**
 * Translates between keyspace names and the ids in grants. It queries group 1 only for keyspaces
 * outside the cluster map, so that other permissions can be changed while group 1 has no leader.
 */
final class KeyspaceResolver {

  private static final String EVERY_KEYSPACE = "*";
  private static final String DROPPED = "(dropped)";

  private final List<String> addresses;
  private final @Nullable ClusterMap map;
  private @Nullable HistoryCatalog histories;

  KeyspaceResolver(List<String> addresses) {
    this.addresses = addresses;
    map = NodeProbe.newestMap(addresses, ClusterView.PATIENCE);
  }

  int id(String name) {
    if (name.equals(KeyspaceSettings.DEFAULT_NAME)) {
      return Grant.DEFAULT_KEYSPACE;
    }
    if (name.equals(EVERY_KEYSPACE)) {
      return Grant.EVERY_KEYSPACE;
    }
    Keyspace quorum = quorums().named(name);
    return quorum != null ? quorum.id() : histories().require(name).id();
  }

  String name(int id) {
    if (id >= RevisionRequest.FIRST_KEYSPACE) {
      return histories().names().stream()
          .filter(each -> each.id() == id)
          .map(HistoryName::name)
          .findAny()
          .orElse(histories().isKnown() ? DROPPED : "(group 1 does not answer)");
    }
    return switch (id) {
      case Grant.EVERY_KEYSPACE -> EVERY_KEYSPACE;
      case Grant.DEFAULT_KEYSPACE -> KeyspaceSettings.DEFAULT_NAME;
      default ->
          quorums().rows().stream()
              .filter(row -> row.id() == id)
              .map(Keyspace::name)
              .findAny()
              .orElse(DROPPED);
    };
  }

  private KeyspaceTable quorums() {
    return map == null ? KeyspaceTable.NONE : map.keyspaces();
  }

  private HistoryCatalog histories() {
    if (histories == null) {
      histories = HistoryCatalog.ask(addresses);
    }
    return histories;
  }
}
