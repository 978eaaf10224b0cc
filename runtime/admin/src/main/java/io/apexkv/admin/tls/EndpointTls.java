package io.apexkv.admin.tls;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.tls.CertificateExpiry;
import io.apexkv.server.tls.CertificatePolicy;
import io.apexkv.server.tls.ServerTls;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The TLS of an etcd endpoint. For any thread. */
public final class EndpointTls {

  /** Unlike our own clients, etcdctl 3.4 knows no TLS 1.3. */
  public static final List<String> PROTOCOLS = List.of("TLSv1.2", "TLSv1.3");

  private final List<String> protocols;
  private final List<String> cipherSuites;

  /** Only holds the reloadable certificate. Its TLS modes apply to a node's ports, not here. */
  private final ServerTls renewed;

  private final boolean requiresClientCertificate;

  private final boolean admitsRemoteAnonymous;

  /**
   * @param admitsRemoteAnonymous whether a client beyond loopback needs no certificate or login
   */
  public EndpointTls(NodeFiles files, boolean admitsRemoteAnonymous) {
    this(files, null, PROTOCOLS, List.of(), admitsRemoteAnonymous);
  }

  /**
   * As in etcd, clients may be anonymous.
   *
   * @param etcdPolicy null to verify certificates as a node does
   * @param cipherSuites empty for the default
   */
  public EndpointTls(
      NodeFiles files,
      @Nullable CertificatePolicy etcdPolicy,
      List<String> protocols,
      List<String> cipherSuites) {
    this(files, etcdPolicy, protocols, cipherSuites, /* admitsRemoteAnonymous= */ true);
  }

  private EndpointTls(
      NodeFiles files,
      @Nullable CertificatePolicy etcdPolicy,
      List<String> protocols,
      List<String> cipherSuites,
      boolean admitsRemoteAnonymous) {
    this.admitsRemoteAnonymous = admitsRemoteAnonymous;
    this.protocols = protocols;
    this.cipherSuites = cipherSuites;
    renewed = ServerTls.ofEndpoint(files.read(), etcdPolicy);
    requiresClientCertificate = files.clientAuthorities() != null;
    files.watch(renewed);
  }

  /**
   * A server engine with the current certificate.
   *
   * @param isDefault selects among the JDK's cipher suites, unless suites are configured
   */
  public SSLEngine newEngine(Predicate<String> isDefault) {
    SSLEngine engine = renewed.context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(requiresClientCertificate);
    engine.setEnabledProtocols(protocols.toArray(String[]::new));
    engine.setEnabledCipherSuites(
        Stream.of(engine.getEnabledCipherSuites())
            .filter(cipherSuites.isEmpty() ? isDefault : cipherSuites::contains)
            .toArray(String[]::new));
    return engine;
  }

  public boolean requiresClientCertificate() {
    return requiresClientCertificate;
  }

  /** The current CAs of client certificates. */
  public List<X509Certificate> clientCas() {
    return renewed.clientCas();
  }

  /** The certificates on which the endpoint's clients depend. */
  public List<CertificateExpiry> certificates() {
    return renewed.certificates(Instant.now());
  }

  /**
   * Makes all TLS servers of this process ignore the name that a client asks for (SNI). The JDK
   * would end the handshake for a name with an underscore or a trailing dot. Call it before the
   * first engine exists, and not beside a node that selects its cluster key by that name.
   */
  public static void ignoreServerNames() {
    System.setProperty("jdk.tls.server.disableExtensions", "server_name");
  }

  /** Whether a client at this address has no permissions until it logs in. */
  public boolean needsLogin(SocketAddress client) {
    return !admitsRemoteAnonymous
        && !requiresClientCertificate
        && !(client instanceof InetSocketAddress tcp && tcp.getAddress().isLoopbackAddress());
  }

  /** The client certificate's subject. Empty without mutual TLS; null to reject the client. */
  public @Nullable String subjectOf(SSLSession session) {
    if (!requiresClientCertificate) {
      return "";
    }
    try {
      X509Certificate presented = (X509Certificate) session.getPeerCertificates()[0];
      presented.checkValidity(); // a resumed session has skipped the checks of a handshake
      return presented.getSubjectX500Principal().getName();
    } catch (SSLPeerUnverifiedException | CertificateException missingOrExpired) {
      return null;
    }
  }
}
