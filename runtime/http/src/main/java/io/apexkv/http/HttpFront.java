package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.server.access.AuthState;
import io.apexkv.server.node.Node;
import io.apexkv.server.node.NodeSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** The HTTP server of one node. Each connection has a virtual thread. */
public final class HttpFront implements AutoCloseable {

  private static final int MOST_CONNECTIONS = 8192;

  /** A connection takes at most a third of this while it waits for a request or a part of it. */
  private static final int HEAP_BYTES_A_CONNECTION = 36 << 10;

  /** In the same way for TLS: a handshake, or a largest record in each direction. */
  private static final int HEAP_BYTES_FOR_TLS = 220 << 10;

  /**
   * Of so many files HTTP gets a sixteenth, because the node needs them more. Of others a third.
   */
  private static final int FIRST_FILES = 512;

  /** For a request, a watch and a health check. */
  private static final int LEAST_CONNECTIONS = 3;

  /**
   * The listener, a connection that waits for a place, selectors, those of virtual threads, and the
   * connections of {@link KeyClients} to the own node.
   */
  private static final int OWN_FILES = 19 + LeaderProbes.MAX_CONNECTIONS;

  /** For keys, for descriptions, for keyspaces, and for the dashboard. */
  private static final int FILES_A_MEMBER = 4;

  private static final Duration FOR_ANSWER = Duration.ofSeconds(15);

  /** Needs no login, because it reveals no more than the readiness probe. */
  private static final String BOOTSTRAP_METRICS = "# TYPE apexkv_serving gauge\napexkv_serving 0\n";

  private final HttpListener listener;
  private final OnFirstUse<HttpRoutes> routes;

  private HttpFront(HttpListener listener, OnFirstUse<HttpRoutes> routes) {
    this.listener = listener;
    this.routes = routes;
  }

  /** How many file descriptors the node must leave to HTTP. */
  public static int files(int members) {
    return connections(HEAP_BYTES_A_CONNECTION) + OWN_FILES + FILES_A_MEMBER * members;
  }

  private static int connections(int heapBytesOfEach) {
    long files = Node.mostFiles();
    long byFiles = Math.max(files / 16, (files - FIRST_FILES) / 3);
    long byHeap = Runtime.getRuntime().maxMemory() / heapBytesOfEach;
    return Math.clamp(Math.min(byFiles, byHeap), LEAST_CONNECTIONS, MOST_CONNECTIONS);
  }

  /**
   * Listens on the same interface as the node.
   *
   * @throws IOException if the port is not free
   */
  public static HttpFront open(HttpSettings settings, ServedNode node) throws IOException {
    int heapBytes =
        HEAP_BYTES_A_CONNECTION + (node.settings().tls().isOn() ? HEAP_BYTES_FOR_TLS : 0);
    return open(settings, node, connections(heapBytes), FOR_ANSWER);
  }

  static HttpFront open(HttpSettings settings, ServedNode node, int connections, Duration forAnswer)
      throws IOException {
    int port = settings.port().of(node.settings().port());
    InetSocketAddress address = new InetSocketAddress(node.settings().bind(), port);
    OnFirstUse<HttpRoutes> routes =
        new OnFirstUse<>(() -> new HttpRoutes(settings, node, connections));
    return new HttpFront(
        new HttpListener(
            address,
            node.settings().tls(),
            node.settings().audit(),
            node.logins(),
            connections,
            forAnswer,
            call -> routes.get().handle(call)),
        routes);
  }

  /** Answers the probes of a node that waits with an empty directory: it is live, but not ready. */
  public static Closeable openForBootstrap(HttpSettings settings, NodeSettings node)
      throws IOException {
    HttpListener listener =
        new HttpListener(
            new InetSocketAddress(node.bind(), settings.port().of(node.port())),
            node.tls(),
            node.audit(),
            new AuthState(node.audit()),
            connections(HEAP_BYTES_A_CONNECTION + HEAP_BYTES_FOR_TLS),
            FOR_ANSWER,
            call -> {
              if (call.path().equals("/health/live")) {
                call.send(
                    200,
                    HttpCall.JSON
                        .createObjectNode()
                        .put("node", node.node())
                        .put("status", "live"));
              } else if (call.path().equals("/metrics")) {
                call.send(200, "text/plain; version=0.0.4", BOOTSTRAP_METRICS.getBytes(UTF_8));
              } else {
                HealthEndpoint.notReady("waits with an empty directory").answer(call);
              }
            });
    return listener::close;
  }

  /** The port on which it listens. */
  public int port() {
    return listener.port();
  }

  /** Gives pending requests a second to end, and closes all connections. */
  @Override
  public void close() {
    listener.close();
    routes.ifMade(HttpRoutes::close);
  }
}
