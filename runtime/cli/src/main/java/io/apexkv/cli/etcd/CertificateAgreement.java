package io.apexkv.cli.etcd;

import io.apexkv.admin.AdminClient;
import io.apexkv.admin.NodeInfo;
import io.apexkv.admin.tls.EndpointTls;
import io.apexkv.console.command.UserMistake;
import io.apexkv.etcd.link.ClusterLink;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Permission;
import io.apexkv.kernel.users.UserTable;

/**
 * A separate endpoint has its own TLS options. While the default user reaches the keys, it must
 * demand client certificates exactly if its nodes do. Otherwise one of them bypasses the other.
 */
final class CertificateAgreement {

  private CertificateAgreement() {}

  /**
   * Waits for a node's answer. Nodes of 0.3.0 tell only whether servers need TLS.
   *
   * @param tls the endpoint's; null for plain text
   * @throws UserMistake if the endpoint must not serve
   */
  static void require(ClusterLink link, @Nullable EndpointTls tls) throws InterruptedException {
    NodeInfo info = awaitInfo(link);
    UserTable users = link.leaderStatus().users();
    if (users.hasEtcdAuth(link.keyspace())) {
      return;
    }
    if (tls != null && tls.requiresClientCertificate()) {
      if (users.admitsAnonymous(link.keyspace())
          && (info.is("client_certificates", "no") || info.is("peer_tls", "no"))) {
        throw new UserMistake(
            "this endpoint demands a client certificate, but the nodes admit clients without one.",
            "Give the nodes --tls-client-ca too. To accept the difference, give this endpoint"
                + " --allow-plain-text.");
      }
    } else if (users.permissionsOf(Principal.MEMBER).has(Permission.READ)
        && info.is("client_certificates", "required")) {
      throw new UserMistake(
          "the nodes demand client certificates, but this endpoint would admit clients without"
              + " one.",
          "Give --tls-cert, --tls-key and --tls-client-ca, or else --allow-plain-text.");
    }
  }

  /** A node that has just started may refuse INFO, and that reply says nothing about its ports. */
  private static NodeInfo awaitInfo(ClusterLink link) throws InterruptedException {
    while (true) {
      var info = AdminClient.of(link.lastResponder(), link.timeouts().request()).tryInfo();
      if (info.isPresent()) {
        return info.get();
      }
      Thread.sleep(ClusterLink.POLL_INTERVAL);
    }
  }
}
