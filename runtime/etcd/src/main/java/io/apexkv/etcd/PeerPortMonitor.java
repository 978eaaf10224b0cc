package io.apexkv.etcd;

import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.kernel.users.ClosedPort;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.access.PeerPortRisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports how far etcd's authentication protects a peer port without TLS, in the log and INFO. */
record PeerPortMonitor(ClusterLink link, AuthState node) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPortMonitor.class);

  void check() {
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
}
