package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/** Reads server-sent events, as a browser does. */
final class EventReader implements AutoCloseable {

  /** What a browser would send as Last-Event-ID. */
  String lastId = "";

  private final HttpURLConnection connection;
  private final BufferedReader lines;

  /** Returns when the watch has begun. */
  EventReader(int port, String path, Map<String, String> headers) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout(30_000);
    headers.forEach(connection::setRequestProperty);
    lines = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
    assertEquals("text/event-stream", connection.getContentType());
    assertEquals("watching", block().get("event"));
  }

  EventReader(NodeWithHttp node, String path) throws IOException {
    this(node.front().port(), path, Map.of());
  }

  /** The fields up to the next empty line. */
  Map<String, String> block() throws IOException {
    Map<String, String> fields = new HashMap<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] parts = line.split(": ", 2);
      fields.put(parts[0], parts[1]);
    }
    lastId = fields.getOrDefault("id", lastId);
    return fields;
  }

  private String line() throws IOException {
    return Objects.requireNonNull(lines.readLine(), "the stream has ended");
  }

  /** The data of the next change or failure. */
  JsonNode next() throws IOException {
    Map<String, String> event = block();
    while ("progress".equals(event.get("event"))) {
      event = block();
    }
    return HttpCall.JSON.readTree(Objects.requireNonNull(event.get("data")));
  }

  @Override
  public void close() {
    connection.disconnect();
  }
}
