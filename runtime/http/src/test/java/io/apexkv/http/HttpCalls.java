package io.apexkv.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The HTTP requests about keys, for {@link PartitionsDifferentialTest}. */
record HttpCalls(NodeWithHttp node, Draws draws, Set<String> used)
    implements PartitionsDifferentialTest.Calls {

  /** The methods, paths, headers and parameters in the manual. */
  private static final Pattern DOCUMENTED =
      Pattern.compile(
          "(?<=`)(GET|HEAD|PUT|DELETE|(If|Last)-[\\w-]+)|(?<=/v1/|[?&])\\w+|(?<=`)\\w+(?==)");

  private static final Pattern PARAMETER_TABLE = Pattern.compile("(?s)\\| parameter.*?\n\n");
  private static final Pattern FIRST_CELL = Pattern.compile("(?<=\n\\| `)\\w+");

  @Override
  public List<String> unused() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/http.md"));
    String aboutKeys = page.substring(page.indexOf("## Keys"), page.indexOf("## Quorum keyspaces"));
    Stream<String> inTables =
        find(PARAMETER_TABLE, aboutKeys).flatMap(table -> find(FIRST_CELL, table));
    return Stream.concat(find(DOCUMENTED, aboutKeys), inTables)
        .filter(word -> !used.contains(word))
        .distinct()
        .toList();
  }

  private static Stream<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }

  private String use(String request) {
    used.addAll(List.of(request.split("[^\\w-]+")));
    return request;
  }

  @Override
  public List<Callable<String>> all() {
    return List.of(
        () -> ask("GET /v1/kv/" + draws.key()),
        () -> ask("GET /v1/kv/" + draws.key() + "?replica"),
        () -> ask("GET /v1/kv/" + draws.key() + "?stale"),
        () -> ask("HEAD /v1/kv/" + draws.key()),
        () -> ask("DELETE /v1/kv/" + draws.key()),
        () -> ask("DELETE /v1/kv?prefix=" + draws.prefix()),
        () -> ask("DELETE /v1/kv?from=k3&to=k5"),
        () -> put(draws.key()),
        () -> put(draws.key() + "?ttl=3600"),
        () -> put(draws.key(), "If-None-Match: *"),
        () -> put(draws.key(), "If-Match: *"),
        this::compareAndSet,
        this::watch,
        () -> list("prefix=" + draws.prefix()),
        () -> list("prefix=k&limit=3&reverse"),
        () -> list("from=k2&to=k7&keys"));
  }

  private String ask(String request) throws IOException {
    RawAnswer answer = node.ask(use(request));
    return request + ": " + answer.status() + " " + answer.body();
  }

  private String put(String key, String... headers) throws IOException {
    use("PUT " + key + " " + String.join(" ", headers));
    return "PUT " + key + ": " + node.put(key, draws.value(), headers).status();
  }

  private String compareAndSet() throws IOException {
    String key = draws.key();
    String condition = "If-Match: " + node.put(key, "1").header("ETag");
    return put(key, condition) + put(key, condition);
  }

  /** A watch of a prefix is resumed, and then one of a key begins in the past. */
  private String watch() throws IOException {
    String key = "seen" + draws.key();
    String path = use("/v1/watch?prefix=seen&previous");
    List<JsonNode> events = new ArrayList<>();
    String lastId;
    try (EventReader reader = new EventReader(node, path)) {
      node.put(key, draws.value());
      events.add(reader.next());
      lastId = reader.lastId;
    }
    node.ask("DELETE /v1/kv/" + key);
    Map<String, String> resume = Map.of(use("Last-Event-ID"), lastId);
    String past = use("/v1/watch/" + key + "?after=" + events.getFirst().get("version"));
    try (EventReader resumed = new EventReader(node.front().port(), path, resume);
        EventReader ofKey = new EventReader(node, past)) {
      events.addAll(List.of(resumed.next(), ofKey.next()));
    }
    return "watch: " + events.toString().replaceAll("ersion\":\\d+", "");
  }

  private String list(String query) throws IOException {
    List<String> items = new ArrayList<>();
    for (String next = use("/v1/kv?" + query); !next.isEmpty(); ) {
      JsonNode page = node.raw("GET " + next + " HTTP/1.0\r\nHost: localhost\r\n\r\n").json();
      page.get("items").forEach(item -> items.add(item.get("key") + "=" + item.get("value")));
      next = page.path("next").asString("");
    }
    return query + ": " + items;
  }
}
