package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.AuthContext;
import io.apexkv.server.access.RemoteCaller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * A node's TLS contexts and admission policy. Thread-safe.
 *
 * <p>A handshake succeeds without a client certificate. The caller is checked afterwards, so that
 * it gets the error in its own protocol. A null session parameter means plaintext.
 */
public final class ServerTls {

  /** The first byte of a connection with TLS. */
  public static final int FIRST_BYTE = 0x16;

  /** Everything in plain text. */
  public static final ServerTls NONE = new ServerTls(TlsMode.OFF, null, TlsMode.OFF, null);

  private static final int MAX_CACHED_SESSIONS = 256;

  /** A certificate, and the inbound and outbound contexts built from it. */
  private record Current(
      @Nullable NodeCertificate certificate, SSLContext context, @Nullable SSLContext dialling) {}

  private final TlsMode peers;
  private final @Nullable PeerTlsIdentity cluster;
  private final TlsMode clients;
  private final boolean checksClients;

  /** Null unless servers use certificates instead of the cluster key. */
  private final @Nullable PeerPolicy peerPolicy;

  /** Null unless certificates are verified by etcd's rules. */
  private final @Nullable CertificatePolicy etcdPolicy;

  private final LongAdder plainClients = new LongAdder();
  private final CertificateInventory inventory = new CertificateInventory();

  /** Null without any TLS. */
  private volatile @Nullable Current current;

  /**
   * @param cluster null exactly if {@code peers} is off
   * @param certificate null exactly if {@code clients} is off
   */
  public ServerTls(
      TlsMode peers,
      @Nullable PeerTlsIdentity cluster,
      TlsMode clients,
      @Nullable NodeCertificate certificate) {
    this(peers, cluster, clients, certificate, null);
  }

  /** For an etcd endpoint, which creates its own engines. A null policy means the JDK's rules. */
  public static ServerTls ofEndpoint(
      NodeCertificate certificate, @Nullable CertificatePolicy etcdPolicy) {
    return new ServerTls(TlsMode.OFF, null, TlsMode.PREFER, certificate, etcdPolicy);
  }

  private ServerTls(
      TlsMode peers,
      @Nullable PeerTlsIdentity cluster,
      TlsMode clients,
      @Nullable NodeCertificate certificate,
      @Nullable CertificatePolicy etcdPolicy) {
    if ((peers == TlsMode.OFF) != (cluster == null)
        || (clients == TlsMode.OFF) != (certificate == null)
        || (clients == TlsMode.REQUIRE && peers != TlsMode.REQUIRE)) {
      throw new IllegalArgumentException(
          "each mode needs its keys, and TLS for all clients needs TLS for all servers");
    }
    this.peers = peers;
    this.cluster = cluster;
    this.clients = clients;
    this.etcdPolicy = etcdPolicy;
    peerPolicy = null;
    checksClients = certificate != null && !certificate.clientCas().isEmpty();
    current = cluster == null && certificate == null ? null : currentOf(certificate);
  }

  /**
   * Mutual TLS without a cluster key, as between etcd's peers. It admits only servers: see {@link
   * PeerTrustManager}. Without a CA it only encrypts, and every caller is anonymous. With {@link
   * TlsMode#PREFER}, it accepts plain text too, from servers and clients.
   */
  public ServerTls(NodeCertificate peerCertificate, PeerPolicy policy, TlsMode mode) {
    peers = mode;
    cluster = null;
    clients = mode;
    checksClients = !peerCertificate.clientCas().isEmpty();
    peerPolicy = policy;
    etcdPolicy = policy.certificates();
    current = currentOf(peerCertificate);
  }

  /** Whether servers use certificates from files, instead of the cluster key. */
  public boolean usesPeerCertificates() {
    return peerPolicy != null;
  }

  /** Whether every server must prove itself in its handshake. */
  public boolean authenticatesPeers() {
    return peers == TlsMode.REQUIRE && (cluster != null || checksClients);
  }

  /** The context for connecting to a server. Peer TLS must not be off. */
  public SSLContext diallingContext() {
    return Objects.requireNonNull(forHandshake().dialling());
  }

