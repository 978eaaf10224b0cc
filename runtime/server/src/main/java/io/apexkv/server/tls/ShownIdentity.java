package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Chooses what to show in a handshake: the cluster's identity to a caller that asks for {@link
 * ClusterIdentity#NAME}, and else the usual one. The platform skips a key of the wrong type.
 */
final class ShownIdentity extends X509ExtendedKeyManager {

  private static final String USUAL = "usual";
  private static final String CLUSTER = "cluster";
  private static final SNIHostName CLUSTER_NAME = new SNIHostName(ClusterIdentity.NAME);

  private final @Nullable TlsIdentity usual;
  private final @Nullable TlsIdentity ofCluster;

  ShownIdentity(@Nullable TlsIdentity usual, @Nullable TlsIdentity ofCluster) {
    this.usual = usual;
    this.ofCluster = ofCluster;
  }

  private static String alias(SSLSession handshake) {
    return handshake instanceof ExtendedSSLSession session
            && session.getRequestedServerNames().contains(CLUSTER_NAME)
        ? CLUSTER
        : USUAL;
  }

  private @Nullable TlsIdentity identity(String alias) {
    return alias.equals(CLUSTER) ? ofCluster : usual;
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    TlsIdentity identity = identity(alias);
    return identity == null ? null : identity.key();
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    TlsIdentity identity = identity(alias);
    return identity == null ? null : identity.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
    return alias(engine.getHandshakeSession());
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return alias(((SSLSocket) socket).getHandshakeSession());
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
    return USUAL;
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return USUAL;
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[] {USUAL, CLUSTER};
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {USUAL};
  }
}
