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
 * Selects the certificate by SNI: the peer identity for {@link PeerTlsIdentity#NAME}, else the
 * default identity. The JDK skips a key of the wrong type.
 */
final class SniKeyManager extends X509ExtendedKeyManager {

  private static final String DEFAULT = "usual";
  private static final String CLUSTER = "cluster";
  private static final SNIHostName CLUSTER_NAME = new SNIHostName(PeerTlsIdentity.NAME);

  private final @Nullable TlsIdentity defaultIdentity;
  private final @Nullable TlsIdentity peerIdentity;

  SniKeyManager(@Nullable TlsIdentity defaultIdentity, @Nullable TlsIdentity peerIdentity) {
    this.defaultIdentity = defaultIdentity;
    this.peerIdentity = peerIdentity;
  }

  private static String alias(SSLSession handshake) {
    return handshake instanceof ExtendedSSLSession session
            && session.getRequestedServerNames().contains(CLUSTER_NAME)
        ? CLUSTER
        : DEFAULT;
  }

  private @Nullable TlsIdentity identity(String alias) {
    return alias.equals(CLUSTER) ? peerIdentity : defaultIdentity;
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
    return DEFAULT;
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return DEFAULT;
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return new String[] {DEFAULT, CLUSTER};
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return new String[] {DEFAULT};
  }
}
