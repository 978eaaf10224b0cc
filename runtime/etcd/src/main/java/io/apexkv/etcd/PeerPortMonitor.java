package io.apexkv.etcd;

import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.etcd.link.LeaderStatus;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.PeerPortRisk;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports how far etcd's authentication protects a peer port without TLS, in the log and INFO.
 * Closes the port if a user table that was stored below level 4 marks that as pending.
 */
record PeerPortMonitor(ClusterLink link, AuthState node) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPortMonitor.class);

  void check() {
    closeIfDue();
    UserTable users = link.leaderStatus().users();
    PeerPortRisk risk;
    if (ClosedPort.of(users) != null) {
      risk = PeerPortRisk.FORGED_PEER;
    } else {
      risk = users.hasEtcdAuth(link.keyspace()) ? PeerPortRisk.BYPASS : PeerPortRisk.NONE;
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
    if (status.usersVersion() == 0 || ClosedPort.isPending(status.users(), keyspace)) {
      try {
        link.changeUsers(
                table ->
                    ClosedPort.isPending(table, keyspace)
                        ? ClosedPort.follow(table, keyspace)
                        : table,
                Runnable::run)
            .join();
      } catch (CompletionException refused) {
        LOG.warn("can't store the state of the peer port: {}", refused.getMessage());
      }
    }
  }
}
