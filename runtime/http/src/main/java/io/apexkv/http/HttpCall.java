package io.apexkv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One request and its answer. */
record HttpCall(HttpExchange exchange) {

  static final JsonMapper JSON = JsonMapper.shared();

  /** For as long as a connection is open, the JDK keeps a buffer of twice its largest write. */
  private static final int WRITE_BYTES = 8 << 10;

  /** The name of a constant in JSON and in metrics. */
  static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  String method() {
    return exchange.getRequestMethod();
  }

  boolean isRead() {
    return method().equals("GET") || method().equals("HEAD");
  }

  /** With its escapes. */
  String path() {
    return exchange.getRequestURI().getRawPath();
  }

  /** A repeated header is returned as one list, so that no part of it is ignored. */
  @Nullable
  String header(String name) {
    List<String> values = exchange.getRequestHeaders().get(name);
    return values == null ? null : String.join(", ", values);
  }

  void setHeader(String name, String value) {
    exchange.getResponseHeaders().set(name, value);
  }

  HttpRefusal wrongMethod(String allowed) {
    setHeader("Allow", allowed);
    return new HttpRefusal(
        405,
        "UNSUPPORTED",
        "This path does not take " + method() + ". Use one of " + allowed + ".");
  }

  /** The next bytes of the request's body; fewer only at its end. */
  byte[] readUpTo(int bytes) throws IOException {
    try {
      return exchange.getRequestBody().readNBytes(bytes);
    } catch (IndexOutOfBoundsException overflow) { // the JDK's answer to a chunk of over 2 GiB
      throw new IOException("invalid chunk length", overflow);
    }
  }

  /**
   * If the JDK finds a broken chunk only after the answer, it keeps the dead connection's memory.
   */
  private void skipChunks() throws IOException {
    boolean hasMore = header("Transfer-Encoding") != null;
    while (hasMore) { // the time limit of a request ends this
      hasMore = readUpTo(WRITE_BYTES).length > 0;
    }
  }

  void send(int status) throws IOException {
    skipChunks();
    exchange.sendResponseHeaders(status, -1);
  }

  void send(int status, JsonNode body) throws IOException {
    send(status, "application/json", (JSON.writeValueAsString(body) + "\n").getBytes(UTF_8));
  }

  void send(int status, String type, byte[] body) throws IOException {
    setHeader("Content-Type", type);
    if (body.length == 0 || method().equals("HEAD")) {
      setHeader("Content-Length", Integer.toString(body.length));
      send(status);
      return;
    }
    skipChunks();
    exchange.sendResponseHeaders(status, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      for (int at = 0; at < body.length; at += WRITE_BYTES) {
        out.write(body, at, Math.min(WRITE_BYTES, body.length - at));
      }
    }
  }
}
