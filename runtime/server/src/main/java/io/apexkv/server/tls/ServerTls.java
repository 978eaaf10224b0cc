package io.apexkv.server.tls;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import io.apexkv.server.access.AuditEvent;
import io.apexkv.server.access.Badge;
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
 * A node's TLS: how it begins, and whom it lets in. For any thread.
 *
 * <p>A handshake succeeds without the caller's certificate. The caller is judged afterwards, so
 * that it hears in its own protocol what it lacks. Where a method takes a session, null stands for
 * plain text.
 */
public final class ServerTls {

  /** The first byte of a connection with TLS. */
  public static final int FIRST_BYTE = 0x16;

  /** Everything in plain text. */
  public static final ServerTls NONE = new ServerTls(TlsMode.OFF, null, TlsMode.OFF, null);

  private static final int MOST_CACHED_SESSIONS = 256;

  /** A certificate, and the context that was made of it. */
  private record Current(@Nullable NodeCertificate certificate, SSLContext context) {}

  private final TlsMode peers;
  private final @Nullable ClusterIdentity cluster;
  private final TlsMode clients;
  private final boolean checksClients;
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
      @Nullable ClusterIdentity cluster,
      TlsMode clients,
      @Nullable NodeCertificate certificate) {
    if ((peers == TlsMode.OFF) != (cluster == null)
        || (clients == TlsMode.OFF) != (certificate == null)
        || (clients == TlsMode.REQUIRE && peers != TlsMode.REQUIRE)) {
      throw new IllegalArgumentException(
          "each mode needs its keys, and TLS for all clients needs TLS for all servers");
    }
    this.peers = peers;
    this.cluster = cluster;
    this.clients = clients;
    checksClients = certificate != null && !certificate.clientAuthorities().isEmpty();
    current = cluster == null && certificate == null ? null : currentOf(certificate);
  }

  private Current currentOf(@Nullable NodeCertificate certificate) {
    SSLContext context =
        TlsContexts.of(
            new ShownIdentity(
                certificate == null ? null : certificate.identity(),
                cluster == null ? null : cluster.shown()),
            new CallerTrust(
                cluster,
                certificate == null ? List.of() : certificate.clientAuthorities(),
                inventory));
    context.getServerSessionContext().setSessionCacheSize(MOST_CACHED_SESSIONS);
    return new Current(certificate, context);
  }

  /**
   * Later handshakes use this certificate, and resume no earlier session.
   *
   * @return false if it is the present one
   */
  public boolean renew(NodeCertificate certificate) {
    if (clients == TlsMode.OFF || checksClients == certificate.clientAuthorities().isEmpty()) {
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
  public boolean isClosed() {
    return clients == TlsMode.REQUIRE && checksClients;
  }

  /**
   * What this server shows when it calls others as a client. Empty while they may know no TLS,
   * which is until it requires that of them.
   */
  public Optional<ClusterIdentity> ofOwnCalls() {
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

  /** How many clients have been let in that {@link TlsMode#REQUIRE} would refuse. */
  public long plainClients() {
    return plainClients.sum();
  }

  /** That of the present certificate, for a server that makes its own engines. */
  public SSLContext context() {
    return Objects.requireNonNull(current).context();
  }

  /** For a connection that began with {@link #FIRST_BYTE}. */
  public SSLEngine accepting() {
    SSLEngine engine = Objects.requireNonNull(current).context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(ofServer(engine.getSSLParameters()));
    return engine;
  }

  /** The same for a blocking socket, from which that byte was read. */
  public SSLSocket accepting(Socket plain) throws IOException {
    var factory = Objects.requireNonNull(current).context().getSocketFactory();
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

  /** For a connection to another server; only unless {@link #peers} is off. */
  public SSLEngine dialling() {
    SSLContext context = Objects.requireNonNull(cluster).dialling();
    SSLEngine engine = context.createSSLEngine(ClusterIdentity.NAME, -1);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {TlsContexts.PROTOCOL});
    return engine;
  }

  /** Why a caller must not greet as a server; empty if it may. */
  public Optional<String> refusalOfServer(@Nullable SSLSession session) {
    if (session == null) {
      return peers == TlsMode.REQUIRE
          ? Optional.of("this node requires TLS of servers. Start the other one with --peer-tls")
          : Optional.empty();
    }
    return hasClusterKey(session)
        ? Optional.empty()
        : Optional.of("a server must prove the cluster key in its TLS handshake");
  }

  /** Why a caller must not be a client; empty if it may. */
  public Optional<String> refusalOfClient(@Nullable SSLSession session) {
    if (session == null) {
      return clients == TlsMode.REQUIRE
          ? Optional.of(ErrorWord.sentence(ErrorCause.TLS_REQUIRED.message()))
          : Optional.empty();
    }
    if (!isClosed() || hasClusterKey(session)) {
      return Optional.empty();
    }
    X509Certificate shown = certificateOf(session);
    if (shown == null) {
      return Optional.empty();
    }
    try {
      shown.checkValidity(); // a resumed session has skipped the checks of a handshake
      return Optional.empty();
    } catch (CertificateException expired) {
      return Optional.of("the client certificate has expired");
    }
  }

  /** What a caller that is not refused has shown. */
  public Badge.Arrival arrival(
      RemoteCaller caller, AuditEvent.Door door, @Nullable SSLSession session) {
    boolean isPrivate = session != null || caller.address().isLoopbackAddress();
    return new Badge.Arrival(caller, door, isPrivate, isClosed() && caller.name().isEmpty());
  }

  /** Who has called from an address. A certificate that nobody has checked gives no name. */
  public RemoteCaller caller(InetAddress address, @Nullable SSLSession session) {
    if (session != null && hasClusterKey(session)) {
      return new RemoteCaller(address, RemoteCaller.CLUSTER_KEY);
    }
    X509Certificate shown = session == null || !checksClients ? null : certificateOf(session);
    return shown == null
        ? RemoteCaller.at(address)
        : new RemoteCaller(address, shown.getSubjectX500Principal().getName());
  }

  /** Counts a client that was let in. */
  public void admitted(@Nullable SSLSession session) {
    if (clients != TlsMode.REQUIRE
        && (session == null || (checksClients && certificateOf(session) == null))) {
      plainClients.increment();
    }
  }

  private boolean hasClusterKey(SSLSession session) {
    X509Certificate shown = certificateOf(session);
    return cluster != null && shown != null && cluster.isOf(shown);
  }

  private static @Nullable X509Certificate certificateOf(SSLSession session) {
    try {
      return (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException anonymous) {
      return null;
    }
  }
}
