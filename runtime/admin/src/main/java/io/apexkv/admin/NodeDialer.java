package io.apexkv.admin;

import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexClientBuilder;
import io.apexkv.client.ClientTls;
import io.apexkv.client.core.Address;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.server.tls.ClusterIdentity;
import io.apexkv.server.tls.ServerTls;
import io.apexkv.server.tls.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Makes every kind of connection to nodes in one way: in plain text, or with TLS. */
public final class NodeDialer {

  /** A node may need so long to check a password for the first time. */
  private static final Duration PASSWORD_TIME = Duration.ofSeconds(10);

  public static final NodeDialer PLAIN = new NodeDialer(null, null);

  private final @Nullable Supplier<SSLContext> context;

  /** What the certificate of each node must be for; null for the host that is dialled. */
  private final @Nullable String serverName;

  /** Of its login. Both are empty without one, and the user also with a token. */
  private final String user;

  private final Supplier<String> secret;

  private NodeDialer(@Nullable Supplier<SSLContext> context, @Nullable String serverName) {
    this(context, serverName, "", () -> "");
  }

  private NodeDialer(
      @Nullable Supplier<SSLContext> context,
      @Nullable String serverName,
      String user,
      Supplier<String> secret) {
    this.user = user;
    this.secret = secret;
    this.context = context;
    this.serverName = serverName;
  }

  /** As a client with TLS. */
  public static NodeDialer of(SSLContext context) {
    return withTls(() -> context);
  }

  /** Like {@link #of(SSLContext)}, with the current context for each new connection. */
  public static NodeDialer withTls(Supplier<SSLContext> context) {
    return new NodeDialer(context, null);
  }

  /** As somebody who has the cluster key. */
  public static NodeDialer of(ClusterIdentity cluster) {
    return withClusterKey(() -> cluster);
  }

  /** Like {@link #of(ClusterIdentity)}, with the current key for each new connection. */
  public static NodeDialer withClusterKey(Supplier<ClusterIdentity> cluster) {
    return new NodeDialer(() -> cluster.get().dialling(), ClusterIdentity.NAME);
  }

  /** As a node, to itself and to other servers. */
  public static NodeDialer of(ServerTls node) {
    return node.ofOwnCalls().map(NodeDialer::of).orElse(PLAIN);
  }

  /**
   * The same with a login.
   *
   * @param itsUser may be empty if the secret is a token
   */
  public NodeDialer as(String itsUser, String itsSecret) {
    return as(itsUser, () -> itsSecret);
  }

  /** Like {@link #as(String, String)}, with the current secret for each new connection. */
  public NodeDialer as(String itsUser, Supplier<String> itsSecret) {
    return new NodeDialer(context, serverName, itsUser, itsSecret);
  }

  /** What a connection in the binary protocol begins with. It gets no answer, and may be empty. */
  public byte[] login() {
    String current = secret.get();
    return current.isEmpty() ? new byte[0] : ClientFrame.login(user, current);
  }

  /** The same for Redis' protocol, where it gets the answer OK. */
  public byte[] redisLogin() {
    String current = secret.get();
    StringBuilder command = new StringBuilder("*3\r\n");
    for (String word : List.of("AUTH", user, current)) {
      command.append("$" + word.getBytes(StandardCharsets.UTF_8).length + "\r\n" + word + "\r\n");
    }
    return current.isEmpty() ? new byte[0] : command.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Null for plain text. */
  public @Nullable ClientTls tls() {
    if (context == null) {
      return null;
    }
    ClientTls tls = ClientTls.from(context);
    return serverName == null ? tls : tls.withServerName(serverName);
  }

  /** Begins a client of these nodes, "host:port,host:port". */
  public ApexClientBuilder client(String seeds) {
    ClientTls tls = tls();
    ApexClientBuilder builder =
        tls == null ? ApexClient.builder(seeds) : ApexClient.builder(seeds).tls(tls);
    return secret.get().isEmpty() ? builder : builder.login(user, secret);
  }

  /** Connects. It waits {@code limit} at most, now and for each answer. */
  public NodeConnection connection(String address, Duration limit) throws IOException {
    return new NodeConnection(
        socket(address, user.isEmpty() ? limit : limit.plus(PASSWORD_TIME)), login());
  }

  /** The same for any protocol. */
  public Socket socket(String address, Duration limit) throws IOException {
    Address parsed = Address.parse(address);
    Socket plain = new Socket();
    try {
      plain.connect(new InetSocketAddress(parsed.host(), parsed.port()), (int) limit.toMillis());
      plain.setSoTimeout((int) limit.toMillis());
      return context == null ? plain : secure(context.get(), plain, parsed);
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
