package io.apexkv.cli.asetcd;

import io.apexkv.cli.users.UserClient;
import io.apexkv.client.history.HistoryName;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.service.EtcdAuth;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A refound replaces lost users by a table that admits only the cluster key. A member with a plain
 * peer port has no such key, so this protects its data by etcd's authentication instead.
 */
record LostAuthRecovery(LocalNode node, String keyspace) {
  private static final Logger LOG = LoggerFactory.getLogger(LostAuthRecovery.class);

  /** Does nothing if the member can use the table. */
  void run() throws InterruptedException {
    LocalNode.retry("the users are not checked yet", this::recover);
  }

  private void recover() throws IOException {
    UserClient users = node.users();
    UserTable found = users.newest().table();
    if (!found.users().getFirst().roles().isEmpty()) {
      return;
    }
    if (found.users().stream().anyMatch(user -> user.roles().contains(UserTable.ADMIN.name()))) {
      throw new UserMistake(
          "the user 'default' has no permissions, so this member needs peer TLS.",
          "Start it with https peer URLs and its peer certificate.");
    }
    Optional<Integer> id = served(node.keyspaces());
    var _ = users.change(table -> protect(table, id));
    LOG.warn(
        id.isEmpty()
            ? "the users and the keyspace were lost, so authentication is disabled"
            : "changes of users were lost, so authentication is enabled. Check 'etcdctl user"
                + " list'. If root has no password, set it with the file reset-root-password");
  }

  /** A refound renames a keyspace whose metadata is lost. */
  private Optional<Integer> served(List<HistoryName> all) {
    return all.stream()
        .max(Comparator.comparing(each -> each.name().equals(keyspace)))
        .map(HistoryName::id);
  }

  private static UserTable protect(UserTable lost, Optional<Integer> keyspace) {
    UserTable open = lost.with(lost.users().getFirst().withRoles(List.of(UserTable.ADMIN.name())));
    return keyspace
        .map(id -> ClosedPort.follow(EtcdAuth.of(open, id).enabled().applyTo(open, id), id))
        .orElse(open);
  }
}