  /** A resumed session would skip the revocation list, and new contexts resume none. */
  private Current forHandshake() {
    Current shared = Objects.requireNonNull(current);
    return etcdPolicy == null || etcdPolicy.revocations() == null
        ? shared
        : currentOf(shared.certificate());
  }

  private Current currentOf(@Nullable NodeCertificate certificate) {
    PeerTrustManager peerTrust =
        certificate != null && peerPolicy != null
            ? new PeerTrustManager(certificate, peerPolicy)
            : null;
    SSLContext context =
        TlsContexts.of(
            new SniKeyManager(
                certificate == null ? null : certificate.identity(),
                cluster == null ? null : cluster.presented()),
            peerTrust != null
                ? peerTrust
                : new InboundTrustManager(
                    cluster,
                    certificate == null ? List.of() : certificate.clientCas(),
                    etcdPolicy,
                    inventory));
    context.getServerSessionContext().setSessionCacheSize(MAX_CACHED_SESSIONS);
    if (certificate != null && peerTrust != null) {
      return new Current(
          certificate,
          context,
          TlsContexts.of(TlsContexts.presenting(certificate.dialling()), peerTrust));
    }
    return new Current(certificate, context, cluster == null ? null : cluster.dialling());
  }

  /**
   * Rotates the certificate. Later handshakes resume no earlier session.
   *
   * @return false if the certificate is unchanged
   */
  public boolean renew(NodeCertificate certificate) {
    if (clients == TlsMode.OFF || checksClients == certificate.clientCas().isEmpty()) {
      throw new IllegalArgumentException("a renewal can't change what a node asks of clients");
    }
    if (certificate.equals(Objects.requireNonNull(current).certificate())) {
      return false;
    }
    current = currentOf(certificate);
    return true;
  }

  /** Whether it accepts any handshake. */
  public boolean isOn() {
    return current != null;
  }

  public TlsMode peers() {
    return peers;
  }

  public TlsMode clients() {
    return clients;
  }

  /** Whether every caller must prove the cluster key or a client's certificate, or log in. */
  public boolean requiresAuthentication() {
    return clients == TlsMode.REQUIRE && checksClients;
  }

  /**
   * The identity for this server's client requests to peers. Empty until peer TLS is required,
   * because peers may not support TLS before that.
   */
  public Optional<PeerTlsIdentity> outboundIdentity() {
    return Optional.ofNullable(peers == TlsMode.REQUIRE ? cluster : null);
  }

  /** When the certificate for clients expires; empty without one. */
  public Optional<Instant> expiry() {
    return Optional.ofNullable(current).map(Current::certificate).map(NodeCertificate::expiry);
  }

  /** The certificates on which clients of this port depend, the earliest expiry first. */
  public List<CertificateExpiry> certificates(Instant now) {
    return Optional.ofNullable(current)
        .map(Current::certificate)
        .map(configured -> inventory.list(configured, now))
        .orElse(List.of());
  }

  /** How many admitted clients {@link TlsMode#REQUIRE} would have rejected. */
  public long plainClients() {
    return plainClients.sum();
  }

  /** The current certificate's context, for a server that creates its own engines. */
  public SSLContext context() {
    return forHandshake().context();
  }

  /** The CAs of client certificates. */
  public List<X509Certificate> clientCas() {
    return Optional.ofNullable(current)
        .map(Current::certificate)
        .map(NodeCertificate::clientCas)
        .orElse(List.of());
  }

  /** A server engine for a connection that began with {@link #FIRST_BYTE}. */
  public SSLEngine accepting(InetAddress caller) {
    SSLEngine engine = context().createSSLEngine(caller.getHostAddress(), -1);
    engine.setUseClientMode(false);
    engine.setSSLParameters(ofServer(engine.getSSLParameters()));
    return engine;
  }

