package io.apexkv.cli.exchange;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.cli.status.ClusterView;
import io.apexkv.cli.users.UserClient;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.FeatureGate;
import java.io.IOException;
import java.util.List;

/**
 * Lets the peer port of {@code as-etcd} follow an imported keyspace. Call it only after the cluster
 * has let this command create the keyspace, as an admin.
 */
final class PeerPortUpdate {
  private PeerPortUpdate() {}

  /** Before the first key: an open port must not expose protected keys, even after a crash. */
  static void closeIfOpen(ClusterConnection cluster, String keyspace, int id) throws IOException {
    UserTable table = cluster.users().newest().table();
    if (table.hasEtcdAuth(id) && ClosedPort.of(table) == null) {
      run(cluster, keyspace);
      cluster.reconnect();
    }
  }

  /** The last step of an import. */
  static void run(ClusterConnection cluster, String keyspace) throws IOException {
    List<String> nodes = cluster.addresses();
    String served = "apexkv_etcd_keyspace:" + keyspace + "\r\n";
    if (!cluster.map().allows(FeatureGate.CLOSED_PEER_PORT)
        || AdminClient.fanOut(nodes, node -> AdminClient.of(node, ClusterView.PATIENCE).info())
            .stream()
            .noneMatch(info -> info.contains(served))) {
      return;
    }

    int id = cluster.histories().require(keyspace).id();
    // The change may end this command's permissions, before the nodes have confirmed it.
    NodeDialer dialer = NodeConnector.dialer(nodes.getFirst()).asMember();
    NodeConnector.configure(_ -> dialer);
    new UserClient(nodes).change(table -> ClosedPort.follow(table, id));
  }
}
