package io.apexkv.admin;

import io.apexkv.client.AddressTranslator;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.client.core.Address;
import io.apexkv.client.core.MemberLogin;
import io.apexkv.client.credentials.Loopback;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.server.tls.PeerTlsIdentity;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsContexts;
import io.apexkv.server.tls.TlsMode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Opens sockets, admin connections and clients to nodes, with one TLS and login configuration. */
public final class NodeDialer {

  /** The extra time that a node may need to verify a password for the first time. */
  private static final Duration PASSWORD_CHECK_TIMEOUT = Duration.ofSeconds(10);

  /** The remedy for {@link Loopback#ONLY}. */
  public static final String PLAIN_TEXT_REMEDY =
      "Give --cacert or --tls, or accept the risk with --allow-plain-text";

  public static final NodeDialer PLAIN = new NodeDialer(null, null);

  private final @Nullable Supplier<SSLContext> context;

  /** The name to verify in node certificates; null for the dialled host. */
  private final @Nullable String serverName;

  /** The credentials. Both are empty without a login, and the user is empty with a token. */
  private final String user;

  private final Supplier<String> secret;
  private final AddressTranslator translator;

  /** Whether only nodes that refuse plain text get TLS. Clients reach those through other nodes. */
  private final boolean prefersPlain;

  private final boolean allowsPlainText;

  /** The nodes to connect to in place of any address, and the server that they ask; or none. */
  private record Detour(List<String> gateways, int server) {}

  private final @Nullable Detour detour;

  private NodeDialer(@Nullable Supplier<SSLContext> context, @Nullable String serverName) {
    this(
        context, serverName, false, "", () -> "", Optional::of, /* allowsPlainText= */ false, null);
  }

  private NodeDialer(
      @Nullable Supplier<SSLContext> context,
      @Nullable String serverName,
      boolean prefersPlain,
      String user,
      Supplier<String> secret,
      AddressTranslator translator,
      boolean allowsPlainText,
      @Nullable Detour detour) {
    this.detour = detour;
    this.allowsPlainText = allowsPlainText;
    this.prefersPlain = prefersPlain;
    this.translator = translator;
    this.user = user;
    this.secret = secret;
    this.context = context;
    this.serverName = serverName;
  }

  /** A dialer for a TLS client. */
  public static NodeDialer of(SSLContext context) {
    return withTls(() -> context);
  }

  /** Like {@link #of(SSLContext)}, with the current context for each new connection. */
  public static NodeDialer withTls(Supplier<SSLContext> context) {
    return new NodeDialer(context, null);
  }

  /** A dialer that authenticates with the cluster key. */
  public static NodeDialer of(PeerTlsIdentity cluster) {
    return withClusterKey(() -> cluster);
  }

  /** Like {@link #of(PeerTlsIdentity)}, with the current key for each new connection. */
  public static NodeDialer withClusterKey(Supplier<PeerTlsIdentity> cluster) {
    return new NodeDialer(() -> cluster.get().dialling(), PeerTlsIdentity.NAME);
  }

  /** The dialer that a node uses to reach itself and other servers. */
  public static NodeDialer of(ServerTls node) {
    NodeDialer dialer =
        node.usesPeerCertificates()
            ? new NodeDialer(
                node::diallingContext,
                null,
                node.peers() == TlsMode.PREFER,
                "",
                () -> "",
                Optional::of,
                /* allowsPlainText= */ false,
                null)
            : node.outboundIdentity().map(NodeDialer::of).orElse(PLAIN);
    return node.authenticatesPeers() ? dialer : dialer.asMember();
  }

  /**
   * Returns a copy that keeps the default user's permissions at a closed peer port, as servers do.
   * A command may use it only if it owns the cluster's directory, or was admitted as an admin.
   */
  public NodeDialer asMember() {
    return as("", MemberLogin.INSTANCE);
  }

  /**
   * Returns a copy with credentials.
   *
   * @param newUser may be empty if the secret is a token
   */
  public NodeDialer as(String newUser, String newSecret) {
    return as(newUser, () -> newSecret);
  }

  /** Like {@link #as(String, String)}, with the current secret for each new connection. */
  public NodeDialer as(String newUser, Supplier<String> newSecret) {
    return new NodeDialer(
        context, serverName, prefersPlain, newUser, newSecret, translator, allowsPlainText, detour);
  }

  /** Returns a copy whose sockets and clients connect to translated addresses. */
  public NodeDialer through(AddressTranslator newTranslator) {
    return new NodeDialer(
        context, serverName, prefersPlain, user, secret, newTranslator, allowsPlainText, detour);
  }

  /** Returns a copy whose sockets and clients never connect to these addresses. */
  NodeDialer avoiding(List<String> addresses) {
    return through(to -> addresses.contains(to) ? Optional.empty() : translator.translate(to));
  }

  /** Returns a copy that sends its secret without TLS also beyond loopback. */
  public NodeDialer allowingPlainText() {
    return new NodeDialer(
        context,
        serverName,
        prefersPlain,
        user,
        secret,
        translator,
        /* allowsPlainText= */ true,
        detour);
  }

