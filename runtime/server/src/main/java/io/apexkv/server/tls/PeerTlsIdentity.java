package io.apexkv.server.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * Mutual TLS between servers. Every server derives the same key pair and self-signed certificate
 * from each cluster key. Both sides present the certificate of their first key, and accept the
 * certificate of either key. So no CA is needed, and nothing expires.
 */
public final class PeerTlsIdentity {

  /** The SNI name that selects this identity. It is not a real host. */
  public static final String NAME = "cluster-key.apexkv.invalid";

  private final TlsIdentity presented;
  private final List<X509Certificate> accepted;
  private final SSLContext dialling;

  /**
   * @param identities one per cluster key, in order, each with a certificate for {@link #NAME}
   */
  public PeerTlsIdentity(List<TlsIdentity> identities) {
    presented = identities.getFirst();
    accepted = identities.stream().map(TlsIdentity::certificate).toList();
    dialling = TlsContexts.ofClient(accepted, presented);
  }

  /** The context for connecting to a server of this cluster, with {@link #NAME} as the SNI name. */
  public SSLContext dialling() {
    return dialling;
  }

  /** A client-facing certificate for a node whose clients all hold the cluster key. */
  public NodeCertificate asNodeCertificate() {
    return new NodeCertificate(presented, accepted);
  }

  TlsIdentity presented() {
    return presented;
  }

  List<X509Certificate> accepted() {
    return accepted;
  }

  /** Whether a certificate has the public key of a cluster key. */
  boolean matches(Certificate certificate) {
    byte[] key = certificate.getPublicKey().getEncoded();
    return accepted.stream().anyMatch(own -> Arrays.equals(key, own.getPublicKey().getEncoded()));
  }
}
