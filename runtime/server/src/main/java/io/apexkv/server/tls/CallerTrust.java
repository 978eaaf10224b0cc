package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Ends the handshake of a caller whose certificate is wrong. A node without authorities for clients
 * ignores their certificates, so that clients can get theirs first.
 */
final class CallerTrust implements X509TrustManager {

  private final @Nullable ClusterIdentity cluster;
  private final List<X509Certificate> authorities;
  private final @Nullable X509TrustManager ofClients;
  private final CertificateInventory inventory;

  CallerTrust(
      @Nullable ClusterIdentity cluster,
      List<X509Certificate> authorities,
      CertificateInventory inventory) {
    this.inventory = inventory;
    this.cluster = cluster;
    this.authorities = authorities;
    ofClients = authorities.isEmpty() ? null : TlsContexts.trusting(authorities);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (ofClients != null && (cluster == null || !cluster.isOf(chain[0]))) {
      ofClients.checkClientTrusted(chain, type);
      inventory.presented(chain, Instant.now());
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("this side only accepts connections");
  }

  /** A browser offers its user only the certificates of these. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    List<X509Certificate> ofServers = cluster == null ? List.of() : cluster.accepted();
    return Stream.concat(authorities.stream(), ofServers.stream()).toArray(X509Certificate[]::new);
  }
}