  /**
   * Returns a copy whose connections go to the first of these nodes that accepts, and direct their
   * requests to a server; with 0, to that node itself.
   */
  NodeDialer via(List<String> gateways, int server) {
    return new NodeDialer(
        context,
        serverName,
        prefersPlain,
        user,
        secret,
        translator,
        allowsPlainText,
        new Detour(gateways, server));
  }

  /** Whether it connects only to loopback addresses, because it has a secret but no TLS. */
  public boolean isLoopbackOnly() {
    return (context == null || prefersPlain)
        && !allowsPlainText
        && !(secret instanceof MemberLogin)
        && !secret.get().isEmpty();
  }

  /** Throws if a connection to this resolved address would expose the secret. */
  public void requirePrivate(InetSocketAddress target) throws ConnectException {
    if (!target.isUnresolved() && !target.getAddress().isLoopbackAddress() && isLoopbackOnly()) {
      throw new ConnectException(Loopback.ONLY + ". " + PLAIN_TEXT_REMEDY);
    }
  }

  /** The binary protocol's login frame, which gets no response. Empty without credentials. */
  public byte[] login() {
    if (secret instanceof MemberLogin) {
      return ClientFrame.memberAnnouncement();
    }
    String current = secret.get();
    return current.isEmpty() ? new byte[0] : ClientFrame.login(user, current);
  }

  /** The login in Redis' protocol, which gets the response OK. Empty without credentials. */
  public byte[] redisLogin() {
    if (secret instanceof MemberLogin) {
      return ClientFrame.memberAnnouncementLine();
    }
    String current = secret.get();
    String command = AdminClient.redisCommand("AUTH", user, current);
    return current.isEmpty() ? new byte[0] : command.getBytes(StandardCharsets.UTF_8);
  }

  /** Null for plain text. */
  public @Nullable ClientTls tls() {
    if (context == null || prefersPlain) {
      return null;
    }
    ClientTls tls = ClientTls.from(context);
    return serverName == null ? tls : tls.withServerName(serverName);
  }

  /** A client builder for these seeds, "host:port,host:port". */
  public ApexClientBuilder client(String seeds) {
    ClientTls tls = tls();
    ApexClientBuilder builder =
        tls == null ? ApexClient.builder(seeds) : ApexClient.builder(seeds).tls(tls);
    builder.addressTranslator(translator);
    if (allowsPlainText) {
      builder.allowPlainText();
    }
    return secret.get().isEmpty() ? builder : builder.login(user, secret);
  }

  /** Connects to a node. The timeout applies to connecting and to each response. */
  public NodeConnection connection(String address, Duration timeout) throws IOException {
    boolean hasPassword = !user.isEmpty();
    Duration limit = hasPassword ? timeout.plus(PASSWORD_CHECK_TIMEOUT) : timeout;
    if (detour == null) {
      return new NodeConnection(open(address, limit), login(), 0);
    }
    for (Iterator<String> gateways = detour.gateways.iterator(); ; ) {
      try {
        return new NodeConnection(open(gateways.next(), limit), login(), detour.server);
      } catch (IOException failed) {
        if (!gateways.hasNext()) {
          throw failed;
        }
      }
    }
  }

  /** Opens a socket for any protocol. The timeout applies to connecting and to each read. */
  public Socket socket(String address, Duration timeout) throws IOException {
    if (detour != null) {
      throw new ConnectException("only other nodes reach it");
    }
    return open(address, timeout);
  }

  private Socket open(String address, Duration timeout) throws IOException {
    return socket(
        address, timeout, prefersPlain && !requiresTls(address, timeout) ? null : context);
  }

  private boolean requiresTls(String address, Duration timeout) throws IOException {
    try (NodeConnection node = new NodeConnection(socket(address, timeout, null), new byte[0], 0)) {
      return ErrorCause.TLS_REQUIRED.matches(node.ask(ClientCommand.PING).message());
    } catch (ProtocolException founder) {
      return false; // a node that waits for its cluster answers plain text in every mode
    }
  }

  private Socket socket(String address, Duration timeout, @Nullable Supplier<SSLContext> tls)
      throws IOException {
    Address parsed =
        Address.parse(
            translator
                .translate(address)
                .orElseThrow(() -> new ConnectException("no route to this node")));
    InetSocketAddress target = new InetSocketAddress(parsed.host(), parsed.port());
    requirePrivate(target);
    Socket plain = new Socket();
    try {
      plain.connect(target, (int) timeout.toMillis());
      plain.setSoTimeout((int) timeout.toMillis());
      return tls == null ? plain : secure(tls.get(), plain, Address.parse(address));
    } catch (IOException failed) {
      plain.close();
      throw failed;
    }
  }

  private Socket secure(SSLContext tls, Socket plain, Address to) throws IOException {
    plain.setTcpNoDelay(true);
    String name = serverName == null ? to.host() : serverName;
    SSLSocket socket =
        (SSLSocket) tls.getSocketFactory().createSocket(plain, name, to.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setProtocols(new String[] {TlsContexts.PROTOCOL});
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }
}
