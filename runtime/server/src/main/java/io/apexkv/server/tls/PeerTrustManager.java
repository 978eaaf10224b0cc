package io.apexkv.server.tls;

import io.apexkv.server.tls.CertificateChains.Usage;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies peer certificates as etcd does: a dialled server's must name its host, and a caller's
 * its address. A caller gets all permissions, so a client's certificate from the same CA is
 * refused. The node's own certificates need no matching name, because the node dials itself at its
 * bind address. Without a CA, nothing is verified.
 */
final class PeerTrustManager extends X509ExtendedTrustManager {
  private final NodeCertificate own;
  private final List<X509Certificate> cas;
  private final PeerPolicy policy;

  PeerTrustManager(NodeCertificate own, PeerPolicy policy) {
    this.own = own;
    this.policy = policy;
    cas = own.clientCas();
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("the dialled host is unknown");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkDialled(List.of(chain), ((SSLSocket) socket).getHandshakeSession().getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkDialled(List.of(chain), engine.getPeerHost());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("the caller's address is unknown");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkCaller(List.of(chain), socket.getInetAddress());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkCaller(List.of(chain), InetAddress.ofLiteral(engine.getPeerHost()));
  }

  private void checkDialled(List<X509Certificate> chain, String host) throws CertificateException {
    X509Certificate leaf = chain.getFirst();
    if (cas.isEmpty() || leaf.equals(own.identity().certificate())) {
      return;
    }
    CertificateChains.verify(chain, cas, Usage.SERVER);
    policy.certificates().checkRevocation(chain);
    policy.certificates().checkNames(leaf);
    if (!CertificateNames.isFor(leaf, host)) {
      throw new CertificateException("the peer certificate has no alternative name for " + host);
    }
  }

  private void checkCaller(List<X509Certificate> chain, InetAddress caller)
      throws CertificateException {
    if (cas.isEmpty()) {
      return;
    }
    X509Certificate leaf = chain.getFirst();
    boolean isOwn = leaf.equals(own.dialling().certificate());
    List<X509Certificate> path = isOwn ? chain : CertificateChains.verify(chain, cas, Usage.CLIENT);
    policy.certificates().checkRevocation(chain);
    if (!isOwn || !isLocal(caller)) { // members may share a certificate
      policy.certificates().checkNames(leaf);
    }
    if (isOwn) {
      return;
    }
    List<String> hosts = CertificateNames.hostsOf(leaf);
    if (!policy.certificates().restrictsNames()
        && (hosts.isEmpty() || !CertificateChains.isValid(chain, cas, Usage.SERVER))
        && !isSeparatePeerCertificate(path)) {
      throw new CertificateException(
          "'%s' may be a client's certificate. If it is a peer's, list it in --peer-cert-allowed-cn"
              .formatted(leaf.getSubjectX500Principal()));
    }
    if (policy.checksAddresses()
        && !hosts.isEmpty()
        && hosts.stream().noneMatch(host -> matches(host, caller))) {
      throw new CertificateException(
          "the peer certificate has no alternative name for " + caller.getHostAddress());
    }
  }

  /** Where peers dial with separate certificates, those look like the certificates of clients. */
  private boolean isSeparatePeerCertificate(List<X509Certificate> path) {
    var subject = own.dialling().certificate().getSubjectX500Principal();
    boolean hasOwnSubject =
        !subject.getName().isEmpty() && subject.equals(path.getFirst().getSubjectX500Principal());
    return !own.dialling().equals(own.identity())
        && (hasOwnSubject
            || !CertificateChains.isValid(path, policy.clientCas().get(), Usage.CLIENT));
  }

  private static boolean isLocal(InetAddress caller) {
    try {
      return caller.isLoopbackAddress() || NetworkInterface.getByInetAddress(caller) != null;
    } catch (SocketException unknown) {
      return false;
    }
  }

  /** It may wait for DNS; handshakes do not run on the node's thread. */
  private static boolean matches(String host, InetAddress caller) {
    if (host.startsWith("*.")) {
      String name = caller.getCanonicalHostName();
      return !name.equals(caller.getHostAddress())
          && name.toLowerCase(Locale.ROOT).endsWith(host.substring(1).toLowerCase(Locale.ROOT));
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
    return cas.toArray(X509Certificate[]::new);
  }
}
