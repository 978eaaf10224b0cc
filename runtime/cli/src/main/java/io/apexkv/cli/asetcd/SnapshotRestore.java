package io.apexkv.cli.asetcd;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.ClusterClient;
import io.apexkv.admin.NodeConnection;
import io.apexkv.admin.NodeConnector;
import io.apexkv.cli.users.UserClient;
import io.apexkv.client.ApexClient;
import io.apexkv.client.history.HistorySender;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.copy.EtcdCopier;
import io.apexkv.etcd.copy.LeaseKeeper;
import io.apexkv.etcd.copy.RestoredDirectory;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.OutageLogger;
import io.apexkv.etcd.member.MemberTable;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.RevisionKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills a cluster whose founders have started on the output of {@code etcdutl snapshot restore}.
 * They all have the same data, so whoever leads continues the import.
 *
 * <p>The member that has verified the import proceeds, and creates the member table. That table is
 * the cluster's durable record that the restore is over, and the others wait for it. Every member
 * that has led keeps the leases alive until it serves clients.
 */
final class SnapshotRestore {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotRestore.class);

  private final Path directory;
  private final String node;
  private final String keyspace;
  private final ApexClient client;
  private @Nullable LeaseKeeper leases;

  /**
   * @param node where this process reaches its node
   */
  SnapshotRestore(Path directory, String node, String keyspace) {
    this.directory = directory;
    this.node = node;
    this.keyspace = keyspace;
    client = NodeConnector.client(List.of(node)).build();
  }

  /** Returns once the keyspace may be served. */
  void run() throws InterruptedException {
    OutageLogger waits = new OutageLogger();
    while (true) {
      try {
        if (isOver(client::submit) || tryImport(client::submit)) {
          return;
        }
      } catch (IOException failed) {
        waits.note("the snapshot is not restored yet: " + failed.getMessage());
      }
      Thread.sleep(ClusterLink.POLL_INTERVAL);
    }
  }

  /** Leaves the leases to their holders. Call it just before the first client is served. */
  void finish() {
    try (client;
        LeaseKeeper keeper = leases) {
      if (keeper != null) {
        keeper.renewAll();
      }
    } catch (IOException failed) {
      LOG.warn("can't renew the restored leases once more: {}", failed.getMessage());
    }
  }

  private static boolean isOver(HistorySender cluster) throws IOException {
    return EtcdCopier.find(cluster, MemberTable.KEYSPACE).isPresent();
  }

  /** False if this member is not the leader. */
  private boolean tryImport(HistorySender cluster) throws IOException {
    try (NodeConnection own = AdminClient.of(node, ClusterClient.RESPONSE_TIMEOUT).connect()) {
      GroupReport group = own.group(RevisionKeys.GROUP);
      if (group == null || group.leader() != own.describe().node()) {
        return false;
      }
    }
    if (!Files.exists(RestoredDirectory.databaseIn(directory))) {
      throw new UserMistake(
          "the restore is unfinished, but '" + directory + "' no longer has etcd's database.",
          "Put the folder member back, or restore the snapshot again on every member.");
    }
    LOG.info("imports the snapshot in '{}'", directory);
    LeaseKeeper keeper = leases == null ? LeaseKeeper.start(cluster, keyspace) : leases;
    leases = keeper;
    EtcdCopier.UserWriter users =
        (id, change) -> changeUsers(table -> ClosedPort.follow(change.apply(table), id));
    EtcdCopier.Copied copied =
        EtcdCopier.restore(directory, new EtcdCopier.Target(cluster, users, keyspace));
    copied.warnings().forEach(LOG::warn);
    LOG.info("has restored {} keys at revision {}", copied.keys(), copied.revision());
    keeper.renewAll(); // before the member table, after which no member would resume
    return true;
  }

  private void changeUsers(UnaryOperator<UserTable> change) throws IOException {
    try {
      var _ = new UserClient(List.of(node)).change(change);
    } catch (UserMistake failed) {
      if (failed.exitCode() == ExitCodes.WRONG_USE) {
        throw failed;
      }
      throw new IOException(failed.getMessage(), failed);
    }
  }
}
