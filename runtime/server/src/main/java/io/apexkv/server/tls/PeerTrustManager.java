package io.apexkv.server.tls;

import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies peer certificates. A dialled server's certificate must name its host. A caller gets all
 * permissions, so its certificate must be a server's too, and, as in etcd, name the caller's
 * address. The node's own certificate needs no matching name, because the node dials itself at its
 * bind address.
 */
final class PeerTrustManager extends X509ExtendedTrustManager {
  // The types of subject alternative names (RFC 5280).
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private final X509Certificate own;
  private final boolean checksAddresses;
  private final X509ExtendedTrustManager trust;

  PeerTrustManager(NodeCertificate certificate, boolean checksAddresses) {
    this.checksAddresses = checksAddresses;
    own = certificate.identity().certificate();
    trust = (X509ExtendedTrustManager) TlsContexts.trusting(certificate.clientCas());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (!own.equals(chain[0])) {
      trust.checkServerTrusted(chain, type);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    if (!own.equals(chain[0])) {
      trust.checkServerTrusted(chain, type, socket);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (!own.equals(chain[0])) {
      trust.checkServerTrusted(chain, type, engine);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("the caller's address is unknown");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    trust.checkClientTrusted(chain, type, socket);
    checkCaller(chain, socket.getInetAddress());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    trust.checkClientTrusted(chain, type, engine);
    checkCaller(chain, InetAddress.ofLiteral(engine.getPeerHost()));
  }

  private void checkCaller(X509Certificate[] chain, InetAddress caller)
      throws CertificateException {
    if (own.equals(chain[0])) {
      return;
    }
    trust.checkServerTrusted(chain, "UNKNOWN"); // the key exchange's name in TLS 1.3
    Collection<List<?>> names =
        Objects.requireNonNullElse(chain[0].getSubjectAlternativeNames(), List.of());
    for (int kind : List.of(IP_ADDRESS, DNS_NAME)) {
      for (List<?> name : names) {
        if (name.getFirst().equals(kind)
            && (!checksAddresses || matches((String) name.get(1), caller))) {
          return;
        }
      }
    }
    throw new CertificateException(
        "the peer certificate has no alternative name for " + caller.getHostAddress());
  }

  /** It may wait for DNS; handshakes do not run on the node's thread. */
  private static boolean matches(String host, InetAddress caller) {
    if (host.startsWith("*.")) {
      return caller.getCanonicalHostName().endsWith(host.substring(1));
    }
    try {
      return Stream.of(InetAddress.getAllByName(host))
          .anyMatch(
              each ->
                  each.equals(caller) || (each.isLoopbackAddress() && caller.isLoopbackAddress()));
    } catch (UnknownHostException unresolved) {
      return false;
    }
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return trust.getAcceptedIssuers();
  }
}
