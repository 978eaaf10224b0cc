package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.client.ApexClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** There are more groups than are asked at once. Keys are strings of ISO 8859-1 here. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("long")
class ListEndpointTest {

  @AutoClose private NodeWithHttp node;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    node = NodeWithHttp.start(directory, 1, 6);
  }

  private JsonNode get(String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + node.front().port() + path);
    try (InputStream body = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      return HttpCall.JSON.readTree(body);
    }
  }

  @Test
  void aLinkWithTheLongestKeysCanBeFollowed() throws IOException {
    String prefix = "%D0".repeat(4095);
    node.put(prefix + "a", "1");
    node.put(prefix + "b", "2");
    assertEquals(2, keys("limit=1&prefix=" + prefix + "&to=" + prefix + "c", 1).size());
  }

  /** Follows the links to the end. */
  private List<String> keys(String query, int mostInOneAnswer) throws IOException {
    List<String> keys = new ArrayList<>();
    String path = "/v1/kv?" + query;
    while (!path.isEmpty()) {
      JsonNode answer = get(path);
      assertTrue(answer.get("items").size() <= mostInOneAnswer, path);
      for (JsonNode item : answer.get("items")) {
        byte[] key =
            item.has("key")
                ? item.get("key").asString().getBytes(UTF_8)
                : item.get("keyBase64").binaryValue();
        keys.add(new String(key, ISO_8859_1));
      }
      path = answer.path("next").asString("");
    }
    return keys;
  }

  @Test
  void anItemIsTextIfItIsUtf8AndElseBase64() throws IOException {
    String first = node.put("form:%C3%A4", "\"\\\n\0\u00f0\u009f\u0098\u0080").header("ETag");
    String second = node.put("form:%FF", "\u00c3").header("ETag");
    String expected =
        """
        {"items":[{"key":"form:\u00e4","value":"\\"\\\\\\n\\u0000\ud83d\ude00","version":%s},
                  {"keyBase64":"Zm9ybTr/","valueBase64":"ww==","version":%s}]}
        """
            .formatted(first.replace("\"", ""), second.replace("\"", ""));
    assertEquals(HttpCall.JSON.readTree(expected), get("/v1/kv?prefix=form:"));
    assertEquals(
        "{\"items\":[{\"keyBase64\":\"Zm9ybTr/\"}]}",
        get("/v1/kv?prefix=form:%FF&keys").toString());
    assertFalse(get("/v1/kv").get("items").isEmpty());
    assertEquals("application/json", node.ask("HEAD /v1/kv").header("Content-Type"));
  }

  @Test
  void theLinksGiveEachKeyOnceAndInOrderWhateverRangeLimitAndDirection() throws IOException {
    Random random = new Random(17);
    TreeSet<String> all = new TreeSet<>();
    while (all.size() < 300) {
      all.add(someKey(random, 4));
    }
    try (ApexClient client = ApexClient.connect(node.served().localAddress())) {
      all.stream() // with the long values, a page of a group ends before the limit
          .map(
              key ->
                  client.putAsync(
                      key.getBytes(ISO_8859_1), new byte[random.nextInt(20) == 0 ? 40_000 : 1]))
          .toList()
          .forEach(CompletableFuture::join);
    }
    for (int round = 0; round < 40; round++) {
      String prefix = someKey(random, round % 2);
      String from = random.nextBoolean() ? "" : someKey(random, 3);
      String to = random.nextBoolean() ? "s" : someKey(random, 3);
      int limit = 1 + random.nextInt(1 << random.nextInt(2, 10));
      boolean reverse = random.nextBoolean();
      List<String> expected =
          (reverse ? all.reversed() : all)
              .stream()
                  .filter(key -> key.startsWith(prefix))
                  .filter(key -> key.compareTo(from) >= 0 && key.compareTo(to) < 0)
                  .toList();
      String query =
          "prefix=%s&from=%s&to=%s&limit=%s"
                  .formatted(escape(prefix), escape(from), escape(to), limit)
              + (reverse ? "&reverse" : "")
              + (random.nextBoolean() ? "&keys=true" : "");
      assertEquals(expected, keys(query, limit), query);
    }
  }

  private static String someKey(Random random, int mostBytes) {
    StringBuilder key = new StringBuilder("r");
    random
        .ints(random.nextInt(mostBytes + 1), 0, 6)
        .forEach(i -> key.append("\0 &+a\u00ff".charAt(i)));
    return key.toString();
  }

  private static String escape(String key) {
    return URLEncoder.encode(key, ISO_8859_1);
  }

  @Test
  void anAnswerIsFullAlthoughOneGroupHasAllItsKeys() throws IOException {
    try (ApexClient client = ApexClient.connect(node.served().localAddress())) {
      IntStream.range(0, 120)
          .mapToObj(i -> client.putAsync("tagged{a}" + i, "v"))
          .toList()
          .forEach(CompletableFuture::join);
    }
    assertEquals(100, get("/v1/kv?prefix=tagged&limit=100").get("items").size());
  }

  @Test
  void anAnswerHasAMebibyteOrOneKey() throws IOException {
    List<String> large = IntStream.range(0, 5).mapToObj(i -> "large" + i).toList();
    for (String key : large) {
      node.put(key, "v".repeat(key.equals("large3") ? 1 << 20 : 400_000));
    }
    assertEquals(large, keys("prefix=large", 2));
    assertEquals(large.reversed(), keys("prefix=large&reverse", 2));
  }

  @Test
  void invalidParametersAreRefused() throws IOException {
    for (String query :
        List.of(
            "limit=0",
            "limit=513",
            "limit=",
            "limit=-1",
            "reverse=no",
            "pre=a",
            "to=a&to=b",
            "keys&=a")) {
      node.ask("GET /v1/kv?" + query).assertRefused(400, "MALFORMED");
    }
    node.ask("GET /v1/kv?prefix=" + "k".repeat(4097)).assertRefused(414, "TOO_LARGE");
    node.ask("PUT /v1/kv?prefix=").assertRefused(405, "UNSUPPORTED");
  }
}
