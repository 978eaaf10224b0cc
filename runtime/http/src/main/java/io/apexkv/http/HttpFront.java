package io.apexkv.http;

import com.sun.net.httpserver.HttpServer;
import io.apexkv.client.core.ClientRequest;
import io.apexkv.server.node.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;

/** The HTTP server of one node. Each request has a virtual thread. */
public final class HttpFront implements AutoCloseable {

  private static final int MOST_CONNECTIONS = 128;
  private static final int FILES_SHARE = 16;

  /** Watches last. So they get only this share of the connections, and health checks get in. */
  private static final int WATCHES_SHARE = 8;

  /** The listener, three selectors, and those by which virtual threads wait. */
  private static final int OWN_FILES = 16;

  /** For keys, for descriptions, for keyspaces, and for the dashboard. */
  private static final int FILES_A_MEMBER = 4;

  /** Holds the prefix and both bounds of a list with all bytes escaped, and a browser's headers. */
  private static final int HEADER_BYTES = 48 << 10;

  private static final int REQUEST_SECONDS = 10;
  private static final int ANSWER_SECONDS = 15;
  private static final int STOP_SECONDS = 1;

  private final HttpServer server;
  private final OnFirstUse<HttpRoutes> routes;
  private final AnswerWatchdog watchdog;

  private HttpFront(HttpServer server, OnFirstUse<HttpRoutes> routes, AnswerWatchdog watchdog) {
    this.watchdog = watchdog;
    this.server = server;
    this.routes = routes;
  }

  /** How many file descriptors the node must leave to HTTP. */
  public static int files(int members) {
    return connections() + OWN_FILES + FILES_A_MEMBER * members;
  }

  private static int connections() {
    return Math.clamp(Node.mostFiles() / FILES_SHARE, 1, MOST_CONNECTIONS);
  }

  /**
   * Listens on the same interface as the node.
   *
   * @throws IOException if the port is not free
   */
  public static HttpFront open(HttpSettings settings, ServedNode node) throws IOException {
    setBounds();
    int port = settings.port().of(node.settings().port());
    HttpServer server =
        HttpServer.create(new InetSocketAddress(node.settings().bind(), port), MOST_CONNECTIONS);
    int mostWatches = Math.ceilDiv(connections(), WATCHES_SHARE);
    OnFirstUse<HttpRoutes> routes =
        new OnFirstUse<>(() -> new HttpRoutes(settings, node, mostWatches));
    AnswerWatchdog watchdog =
        new AnswerWatchdog(Duration.ofSeconds(REQUEST_SECONDS), Duration.ofSeconds(ANSWER_SECONDS));
    server.createContext(
        "/", exchange -> routes.get().handle(new HttpCall(exchange, watchdog::sending)));
    server.setExecutor(watchdog);
    server.start();
    return new HttpFront(server, routes, watchdog);
  }

  /** The JDK's server takes its bounds only from system properties, once for each process. */
  private static void setBounds() {
    set("jdk.httpserver.maxConnections", connections());
    set("sun.net.httpserver.maxReqHeaderSize", HEADER_BYTES);
    set("sun.net.httpserver.maxReqTime", REQUEST_SECONDS);
    set("sun.net.httpserver.clockTick", 1000);
    // If a refused body stayed unread, the client would see a reset instead of the reason.
    set("sun.net.httpserver.drainAmount", 8 * ClientRequest.MAX_VALUE_BYTES);
    set("sun.net.httpserver.nodelay", true);
  }

  private static void set(String property, Object value) {
    System.setProperty(property, value.toString());
  }

  /** The port on which it listens. */
  public int port() {
    return server.getAddress().getPort();
  }

  /** Gives pending requests a second to end, and closes all connections. */
  @Override
  public void close() {
    server.stop(STOP_SECONDS);
    routes.ifMade(HttpRoutes::close);
    watchdog.close();
  }
}
