package io.apexkv.cli.exchange;

import io.apexkv.admin.NodeConnector;
import io.apexkv.admin.WideningCheck;
import io.apexkv.client.history.HistoryName;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.etcd.link.OtherKeyspaces;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Writes the users of an import, and lets the nodes' ports follow them. Open ports close atomically
 * with that write. A closed peer port of {@code as-etcd} changes its owner just before the keyspace
 * opens, so a failed copy can be repeated with the same login.
 *
 * @param ownsPeerPort whether {@code as-etcd} members serve the keyspace
 * @param hasPeerTls whether the nodes require it; then an admin can restrict the default user
 */
record ImportUserWriter(ClusterConnection cluster, boolean ownsPeerPort, boolean hasPeerTls)
    implements EtcdCopier.UserWriter {
  @Override
  public void change(int keyspace, UnaryOperator<UserTable> change) throws IOException {
    List<HistoryName> histories = cluster.histories().names();
    List<Integer> live = histories.stream().map(HistoryName::id).toList();
    List<Integer> spared =
        ownsPeerPort ? List.of() : OtherKeyspaces.of(keyspace, cluster.map(), histories);
    boolean mayClose =
        ownsPeerPort
            || (!hasPeerTls
                && cluster.users().newest().table().permissionsOf(Principal.UNKNOWN).isUnlimited());
    write(
        mayClose,
        table -> {
          UserTable next =
              change.apply(live.contains(keyspace) ? EtcdAuth.withoutDropped(table, live) : table);
          if (mayClose && ClosedPort.of(next) == null) {
            next = ClosedPort.follow(next, keyspace);
            if (next.hasEtcdAuth(keyspace)) {
              next = new ClosedPort(keyspace).sparing(next, spared);
            }
          }
          WideningCheck.ofChange(table, next, ownsPeerPort);
          if (!ownsPeerPort) {
            requireAdmin(table, next);
          }
          return next;
        });
  }

  /** Only {@code as-etcd} can reset root's password. */
  private static void requireAdmin(UserTable last, UserTable next) {
    if (ClosedPort.of(last) == null
        && ClosedPort.of(next) != null
        && next.users().stream().noneMatch(user -> logsInAsAdmin(next, user))) {
      throw WideningCheck.bypass(
          "Closing them needs an admin, and root has no password. Add one first: 'apex user add"
              + " NAME --role admin'.");
    }
  }

  private static boolean logsInAsAdmin(UserTable table, UserRow user) {
    return user.secrets().stream()
        .filter(
            secret -> secret.kind() != Secret.Kind.PASSWORD || !Secrets.hashOf(secret).isEmpty())
        .map(secret -> new Principal(user.id(), secret.id(), 0, false))
        .anyMatch(who -> table.permissionsOf(who).isUnlimited());
  }

  @Override
  public void beforeOpen(int keyspace) throws IOException {
    if (ownsPeerPort) {
      write(/* mayClose= */ true, table -> ClosedPort.follow(table, keyspace));
    }
  }

  private void write(boolean mayClose, UnaryOperator<UserTable> change) {
    if (mayClose) {
      // The change may end this command's permissions. It has created the keyspace, as an admin.
      NodeConnector.adapt((_, dialer) -> dialer.asMember());
      cluster.reconnect();
    }
    var _ = cluster.users().change(change);
  }
}
