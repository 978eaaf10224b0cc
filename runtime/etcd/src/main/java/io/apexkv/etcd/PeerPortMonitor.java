package io.apexkv.etcd;

import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.PeerPortRisk;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a peer port of {@code as-etcd} that authenticates no peer. Reports its risk in the log
 * and INFO, and closes it if a release below level 4 has left it open.
 */
record PeerPortMonitor(ClusterLink link, AuthState node) {

  private static final Logger LOG = LoggerFactory.getLogger(PeerPortMonitor.class);

  /** For a change that has failed, and for a new keyspace. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** Checks each new user table, until the link is closed. */
  void start() {
    Thread.ofPlatform().daemon().name("etcd-peer-port").start(this::run);
  }

  private void run() {
    while (!link.isClosed()) {
      long seen = link.newUsers().count();
      check();
      link.newUsers().await(seen, RETRY_INTERVAL);
    }
  }

  private void check() {
    closeIfDue();
    UserTable users = link.leaderStatus().users();
    PeerPortRisk risk;
    if (ClosedPort.of(users) != null || node.admitsOnlyMembers()) {
      risk = PeerPortRisk.FORGED_PEER;
    } else {
      risk = users.bypassesEtcdAuth(link.keyspace()) ? PeerPortRisk.BYPASS : PeerPortRisk.NONE;
    }
    if (risk != node.peerPortRisk() && risk != PeerPortRisk.NONE) {
      LOG.warn(risk.warning());
    }
    node.setPeerPortRisk(risk);
  }

  /**
   * Also stores the table if nobody has: only a node that has a table waits for newer ones after a
   * restart, and the port may be closed while it is down. The next check repeats a change that has
   * failed.
   */
  private void closeIfDue() {
    int keyspace = link.keyspace();
    LeaderStatus status = link.leaderStatus();
    if (status.usersVersion() == 0 || isDue(status.users(), keyspace)) {
      try {
        link.changeUsers(
                table -> isDue(table, keyspace) ? ClosedPort.follow(table, keyspace) : table,
                Runnable::run)
            .join();
      } catch (CompletionException refused) {
        LOG.warn("can't store the state of the peer port: {}", refused.getMessage());
      }
    }
  }

  private static boolean isDue(UserTable table, int keyspace) {
    return table.bypassesEtcdAuth(keyspace) || ClosedPort.isPending(table, keyspace);
  }
}
