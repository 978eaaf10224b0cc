package io.apexkv.server.tls;

import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * How servers know each other in TLS. Each cluster key stands for one key pair and its self-signed
 * certificate, which every server makes by itself. Both sides of a connection show the one of their
 * first key, and accept that of either key. So they need no authority, and nothing expires.
 */
public final class ClusterIdentity {

  /** The server name that a caller asks for. No host has it. */
  public static final String NAME = "cluster-key.apexkv.invalid";

  private final TlsIdentity shown;
  private final List<X509Certificate> accepted;
  private final SSLContext dialling;

  /**
   * @param ofKeys one for each cluster key, in their order; its certificate is for {@link #NAME}
   */
  public ClusterIdentity(List<TlsIdentity> ofKeys) {
    shown = ofKeys.getFirst();
    accepted = ofKeys.stream().map(TlsIdentity::certificate).toList();
    dialling = TlsContexts.ofClient(accepted, shown);
  }

  /** For a connection to a server of this cluster. The caller must ask for {@link #NAME}. */
  public SSLContext dialling() {
    return dialling;
  }

  TlsIdentity shown() {
    return shown;
  }

  List<X509Certificate> accepted() {
    return accepted;
  }

  /** Whether a certificate has the public key of a cluster key. */
  boolean isOf(Certificate certificate) {
    byte[] key = certificate.getPublicKey().getEncoded();
    return accepted.stream().anyMatch(own -> Arrays.equals(key, own.getPublicKey().getEncoded()));
  }
}
