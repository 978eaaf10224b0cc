package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.server.loop.RawSocketClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that behave badly. Those that wait for a time limit are in HttpEndToEndTest. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("full")
@Tag("long")
class HttpAbuseTest {

  @AutoClose private NodeWithHttp node;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    node = NodeWithHttp.start(directory, 1, 2);
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), node.front().port());
  }

  private static String put(String key, String value) {
    return NodeWithHttp.head("PUT /v1/kv/" + key, "Content-Length: " + value.length())
        + "\r\n"
        + value;
  }

  private HttpFront frontFor(int connections) throws IOException {
    return HttpFront.open(NodeWithHttp.SETTINGS, node.served(), connections, Duration.ofMinutes(2));
  }

  @Test
  void aPoolOfThousandsKeepsItsConnections() throws IOException {
    String get = NodeWithHttp.head("GET /v1/kv/first") + "\r\n";
    try (Crowd pool = new Crowd(node.front())) {
      for (int i = 0; i < 2000; i++) {
        Crowd.readUntil(pool.add(NodeWithHttp.head("HEAD /health/live") + "\r\n"), "\r\n\r\n");
      }
      assertEquals(200, node.ask("GET /health/live").status());
      for (Socket each : pool.sockets) {
        Crowd.send(each, get);
      }
      for (Socket each : pool.sockets) { // on a slow machine some get BUSY
        assertTrue(Crowd.readUntil(each, "\r\n\r\n").matches("(?s)HTTP/1.1 (200|503) .*"));
      }
    }
  }

  @Test
  void aWatchWhoseReaderSendsNoMoreLastsUntilItsPlaceIsNeeded() throws IOException {
    String watch = NodeWithHttp.head("GET /v1/watch/deserted") + "\r\n";
    try (HttpFront front = frontFor(4);
        Crowd crowd = new Crowd(front)) {
      Socket first = crowd.add(watch);
      first.shutdownOutput();
      Crowd.readUntil(first, "watching");
      node.put("deserted", "heard");
      assertTrue(Crowd.readUntil(first, "heard").contains("heard"));
      String status = "";
      for (int i = 0; i < 200 && !status.startsWith("HTTP/1.1 200"); i++) {
        status = Crowd.readUntil(crowd.add(watch), "\r\n");
      }
      assertTrue(status.startsWith("HTTP/1.1 200"), status);
    }
  }

  /** Each crowd has more connections than there are places. */
  @Test
  void noCrowdKeepsHealthAndMetricsOutOrEndsAWatch() throws IOException {
    node.put("large", "v".repeat(1 << 20));
    try (HttpFront front = frontFor(16);
        EventReader watch = new EventReader(front.port(), "/v1/watch/crowded", Map.of())) {
      for (String sent :
          List.of(
              "",
              NodeWithHttp.head("GET /v1/kv/first") + "\r\n",
              "GET / HT",
              NodeWithHttp.head("GET /", "Cookie: " + "c".repeat(9000)),
              NodeWithHttp.head("GET /v1/watch/other") + "\r\n",
              (NodeWithHttp.head("GET /metrics") + "\r\n").repeat(200),
              (NodeWithHttp.head("GET /v1/kv/large") + "\r\n").repeat(9),
              put("half", "vv").replace("vv", "v"))) {
        try (Crowd crowd = new Crowd(front)) {
          for (int i = 0; i < 20; i++) {
            crowd.add(sent);
          }
          for (String path : List.of("/health/live", "/metrics", "/health/ready")) {
            String probe = NodeWithHttp.head("GET " + path) + "\r\n";
            RawAnswer answer = RawAnswer.to(front.port(), probe);
            assertTrue(
                answer.status() == 200 || answer.body().contains("NOT_READY"), // a slow machine
                path + " beside " + sent.lines().findFirst() + ": " + answer);
          }
        }
      }
      node.put("crowded", "still here");
      assertEquals("still here", watch.next().get("value").asString());
    }
  }

  @Test
  void aPutThatIsCutOffAnywhereStoresNothing() throws IOException {
    String whole = put("cut", "v".repeat(150));
    for (int length = 0; length < whole.length(); length++) {
      node.raw(whole.substring(0, length));
    }
    node.ask("GET /v1/kv/cut").assertRefused(404, "NOT_FOUND");
  }

  @Test
  void aRequestMayComeByteByByteWhileOthersAreServed() throws IOException {
    try (Socket slow = connect()) {
      slow.setTcpNoDelay(true);
      for (byte each : put("slow", "hello").getBytes(ISO_8859_1)) {
        assertEquals(404, node.ask("GET /v1/kv/slow").status());
        slow.getOutputStream().write(each);
      }
      assertEquals("HTTP/1.1 204", new String(slow.getInputStream().readNBytes(12), ISO_8859_1));
    }
  }

  @Test
  void aHugePipelineIsAnsweredInOrder() throws Exception {
    int rounds = 1000;
    StringBuilder requests = new StringBuilder();
    for (int i = 0; i < rounds; i++) {
      requests.append(put("n", "<" + i + ">")).append(NodeWithHttp.head("GET /v1/kv/n") + "\r\n");
    }
    try (Socket socket = connect()) {
      FutureTask<Boolean> sent =
          new FutureTask<>(
              () -> {
                socket.getOutputStream().write(requests.toString().getBytes(ISO_8859_1));
                socket.shutdownOutput();
                return true;
              });
      Thread.startVirtualThread(sent);
      String answers = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
      assertTrue(sent.get());
      assertEquals(
          IntStream.range(0, rounds).boxed().toList(),
          Pattern.compile("<(\\d+)>")
              .matcher(answers)
              .results()
              .map(value -> Integer.valueOf(value.group(1)))
              .toList());
    }
  }

  @Test
  void aClientThatLeavesBeforeItsAnswerKeepsNoPlace() throws IOException {
    try (HttpFront front = frontFor(16)) {
      for (String request :
          List.of("GET /v1/kv", "HEAD /v1/kv", "DELETE /v1/kv/none", "GET /v1/kv/first")) {
        for (int i = 0; i < 20; i++) {
          try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), front.port())) {
            socket.setSoLinger(true, 0);
            socket
                .getOutputStream()
                .write((NodeWithHttp.head(request) + "\r\n").getBytes(ISO_8859_1));
          }
          int status = RawAnswer.to(front.port(), NodeWithHttp.head(request) + "\r\n").status();
          assertTrue(status == 200 || status == 404, status + " for " + request);
        }
      }
    }
  }

  @Test
  void otherProtocolsChangeNothing() throws IOException {
    for (String bytes :
        List.of(
            "*3\r\n$3\r\nSET\r\n$5\r\nwrong\r\n$1\r\nv\r\n",
            "SET wrong v\r\n\r\n",
            "SET wrong v\n",
            new String(RawSocketClient.frame(ClientCommand.PING, 1, new byte[0]), ISO_8859_1),
            "\u0016\u0003\u0001\u0002\0\u0001\0\u0001\u00fc\u0003\u0003",
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")) {
      int status = node.raw(bytes).status();
      assertTrue(status == 0 || status / 100 == 4, status + " for " + bytes);
    }
    node.ask("GET /v1/kv/wrong").assertRefused(404, "NOT_FOUND");
  }

  @Test
  void damagedRequestsFindNoBug() throws IOException {
    String whole =
        NodeWithHttp.head("PUT /v1/kv/f%41", "If-Match: \"1\"", "Transfer-Encoding: chunked")
            + "\r\n1\r\nv\r\n0\r\n\r\n";
    Random random = new Random(17);
    for (int round = 0; round < 300; round++) {
      char[] damaged = whole.toCharArray();
      damaged[random.nextInt(damaged.length)] = (char) random.nextInt(256);
      assertNotEquals(500, node.raw(new String(damaged)).status(), new String(damaged));
    }
    assertEquals(200, node.ask("GET /health/live").status());
  }

  @Test
  void randomParametersAreServedOrRefused() throws IOException {
    List<List<String>> requests =
        List.of(
            List.of("GET /v1/kv", "prefix", "from", "to", "limit", "reverse", "keys"),
            List.of("HEAD /v1/watch", "prefix", "after", "previous"),
            List.of("HEAD /v1/watch/f", "after", "previous"),
            List.of("GET /v1/kv/f", "replica", "stale"),
            List.of("PUT /v1/kv/f", "ttl"));
    String[] values =
        (" true 0 1 -1 0.0001 .5 1e3 9999999999 99999999999999999999 %00 %FF %0A %7B%7D %7Ba%7D = +"
                + " 1:0,2:0 1:0+999999999,2:0 1:999999999999999999,2:0 0:0 1:0,2:0@00000000")
            .split(" ", -1);
    Random random = new Random(17);
    for (int round = 0; round < 500; round++) {
      List<String> request = requests.get(random.nextInt(requests.size()));
      StringJoiner line = new StringJoiner("&", request.getFirst() + "?", "");
      for (int i = random.nextInt(2); i >= 0; i--) {
        String name = request.get(random.nextInt(1, request.size()));
        line.add(name + "=" + values[random.nextInt(values.length)]);
      }
      int status = node.ask(line.toString(), "Content-Length: 0").status();
      assertFalse(status == 0 || status >= 500, status + " for " + line);
    }
  }
}
