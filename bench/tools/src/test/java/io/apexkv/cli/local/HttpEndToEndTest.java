package io.apexkv.cli.local;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.apexkv.cli.ApexRun;
import io.apexkv.cli.config.NodeOptions;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.PortList;
import io.apexkv.sim.page.Chromium;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One story on one cluster of {@code up}, because starting it takes longest. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(180)
@Tag("full")
@Tag("long")
class HttpEndToEndTest {

  private static final String VALUE = "<b>hello</b>";
  private static final List<Integer> NODES = List.of(1, 2, 3);

  private final HttpClient http = HttpClient.newHttpClient();

  /** Opened first and checked last, so that no test only waits for their time limits. */
  private final List<Socket> stalled = new ArrayList<>();

  private Iterator<String> watched;
  private Path directory;
  private PortList ports;
  private String welcome;
  private int leader;
  private int follower;

  @BeforeAll
  void up(@TempDir Path temporary) throws Exception {
    directory = temporary;
    do {
      ports = Ports.someFree(3);
    } while (!NODES.stream().map(this::httpPort).allMatch(Ports::isFree));
    welcome = apex("up", "--ports=" + ports, "--admin", "--segment-bytes=8m");
    Matcher row = Pattern.compile("(\\d) +leader").matcher(welcome);
    assertTrue(row.find(), welcome);
    leader = Integer.parseInt(row.group(1));
    assertNotEquals(1, leader, "the README uses node 1 after it has killed the leader");
    follower = leader % 3 + 1;
    put(follower, "large", "v".repeat(1 << 20));
    stall("");
    stall("GET / HT");
    stall("PUT /v1/kv/half HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\nv");
    stall("GET /v1/kv/large HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(40));
    stall("GET /v1/watch/large HTTP/1.1\r\nHost: localhost\r\n\r\n");
    assertEquals('H', stalled.getLast().getInputStream().read());
    for (int i = 0; i < 3; i++) { // each has 6 MiB as JSON, which is more than the sockets hold
      put(follower, "large", "\0".repeat(1 << 20));
    }
    var request = HttpRequest.newBuilder(URI.create(url(follower) + "v1/watch?prefix=seen:"));
    watched = http.send(request.build(), HttpResponse.BodyHandlers.ofLines()).body().iterator();
  }

  @AfterAll
  void down() throws IOException {
    for (Socket socket : stalled) {
      socket.close();
    }
    http.shutdownNow();
    apex("down");
  }

  @Test
  @Order(1)
  void everyNodeAnswersEverythingAtTheAddressThatUpShows() throws Exception {
    for (int node : NODES) {
      assertTrue(welcome.contains(url(node)), welcome);
      assertServes(node);
    }
  }

  @Test
  @Order(2)
  void theDashboardIsUsedWhileTheLeaderIsKilled(@TempDir Path profile) throws Exception {
    Optional<Path> program = Chromium.find();
    assumeTrue(program.isPresent(), "no Chromium here: install Debian's package chromium");
    try (Chromium page = new Chromium(program.orElseThrow(), profile)) {
      page.call("Page.navigate", "{\"url\":\"" + url(follower) + "\"}");
      awaitText(page, "#health", "healthy");
      awaitText(page, "#node-" + leader, "leader");
      awaitText(page, "#messages", "node " + leader + "LEADER");
      awaitText(page, "#measured", "3 of 3");
      awaitText(page, "#node-" + leader + " .disk-legend", "log files");
      awaitText(page, "#node-" + leader, "used or reserved");
      apex("keyspace create config --kind history");
      awaitText(page, "#histories:not([hidden])", "config");
      ApexRun.on(directory, "status").said("history keyspace config: 0 keys");
      type(page, "key", "a/b?");
      type(page, "value", VALUE);
      click(page, "put");
      awaitText(page, "#answers", "OK");
      click(page, "list");
      awaitText(page, "#answers", "LIST a/b?a/b?1 key");
      awaitText(page, "#ring .leads", "Node " + leader + " leads group 1");
      while (page.eval("String(!document.querySelector('.chart.empty'))").equals("false")) {
        put(follower, "load", "v"); // a chart needs requests between two polls that both succeed
        Thread.sleep(100);
      }

      apex("kill", "" + leader);
      awaitText(page, "#node-" + leader, "unreachable");
      awaitText(page, "#health", "degraded");
      awaitText(page, "#summary", "every key can still be read and written");
      awaitText(page, "#ring .unknown", "Node " + leader + " does not answer");
      await(page, "document.querySelectorAll('#ring .leads').length === 1");
      click(page, "get");
      awaitText(page, "#answers", VALUE);

      Object light = page.eval("getComputedStyle(document.body).backgroundColor");
      click(page, "theme");
      assertNotEquals(light, page.eval("getComputedStyle(document.body).backgroundColor"));
      assertChartsCalculate(page);
      assertEquals(List.of(), page.takeComplaints());
      page.takeRequests().forEach(asked -> assertTrue(asked.startsWith(url(follower)), asked));

      page.call("Network.setBlockedURLs", "{\"urls\":[\"*\"]}");
      awaitText(page, "#notice:not([hidden])", "Open node " + (follower % 3 + 1));
    }
  }

  /** Ten reads of 1 to 2 seconds within half a second; and the same across a restart. */
  private static void assertChartsCalculate(Chromium page) throws Exception {
    String script =
        """
        import('./dashboard/rates.js').then(({ rate, percentile }) => {
          const state = (bootCounter, upMillis, reads) => ({
            boundsSeconds: [1, 2],
            nodes: [{ node: 1, bootCounter, upMillis, reads }],
            details: [{ node: 1, reads: [99, reads, 0] }],
          });
          const [a, b, c] = [state(1, 500, 5), state(1, 1000, 15), state(2, 2000, 1)];
          return `${rate(a, b, 'reads')} ${percentile(a, b, 'reads', 0.5)} ${rate(b, c, 'reads')}`;
        })\
        """;
    assertEquals("20 1.5 null", page.eval(script));
  }

  @Test
  @Order(3)
  void theOthersAnswerEverythingWithoutTheLeader() throws Exception {
    if (new ClusterFiles(directory).pid(leader).living() != null) {
      apex("kill", "" + leader);
    }
    assertServes(follower);
    assertServes(follower % 3 + 1);
  }

  @Test
  @Order(4)
  void aNodeWhoseDefaultPortIsTakenRunsWithoutHttp() throws Exception {
    HttpServer other =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), httpPort(leader)), 0);
    other.start();
    try {
      String again = apex("up");
      assertTrue(again.contains("not on node " + leader), again);
      String logged = apex("logs", "" + leader, "-n", "1000");
      assertTrue(logged.contains("no HTTP: port " + httpPort(leader)), logged);
    } finally {
      other.stop(0);
    }
  }

  @Test
  @Order(5)
  void halfRequestsAndSlowReadersLoseTheirConnections() throws Exception {
    for (Socket half : stalled.subList(0, 3)) {
      assertEquals(-1, half.getInputStream().read());
    }
    // To read would end the stall. A write fails as soon as the node has closed the connection.
    for (Socket slow : stalled.subList(3, stalled.size())) {
      assertThrows(
          SocketException.class,
          () -> {
            for (int i = 0; i < 300; i++) {
              slow.getOutputStream().write(' ');
              Thread.sleep(100);
            }
          });
    }
  }

  /** It outlives the leader, and the time that a slow reader gets. */
  @Test
  @Order(6)
  void aWatchThatIsReadGoesOn() throws Exception {
    for (int keepAlives = 0;
        keepAlives < 5; ) { // the first id and 20 s, however fast the other tests were
      keepAlives += watched.next().startsWith("id: ") ? 1 : 0;
    }
    put(follower, "seen:last", "v");
    String line = "";
    while (!line.contains("\"key\":\"seen:last\"")) {
      line = watched.next();
    }
  }

  @Test
  @Order(7)
  void upSavesAnOptionOfHttp() throws Exception {
    apex("up", "--admin=false");
    assertFalse(
        NodeOptions.of(LocalCluster.read(new ClusterFiles(directory)).nodeOptions())
            .http()
            .admin());
  }

  private void assertServes(int node) throws Exception {
    while (get(node, "health/ready").statusCode() != 200) {
      Thread.sleep(50);
    }
    put(node, "a", "by " + node);
    assertEquals("by " + node, get(follower, "v1/kv/a").body());
    for (String path : List.of("", "v1/kv/a", "v1/cluster", "health/live", "metrics")) {
      assertEquals(200, get(node, path).statusCode(), path);
    }
  }

  private String apex(String... arguments) {
    return ApexRun.on(directory, arguments).ended(0).out();
  }

  private int httpPort(int node) {
    return ports.ports().get(node - 1) + 2000;
  }

  private String url(int node) {
    return "http://127.0.0.1:" + httpPort(node) + "/";
  }

  private HttpResponse<String> get(int node, String path) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(url(node) + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void put(int node, String key, String value) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(url(node) + "v1/kv/" + key))
            .PUT(HttpRequest.BodyPublishers.ofString(value));
    var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(204, answer.statusCode(), answer.body());
  }

  private void stall(String sent) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), httpPort(follower));
    stalled.add(socket);
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write(sent.getBytes(US_ASCII));
  }

  /** The dashboard is taller than the window. */
  private static void click(Chromium page, String id) throws Exception {
    page.eval("String(document.getElementById('" + id + "').scrollIntoView({ block: 'center' }))");
    page.click(id);
  }

  private static void type(Chromium page, String id, String text) throws Exception {
    click(page, id);
    page.call("Input.insertText", "{\"text\":\"" + text + "\"}");
  }

  private static void awaitText(Chromium page, String selector, String text) throws Exception {
    await(page, "document.querySelector('" + selector + "')?.textContent.includes('" + text + "')");
  }

  private static void await(Chromium page, String condition) throws Exception {
    for (int tries = 0; !page.eval("String(" + condition + ")").equals("true"); tries++) {
      if (tries == 400) {
        throw new AssertionError(
            condition + " in " + page.eval("document.body.innerText") + page.takeComplaints());
      }
      Thread.sleep(100);
    }
  }
}
