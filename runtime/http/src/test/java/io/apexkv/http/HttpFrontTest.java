package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.core.Outcome;
import io.apexkv.kernel.ClusterId;
import io.apexkv.server.access.Audit;
import io.apexkv.server.access.AuthState;
import io.apexkv.server.meter.NodeMeters;
import io.apexkv.server.node.RunningNode;
import io.apexkv.server.tls.CertificateExpiry;
import io.apexkv.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("long")
class HttpFrontTest {

  @AutoClose private NodeWithHttp node;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    node = NodeWithHttp.start(directory, 1);
  }

  @Test
  void valuesOfAllSizesAreWrittenReadAndDeleted() throws IOException {
    for (int size : new int[] {0, 1, 16_384, 16_385, 1 << 20}) {
      byte[] bytes = new byte[size];
      new Random(size).nextBytes(bytes);
      String value = new String(bytes, ISO_8859_1);
      assertEquals(204, node.put("sized", value).status());
      assertEquals(value, node.ask("GET /v1/kv/sized").body());
      assertEquals("" + size, node.ask("HEAD /v1/kv/sized").header("Content-Length"));
    }
    assertEquals(204, node.ask("DELETE /v1/kv/sized").status());
    node.ask("DELETE /v1/kv/sized").assertRefused(404, "NOT_FOUND");
    node.ask("GET /v1/kv/sized").assertRefused(404, "NOT_FOUND");
  }

  @Test
  void keysAndVersionsAreThoseOfOtherClients() throws IOException {
    node.put("a/+%FF%00", "v");
    try (ApexClient client = ApexClient.connect(node.served().localAddress())) {
      long version = client.getItem(new byte[] {'a', '/', '+', -1, 0}).orElseThrow().version();
      assertEquals("\"" + version + "\"", node.ask("GET /v1/kv/a%2F+%ff%00").header("ETag"));
    }
    assertEquals(204, node.put("%FF".repeat(4096), "v").status());
  }

  @Test
  void conditionsAreCompareAndSet() throws IOException {
    assertEquals(204, node.put("cas", "1", "If-None-Match: *").status());
    node.put("cas", "2", "If-None-Match: *").assertRefused(412, "CAS_FAILED");
    String tag = node.ask("GET /v1/kv/cas").header("ETag");
    assertEquals(304, node.ask("GET /v1/kv/cas", "If-None-Match: " + tag).status());
    assertEquals(204, node.put("cas", "3", "If-Match: " + tag).status());
    node.put("cas", "4", "If-Match: " + tag).assertRefused(412, "CAS_FAILED");
    node.ask("GET /v1/kv/cas", "If-Match: " + tag).assertRefused(412, "CAS_FAILED");
    assertEquals("3", node.ask("GET /v1/kv/cas", "If-None-Match: " + tag).body());
  }

  /** Each row has the headers, where V is the key's version, and the status of GET and of PUT. */
  @Test
  void conditionsAreThoseOfRfc9110() throws IOException {
    String table =
        """
        If-Match: "999999", "V"|200|204
        If-Match: "a,b" , ,"V"+If-Match: "999999"|200|204
        If-Match: "999998", "999999"|412|412
        If-Match: W/"V"|412|412
        If-Match: "0V"|412|412
        If-Match: "0"|412|412
        If-Match: "of-a-proxy"|412|412
        If-Match:|412|412
        If-None-Match: "999999", W/"V"|304|412
        If-None-Match: "999999"|200|204
        If-None-Match: "V-gzip"|200|204
        If-None-Match: V|200|400
        If-Match: "V"+If-None-Match: "V"|304|412
        If-Match: "999999"+If-None-Match: "V"|412|412
        If-Match: *+If-None-Match: *|304|412
        If-Match: *+If-None-Match: "999999"|200|204
        If-Unmodified-Since: Sat, 29 Oct 1994 19:43:31 GMT|200|204
        """;
    for (String row : table.lines().toList()) {
      String tag = node.put("rfc", "old").header("ETag");
      String[] cells = row.replace("V", tag.replace("\"", "")).split("\\|", -1);
      String[] headers = cells[0].split("\\+", -1);
      assertEquals(cells[1], "" + node.ask("GET /v1/kv/rfc", headers).status(), row);
      assertEquals(cells[2], "" + node.put("rfc", "new", headers).status(), row);
      assertEquals(cells[2].equals("204") ? "new" : "old", node.ask("GET /v1/kv/rfc").body(), row);
    }
    node.ask("GET /v1/kv/unborn", "If-Match: \"1\"").assertRefused(404, "NOT_FOUND");
    assertEquals(204, node.put("unborn", "v", "If-None-Match: \"1\"").status());
  }

  @Test
  void ofManyWritersWithOneListOfTagsOneWins() throws Exception {
    for (int round = 0; round < 5; round++) {
      String list = "If-Match: \"999999\", " + node.put("raced", "old").header("ETag");
      Callable<Integer> put = () -> node.put("raced", "new", list).status();
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        var ends = threads.invokeAll(Collections.nCopies(4, put)).stream();
        assertEquals(List.of(204, 412, 412, 412), ends.map(Future::resultNow).sorted().toList());
      }
    }
  }

  @Test
  void emptyAndEscapedPartsOfAQueryAreValid() throws IOException {
    for (String query : List.of("?", "?&", "?stale&", "?&%73tale", "?keyspace=%64efault")) {
      assertEquals(200, node.ask("GET /v1/kv/first" + query).status(), query);
    }
  }

  @Test
  void invalidHttpGetsItsReasonAndChangesNothing() throws IOException {
    String put = "PUT /v1/kv/invalid HTTP/1.1\r\n";
    String chunked = "Transfer-Encoding: chunked\r\n";
    for (String request :
        List.of(
            "GET /v1/kv/{a} HTTP/1.1\r\n\r\n",
            "GET /v1/kv/100% HTTP/1.1\r\n\r\n",
            "GET mailto:a HTTP/1.1\r\n\r\n",
            put + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nvv",
            put + "Content-Length: -1\r\n\r\nv",
            put + "Content-Length : 1\r\n\r\nv",
            put + "Content-Length: 1\r\n" + chunked + "\r\n0\r\n\r\n",
            put + "Transfer-Encoding: gzip\r\n\r\nv",
            put + chunked + "\r\n1\r\nv\r\n\r\n\r\n")) {
      node.raw(request).assertRefused(400, "MALFORMED");
    }
    node.ask("GET /v1/kv/invalid").assertRefused(404, "NOT_FOUND");
    assertEquals(204, node.raw(put + chunked + "\r\n1;a=b\r\nv\r\n0\r\nSum: 1\r\n\r\n").status());
    assertEquals(0, node.raw("DELETE /v1/kv/invalid HTTP/1.1\r\nHost: localhost\r\n").status());
    assertEquals("v", node.ask("GET /v1/kv/invalid").body());
  }

  @Test
  void aClientMayAskBeforeItSendsABodyAndAnOldOneMayStayConnected() throws IOException {
    try (Crowd one = new Crowd(node.front())) {
      Socket socket =
          one.add("PUT /v1/kv/asked HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
      assertEquals("HTTP/1.1 100 Continue\r\n\r\n", Crowd.readUntil(socket, "\r\n\r\n"));
      Crowd.send(socket, "<>GET /v1/kv/asked HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n");
      assertTrue(Crowd.readUntil(socket, "<>").contains("Connection: keep-alive"));
      Crowd.send(socket, "GET /v1/kv/asked HTTP/1.0\r\n\r\n");
      assertTrue(Crowd.readUntil(socket, "until it is closed").endsWith("<>"));
    }
  }

  @Test
  void aPutTellsTheVersionThatADeleteCanAskFor() throws IOException {
    node.put("tagged", "1", "If-Match: *").assertRefused(412, "CAS_FAILED");
    node.ask("DELETE /v1/kv/tagged", "If-Match: *").assertRefused(412, "CAS_FAILED");
    String old = node.put("tagged", "2").header("ETag");
    String tag = node.put("tagged", "3", "If-Match: *").header("ETag");
    assertEquals(tag, node.ask("GET /v1/kv/tagged", "If-Match: *").header("ETag"));
    node.ask("DELETE /v1/kv/tagged", "If-Match: " + old).assertRefused(412, "CAS_FAILED");
    assertEquals(204, node.ask("DELETE /v1/kv/tagged", "If-Match: " + tag).status());
    node.ask("GET /v1/kv/tagged").assertRefused(404, "NOT_FOUND");
  }

  @Test
  void aPutMayHaveATimeToLiveAndOtherwiseRemovesIt() throws IOException {
    try (ApexClient client = ApexClient.connect(node.served().localAddress())) {
      assertEquals(204, node.put("brief?ttl=600.5", "v", "If-None-Match: *").status());
      long millis = client.timeToLive("brief").orElseThrow().toMillis();
      assertTrue(millis > 540_000 && millis <= 600_500, millis + " ms");
      node.put("brief", "v");
      assertEquals(ApexClient.FOREVER, client.timeToLive("brief").orElseThrow());
    }
  }

  @Test
  void whatTheStoreCannotDoIsRefusedAndNotIgnored() throws IOException {
    node.put("kept", "old");
    for (String header :
        List.of(
            "If-Match: 3",
            "If-Match: \"3\" \"4\"",
            "If-None-Match: \"3",
            "Content-Range: bytes 0-2/9",
            "Content-Encoding: gzip")) {
      node.put("kept", "new", header).assertRefused(400, "UNSUPPORTED");
    }
    node.ask("DELETE /v1/kv/kept", "If-None-Match: 3").assertRefused(400, "UNSUPPORTED");
    for (String seconds : List.of("", "0", "0.0001", "-1", "5s", "3155760001")) {
      node.put("kept?ttl=" + seconds, "new").assertRefused(400, "MALFORMED");
    }
    node.ask("DELETE /v1/kv/kept?ttl=5").assertRefused(400, "MALFORMED");
    node.ask("GET /v1/kv/kept?stale&replica").assertRefused(400, "MALFORMED");
    node.put("kept?stale", "new").assertRefused(400, "MALFORMED");
    node.ask("GET /v1/kv/kept?stale=false").assertRefused(400, "MALFORMED");
    node.ask("POST /v1/kv/kept").assertRefused(405, "UNSUPPORTED");
    node.ask("DELETE /v1/cluster").assertRefused(405, "UNSUPPORTED");
    node.ask("GET /v1/kv/").assertRefused(400, "MALFORMED");
    node.ask("GET /dashboard/../HttpFront.class").assertRefused(404, "NO_SUCH_PATH");
    assertEquals("old", node.ask("GET /v1/kv/kept").body());
  }

  @Test
  void aReadMayAskForAnyReplicaOrAStaleValue() throws IOException {
    node.put("anywhere", "here");
    assertEquals("here", node.ask("GET /v1/kv/anywhere?replica").body());
    assertEquals("here", node.ask("GET /v1/kv/anywhere?stale").body());
  }

  @Test
  void keysValuesAndHeadersAreBounded() throws IOException {
    assertEquals(204, node.put("k".repeat(4096), "v".repeat(1 << 20), "If-None-Match: *").status());
    node.put("k".repeat(4097), "v").assertRefused(414, "TOO_LARGE");
    node.put("large", "v".repeat(7 << 20)).assertRefused(413, "TOO_LARGE");
    String chunked = NodeWithHttp.head("PUT /v1/kv/large", "Transfer-Encoding: chunked") + "\r\n";
    String end = "v".repeat(1 << 20) + "\r\n0\r\n\r\n";
    assertEquals(204, node.raw(chunked + "100000\r\n" + end).status());
    node.raw(chunked + "100001\r\nv" + end).assertRefused(413, "TOO_LARGE");
    assertEquals(0, node.raw(chunked + "FFFFFFFF\r\nv").status());
    assertEquals(200, node.ask("GET /health/live", "Cookie: " + "c".repeat(47 << 10)).status());
    node.ask("GET /health/live", "Cookie: " + "c".repeat(49 << 10)).assertRefused(431, "TOO_LARGE");
    node.ask("GET /health/live", "A: b\r\n".repeat(200) + "A: b").assertRefused(431, "TOO_LARGE");
  }

  @Test
  void foreignPagesAreRefused() throws IOException {
    for (String header :
        List.of(
            "Origin: http://evil.example",
            "Origin: http://localhost:81",
            "Origin: null",
            "Sec-Fetch-Site: cross-site")) {
      node.ask("GET /v1/kv/first", header).assertRefused(403, "FOREIGN_ORIGIN");
    }
    assertEquals(200, node.ask("GET /", "Sec-Fetch-Site: cross-site").status());
    assertTrue(
        node.ask("GET /").header("Content-Security-Policy").contains("frame-ancestors 'none'"));
    assertEquals("nosniff", node.ask("GET /v1/kv/first").header("X-Content-Type-Options"));
  }

  @Test
  void whatProxiesSendIsUnderstood() throws IOException {
    assertEquals(200, node.raw("GET /health/live HTTP/1.0\r\n\r\n").status());
    node.raw("PUT /v1/kv/a HTTP/1.0\r\nOrigin: http://evil.example\r\nContent-Length: 0\r\n\r\n")
        .assertRefused(403, "FOREIGN_ORIGIN");
    String weak = "If-None-Match: W/" + node.put("proxied", "v").header("ETag");
    assertEquals(304, node.raw("GET /v1/kv/proxied HTTP/1.0\r\n" + weak + "\r\n\r\n").status());
  }

  @Test
  void onlyAddressesAndKnownNamesAreHosts() throws IOException {
    for (String host : List.of("evil.example", "127.0.0.1.evil.example:9001", "localhost.evil")) {
      node.raw("GET / HTTP/1.1\r\nHost: " + host + "\r\n\r\n").assertRefused(403, "FOREIGN_HOST");
    }
    for (String host : List.of("10.0.0.1:80", "[::1]:9001", "[::1]", "KV.example:9001")) {
      assertEquals(200, node.raw("GET / HTTP/1.1\r\nHost: " + host + "\r\n\r\n").status(), host);
    }
  }

  @Test
  void withoutAdminABrowserOnlyReads() throws IOException {
    String own = "Origin: http://localhost";
    node.put("first", "new", own).assertRefused(403, "READ_ONLY");
    node.ask("DELETE /v1/kv/first", own).assertRefused(403, "READ_ONLY");
    assertEquals("by the binary protocol", node.ask("GET /v1/kv/first", own).body());
    assertFalse(node.ask("GET /dashboard/state").json().get("admin").asBoolean());
  }

  @Test
  @Timeout(60)
  void theDashboardGetsTheGroupsInTheirOrderOnTheRing(@TempDir Path directory) throws Exception {
    try (NodeWithHttp other = NodeWithHttp.start(directory, 1, 6)) {
      String clockwise = "[]";
      while (clockwise.equals("[]")) { // if the node did not describe itself in time
        clockwise = other.ask("GET /dashboard/state").json().get("clockwise").toString();
      }
      assertEquals("[2,4,3,5,1,6]", clockwise);
    }
  }

  @Test
  @Timeout(60)
  void theDashboardShowsTheVerdictOfStatus(@TempDir Path directory) throws Exception {
    try (NodeWithHttp other = NodeWithHttp.start(directory, 1)) {
      assertEquals("[]", awaitHealth(other, "healthy").get("problems").toString());
      var expired = new CertificateExpiry(CertificateExpiry.Kind.SERVER, Instant.EPOCH, "CN=a", "");
      other.served().admin(other.served().localAddress()).reportEndpoint("e:1", List.of(expired));

      JsonNode state = awaitHealth(other, "degraded");
      assertEquals("an expired certificate locks TLS clients out", state.get("effect").asString());
      assertTrue(
          state.at("/problems/0").asString().contains("'CN=a' on etcd endpoint e:1 expired"));
      assertEquals("[1]", state.get("leaders").toString());
    }
  }

  private static JsonNode awaitHealth(NodeWithHttp asked, String health) throws Exception {
    while (true) {
      JsonNode state = asked.ask("GET /dashboard/state").json();
      if (state.path("health").asString("").equals(health)) {
        return state;
      }
      Thread.sleep(50);
    }
  }

  @Test
  void itListensOnlyOnTheInterfaceOfTheNode() throws IOException {
    try (Socket socket = new Socket()) {
      var other = new InetSocketAddress("127.0.0.2", node.front().port());
      assertThrows(IOException.class, () -> socket.connect(other, 1000));
    }
  }

  @Test
  void aProbeAcceptsOnlyTheNodeThatItWants() {
    String url = "http://127.0.0.1:" + node.front().port() + "/health/live";
    Duration patience = Duration.ofSeconds(30);
    assertTrue(HttpProbe.get(url, RunningNode.CLUSTER, 1, patience).isPresent());
    assertFalse(HttpProbe.get(url, RunningNode.CLUSTER, 2, patience).isPresent());
    assertFalse(HttpProbe.get(url, ClusterId.parse("bad"), 1, patience).isPresent());
  }

  @Test
  void errorsTellNotAppliedFromUnknown() throws IOException {
    answerFor(new Outcome.Failed("TIMEOUT: no leader")).assertRefused(503, "TIMEOUT");
    RawAnswer unknown = answerFor(new Outcome.Unknown("TIMEOUT: no answer"));
    assertEquals(504, unknown.status());
    assertEquals("unknown", unknown.json().get("outcome").asString());
    assertEquals("", unknown.header("Retry-After"));
  }

  private static RawAnswer answerFor(Outcome outcome) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (HttpListener listener =
        new HttpListener(
            address,
            ServerTls.NONE,
            Audit.NONE,
            new AuthState(Audit.NONE),
            1,
            Duration.ofMinutes(1),
            HttpRefusal.of(outcome)::answer)) {
      return RawAnswer.to(listener.port(), "GET / HTTP/1.0\r\n\r\n");
    }
  }

  @Test
  void aNodeWithoutTheCurrentUsersIsNotReady() throws Exception {
    ServedNode fenced =
        new ServedNode(
            node.served().settings(),
            RunningNode.CLUSTER,
            node.served().meters(),
            new AuthState(Audit.NONE),
            List::of);
    try (HttpFront front = HttpFront.open(NodeWithHttp.SETTINGS, fenced)) {
      RawAnswer answer =
          RawAnswer.to(front.port(), NodeWithHttp.head("GET /health/ready") + "\r\n");
      answer.assertRefused(503, "NOT_READY");
      assertTrue(answer.body().contains("current users"), answer.body());
    }
  }

  @Test
  void aNodeWhoseLoopStandsStillIsNotLive() {
    AtomicLong clock = new AtomicLong();
    ServedNode stuck =
        new ServedNode(
            node.served().settings(),
            RunningNode.CLUSTER,
            new NodeMeters(clock::get),
            node.served().logins(),
            List::of);
    clock.set(TimeUnit.SECONDS.toNanos(10));
    ClusterSurvey survey = new ClusterSurvey(stuck);
    ReadinessCheck readiness =
        new ReadinessCheck(stuck, survey, new KeyspacesEndpoint(stuck, survey));
    assertThrows(HttpRefusal.class, new HealthEndpoint(stuck, readiness)::live);
  }

  @Test
  @Timeout(60)
  void aNodeWithoutAMajorityIsLiveButNotReady(@TempDir Path directory) throws Exception {
    try (NodeWithHttp alone = NodeWithHttp.start(directory, 3)) {
      while (!alone.ask("GET /health/ready").body().contains("knows no leader of group 1")) {
        Thread.sleep(50);
      }
      alone.ask("GET /health/ready").assertRefused(503, "NOT_READY");
      assertEquals(200, alone.ask("GET /health/live").status());
      assertEquals(
          List.of("serving", "unreachable", "unreachable"),
          alone.ask("GET /v1/cluster").json().findValuesAsString("state"));
    }
  }
}
