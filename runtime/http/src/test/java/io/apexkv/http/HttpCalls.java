package io.apexkv.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;

/** The HTTP requests about keys, for {@link PartitionsDifferentialTest}. */
record HttpCalls(NodeWithHttp node, Draws draws) {

  List<Callable<String>> all() {
    return List.of(
        () -> ask("GET /v1/kv/" + draws.key()),
        () -> ask("GET /v1/kv/" + draws.key() + "?replica"),
        () -> ask("HEAD /v1/kv/" + draws.key()),
        () -> ask("DELETE /v1/kv/" + draws.key()),
        () -> ask("DELETE /v1/kv?prefix=" + draws.prefix()),
        () -> ask("DELETE /v1/kv?from=k3&to=k5"),
        () -> put(draws.key()),
        () -> put(draws.key() + "?ttl=3600"),
        () -> put(draws.key(), "If-None-Match: *"),
        () -> put(draws.key(), "If-Match: *"),
        this::compareAndSet,
        () -> list("prefix=" + draws.prefix()),
        () -> list("prefix=k&limit=3&reverse"),
        () -> list("from=k2&to=k7&keys"));
  }

  private String ask(String request) throws IOException {
    RawAnswer answer = node.ask(request);
    return request + ": " + answer.status() + " " + answer.body();
  }

  private String put(String key, String... headers) throws IOException {
    return "PUT " + key + ": " + node.put(key, draws.value(), headers).status();
  }

  private String compareAndSet() throws IOException {
    String key = draws.key();
    String condition = "If-Match: " + node.put(key, "1").header("ETag");
    return put(key, condition) + put(key, condition);
  }

  private String list(String query) throws IOException {
    List<String> items = new ArrayList<>();
    for (String next = "/v1/kv?" + query; !next.isEmpty(); ) {
      JsonNode page = node.raw("GET " + next + " HTTP/1.0\r\nHost: localhost\r\n\r\n").json();
      page.get("items").forEach(item -> items.add(item.get("key") + "=" + item.get("value")));
      next = page.path("next").asString("");
    }
    return query + ": " + items;
  }
}
