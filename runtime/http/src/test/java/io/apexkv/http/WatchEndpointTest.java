package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import io.apexkv.client.FailedException;
import io.apexkv.client.Watch;
import io.apexkv.client.core.Transaction;
import io.apexkv.client.core.WatchRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Each test has its own node, because a closed watch keeps its place for some seconds. */
@Timeout(120)
@Tag("full")
@Tag("long")
class WatchEndpointTest {

  private static final int GROUPS = 4;

  @AutoClose private NodeWithHttp node;
  @AutoClose private ApexClient client;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    node = NodeWithHttp.start(directory, 1, GROUPS);
    client = ApexClient.connect(node.served().localAddress());
  }

  private long put(String key, String value) throws IOException {
    return Long.parseLong(node.put(key, value).header("ETag").replace("\"", ""));
  }

  private static void assertEvent(String expected, JsonNode event) {
    assertEquals(HttpCall.JSON.readTree(expected.replace('\'', '"')), event);
  }

  @Test
  void aKeyIsWatchedWithItsPreviousValuesOrAfterAVersion() throws IOException {
    try (EventReader events = new EventReader(node, "/v1/watch/a%FF?previous")) {
      node.put("a%FFother", "not watched");
      long first = put("a%FF", "two\nlines");
      assertEvent(
          "{'kind':'put','keyBase64':'Yf8=','value':'two\\nlines','version':" + first + "}",
          events.next());
      long second = put("a%FF?ttl=0.05", "\u00fe");
      assertEvent(
          ("{'kind':'put','keyBase64':'Yf8=','valueBase64':'/g==','version':%s,"
                  + "'previous':'two\\nlines','previousVersion':%s}")
              .formatted(second, first),
          events.next());
      JsonNode expired = events.next();
      assertEquals("expired", expired.get("kind").asString());
      assertFalse(expired.has("value"));
      try (EventReader later = new EventReader(node, "/v1/watch/a%FF?after=" + first)) {
        assertEquals(second, later.next().get("version").asLong());
      }
    }
  }

  @Test
  void lastEventIdGoesOnWithoutAGapInAllGroupsAndInsideOfATransaction() throws IOException {
    String path = "/v1/watch?prefix=k";
    List<String> written = new ArrayList<>();
    String firstId;
    try (EventReader events = new EventReader(node, path)) {
      firstId = events.lastId;
    }
    assertEquals(GROUPS, firstId.split(",", -1).length, firstId);
    for (int tag = 0; tag < 10; tag++) {
      List<String> keys = List.of("k{" + tag + "}a", "k{" + tag + "}b", "k{" + tag + "}c");
      Transaction transaction = new Transaction();
      keys.forEach(key -> transaction.put(key, "v"));
      client.transact(transaction);
      written.addAll(keys);
    }
    List<String> seen = new ArrayList<>();
    String id = firstId;
    while (seen.size() < written.size()) {
      try (EventReader events =
          new EventReader(
              node.front().port(), path + "&after=" + firstId, Map.of("Last-Event-ID", id))) {
        for (int i = 0; i < 5; i++) {
          seen.add(events.next().get("key").asString());
        }
        id = events.lastId;
      }
    }
    assertEquals(written, seen.stream().sorted().toList());
    try (EventReader events = new EventReader(node, path + "&after=" + id)) {
      node.put("knew", "v");
      assertEquals("knew", events.next().get("key").asString());
    }
  }

  @Test
  void whatCannotBeWatchedIsRefused() throws IOException {
    long old = put("a", "1");
    put("a", "2");
    node.ask("GET /v1/watch/a?after=" + old).assertRefused(410, "HISTORY_GONE");
    node.ask("GET /v1/watch?prefix=", "Last-Event-ID: 1:1,2:1,3:1,4:1@00000001")
        .assertRefused(410, "HISTORY_GONE");
    for (String rest :
        List.of(
            "",
            "/",
            "/a?prefix=a",
            "/a?after=",
            "/a?after=x",
            "?prefix=&after=1",
            "?prefix=&after=9:1")) {
      node.ask("GET /v1/watch" + rest).assertRefused(400, "MALFORMED");
    }
    node.ask("PUT /v1/watch/a").assertRefused(405, "UNSUPPORTED");
    assertEquals("text/event-stream", node.ask("HEAD /v1/watch/a").header("Content-Type"));
  }

  @Test
  void watchesLeaveRoomForOthersAndQuietOnesNoticeThatTheirReadersHaveLeft() throws Exception {
    node.front().close();
    HttpFront small =
        HttpFront.open(NodeWithHttp.SETTINGS, node.served(), 80, Duration.ofMinutes(2));
    node = new NodeWithHttp(node.running(), node.served(), small);
    try (EventReader stays = new EventReader(node, "/v1/watch/%7Bq%7Dquiet")) {
      String firstId = stays.lastId;
      node.put("%7Bq%7Dother", "v");
      List<Socket> crowd = new ArrayList<>();
      while (node.ask("HEAD /v1/watch/a").status() == 200) {
        crowd.add(stalledWatch("/v1/watch/a"));
      }
      assertTrue(crowd.size() <= 20, crowd.size() + " watches");
      node.ask("GET /v1/watch/a").assertRefused(503, "BUSY");
      RawAnswer again =
          node.ask("GET /v1/watch/a", "Accept: text/event-stream", "Last-Event-ID: " + firstId);
      assertEquals(200, again.status(), "any other status ends an event source");
      assertTrue(again.body().contains("retry: 1000\n: {\"error\":\"BUSY\""), again.body());
      assertEquals(200, node.ask("GET /health/live").status());
      for (Socket socket : crowd) {
        socket.setSoLinger(true, 0);
        socket.close();
      }

      Map<String, String> progress = stays.block();
      assertEquals(Map.of("event", "progress", "id", stays.lastId, "data", "{}"), progress);
      assertNotEquals(firstId, stays.lastId);
      while (node.ask("HEAD /v1/watch/a").status() != 200) {
        Thread.sleep(100);
      }
    }
  }

  /** Returns when the answer has begun, and reads no more of it. */
  private Socket stalledWatch(String path) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.front().port());
    socket
        .getOutputStream()
        .write((NodeWithHttp.head("GET " + path) + "\r\n").getBytes(ISO_8859_1));
    assertEquals('H', socket.getInputStream().read());
    return socket;
  }

  @Test
  void aReaderThatDoesNotReadDelaysNeitherWritersNorOtherReaders() throws IOException {
    String value = "v".repeat(1 << 20);
    try (Socket _ = stalledWatch("/v1/watch?prefix=");
        EventReader events = new EventReader(node, "/v1/watch?prefix=")) {
      for (int i = 0; i < 12; i++) {
        client.put("k" + i, value);
      }
      for (int i = 0; i < 12; i++) {
        assertEquals(value, events.next().get("value").asString());
      }
    }
  }

  /** On a patient server, so that a busy machine does not close the reader first. */
  @Test
  void aReaderThatFallsOutOfTheHistoryIsToldSoAndMissesNothingBefore() throws IOException {
    try (HttpFront front =
            HttpFront.open(NodeWithHttp.SETTINGS, node.served(), 8, Duration.ofMinutes(2));
        EventReader slow = new EventReader(front.port(), "/v1/watch/a", Map.of())) {
      for (int i = 0; i < 48; i++) { // with its previous value, each takes 2 MiB of the history
        client.put("a", i + "\0".repeat(1_000_000));
      }
      JsonNode event = slow.next();
      for (int i = 0; event.has("value"); i++) {
        assertEquals(i + "", event.get("value").asString().trim());
        event = slow.next();
      }
      assertEquals("HISTORY_GONE", event.get("error").asString());
      node.ask("GET /v1/watch/a", "Last-Event-ID: " + slow.lastId)
          .assertRefused(410, "HISTORY_GONE");
    }
  }

  @Test
  void aHundredWatchesGetShortAndLongChanges() throws IOException {
    List<EventReader> readers = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      readers.add(new EventReader(node, i % 2 == 0 ? "/v1/watch/k" : "/v1/watch?prefix=k"));
    }
    List<String> values = List.of("a", "b".repeat(12_000), "c".repeat(4_500), "d");
    values.forEach(value -> client.put("k", value));
    for (EventReader reader : readers) {
      for (String value : values) {
        assertEquals(value, reader.next().get("value").asString());
      }
      reader.close();
    }

    WatchRequest shared = WatchRequest.key("long").withWindow(4096).withLongChangesInSharedTurns();
    List<Watch> watches = IntStream.range(0, 10).mapToObj(_ -> client.watch(shared)).toList();
    client.put("long", "v".repeat(20_000));
    List<Watch> served = new ArrayList<>();
    List<Watch> others = new ArrayList<>(watches);
    while (served.size() < 8) {
      others.stream().filter(it -> it.next(Duration.ofMillis(1)).isPresent()).forEach(served::add);
      others.removeAll(served);
    }
    IntStream.range(0, 100).forEach(i -> client.ping()); // a long change needs 5 round trips
    assertEquals(2, others.stream().filter(it -> it.next(Duration.ZERO).isEmpty()).count());
    served.get(0).close();
    assertTrue(served.get(1).next(Duration.ZERO).isEmpty());
    others.forEach(it -> assertTrue(it.next(Duration.ofSeconds(30)).isPresent()));
  }

  @Test
  void aWatchThatIsNotReadHoldsOneLongChangeAndNotOneForEachGroup() {
    Watch watch = client.watch(WatchRequest.prefix("k").withWindow(4096).withLongChangesInTurn());
    IntStream.range(0, 20).forEach(i -> client.put("k" + i, "v".repeat(20_000)));
    IntStream.range(0, 100).forEach(i -> client.ping()); // a long change needs 5 round trips
    client.close();
    assertTrue(watch.next(Duration.ZERO).isPresent());
    assertThrows(FailedException.class, () -> watch.next(Duration.ofSeconds(30)));
  }
}
