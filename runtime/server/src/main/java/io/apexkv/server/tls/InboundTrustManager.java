package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies the certificates of inbound connections. A node without a client CA ignores client
 * certificates, so that they can be rolled out to clients first.
 */
final class InboundTrustManager implements X509TrustManager {

  private final @Nullable PeerTlsIdentity cluster;
  private final List<X509Certificate> clientCas;
  private final @Nullable X509TrustManager clientTrust;
  private final @Nullable CertificatePolicy etcdPolicy;
  private final CertificateInventory inventory;

  /**
   * @param etcdPolicy null for the JDK's rules
   */
  InboundTrustManager(
      @Nullable PeerTlsIdentity cluster,
      List<X509Certificate> clientCas,
      @Nullable CertificatePolicy etcdPolicy,
      CertificateInventory inventory) {
    this.etcdPolicy = etcdPolicy;
    this.inventory = inventory;
    this.cluster = cluster;
    this.clientCas = clientCas;
    clientTrust = clientCas.isEmpty() ? null : TlsContexts.trusting(clientCas);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (clientTrust != null && (cluster == null || !cluster.matches(chain[0]))) {
      if (etcdPolicy == null) {
        clientTrust.checkClientTrusted(chain, type);
      } else {
        CertificateChains.verify(List.of(chain), clientCas, CertificateChains.Usage.CLIENT);
        etcdPolicy.checkRevocation(List.of(chain));
        etcdPolicy.checkNames(chain[0]);
      }
      inventory.presented(chain, Instant.now());
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("this side only accepts connections");
  }

  /** A browser offers its user only certificates from these issuers. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    List<X509Certificate> peerCertificates = cluster == null ? List.of() : cluster.accepted();
    return Stream.concat(clientCas.stream(), peerCertificates.stream())
        .toArray(X509Certificate[]::new);
  }
}