  /** Wraps a blocking socket from which {@link #FIRST_BYTE} was already read. */
  public SSLSocket accepting(Socket plain) throws IOException {
    var factory = context().getSocketFactory();
    var consumed = new ByteArrayInputStream(new byte[] {FIRST_BYTE});
    SSLSocket socket = (SSLSocket) factory.createSocket(plain, consumed, true);
    socket.setSSLParameters(ofServer(socket.getSSLParameters()));
    return socket;
  }

  private static SSLParameters ofServer(SSLParameters parameters) {
    parameters.setProtocols(new String[] {TlsContexts.PROTOCOL});
    parameters.setWantClientAuth(true);
    return parameters;
  }

  /** An engine for connecting to another server. Peer TLS must not be off. */
  public SSLEngine dialling(String host) {
    SSLEngine engine =
        diallingContext().createSSLEngine(usesPeerCertificates() ? host : PeerTlsIdentity.NAME, -1);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {TlsContexts.PROTOCOL});
    return engine;
  }

  /** Why a connection is rejected as a peer; empty if it is accepted. */
  public Optional<String> peerRejection(@Nullable SSLSession session) {
    if (session == null) {
      return peers == TlsMode.REQUIRE
          ? Optional.of("this node requires TLS of servers. Start the other one with --peer-tls")
          : Optional.empty();
    }
    return isServer(session) || (usesPeerCertificates() && !authenticatesPeers())
        ? Optional.empty()
        : Optional.of(
            usesPeerCertificates()
                ? "a server must present a valid peer certificate"
                : "a server must prove the cluster key in its TLS handshake");
  }

  /** Why a connection is rejected as a client; empty if it is accepted. */
  public Optional<String> clientRejection(@Nullable SSLSession session) {
    if (session == null) {
      return clients == TlsMode.REQUIRE
          ? Optional.of(ErrorWord.sentence(ErrorCause.TLS_REQUIRED.message()))
          : Optional.empty();
    }
    if (usesPeerCertificates()) {
      return peerRejection(session);
    }
    if (!requiresAuthentication() || isServer(session)) {
      return Optional.empty();
    }
    X509Certificate presented = certificateOf(session);
    if (presented == null) {
      return Optional.empty();
    }
    try {
      presented.checkValidity(); // a resumed session has skipped the checks of a handshake
      return Optional.empty();
    } catch (CertificateException expired) {
      return Optional.of("the client certificate has expired");
    }
  }

  /** The security properties of an accepted connection. */
  public AuthContext.ConnectionInfo connectionInfo(
      RemoteCaller caller, AuditEvent.EntryPoint entryPoint, @Nullable SSLSession session) {
    boolean isPrivate = session != null || caller.address().isLoopbackAddress();
    return new AuthContext.ConnectionInfo(
        caller,
        entryPoint,
        isPrivate,
        requiresAuthentication() && caller.name().isEmpty(),
        clients == TlsMode.REQUIRE && authenticatesPeers());
  }

  /** Identifies the caller at an address. An unverified certificate yields no name. */
  public RemoteCaller caller(InetAddress address, @Nullable SSLSession session) {
    if (session != null && isServer(session)) {
      return new RemoteCaller(address, RemoteCaller.CLUSTER_KEY);
    }
    X509Certificate presented = session == null || !checksClients ? null : certificateOf(session);
    return presented == null
        ? RemoteCaller.at(address)
        : new RemoteCaller(address, presented.getSubjectX500Principal().getName());
  }

  /** Updates {@link #plainClients} for an admitted client. */
  public void admitted(@Nullable SSLSession session) {
    if (clients != TlsMode.REQUIRE
        && (session == null || (checksClients && certificateOf(session) == null))) {
      plainClients.increment();
    }
  }

  private boolean isServer(SSLSession session) {
    X509Certificate presented = certificateOf(session);
    if (presented != null
        && usesPeerCertificates()) { // a resumed session may outlive its certificate
      return checksClients && presented.getNotAfter().toInstant().isAfter(Instant.now());
    }
    return cluster != null && presented != null && cluster.matches(presented);
  }

  private static @Nullable X509Certificate certificateOf(SSLSession session) {
    try {
      return (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException anonymous) {
      return null;
    }
  }
}
