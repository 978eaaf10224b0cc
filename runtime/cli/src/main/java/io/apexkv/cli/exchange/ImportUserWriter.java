package io.apexkv.cli.exchange;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.NodeDialer;
import io.apexkv.client.history.HistoryName;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Writes the users of an import, and lets the peer port of {@code as-etcd} follow them. An open
 * port closes atomically with that write. A closed port changes its owner just before the keyspace
 * opens, so a failed copy can be repeated with the same login.
 *
 * @param ownsPeerPort whether {@code as-etcd} members serve the keyspace
 */
record ImportUserWriter(ClusterConnection cluster, boolean ownsPeerPort)
    implements EtcdCopier.UserWriter {
  @Override
  public void change(int keyspace, UnaryOperator<UserTable> change) throws IOException {
    List<Integer> live = cluster.histories().names().stream().map(HistoryName::id).toList();
    write(
        table -> {
          UserTable next =
              change.apply(live.contains(keyspace) ? EtcdAuth.withoutDropped(table, live) : table);
          return ownsPeerPort && ClosedPort.of(next) == null
              ? ClosedPort.follow(next, keyspace)
              : next;
        });
  }

  @Override
  public void beforeOpen(int keyspace) throws IOException {
    if (ownsPeerPort) {
      write(table -> ClosedPort.follow(table, keyspace));
    }
  }

  private void write(UnaryOperator<UserTable> change) {
    if (ownsPeerPort) {
      // The change may end this command's permissions. It has created the keyspace, as an admin.
      NodeDialer dialer = NodeConnector.dialer(cluster.addresses().getFirst()).asMember();
      NodeConnector.configure(_ -> dialer);
      cluster.reconnect();
    }
    var _ = cluster.users().change(change);
  }
}
