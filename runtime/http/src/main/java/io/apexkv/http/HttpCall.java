package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One request and its answer.
 *
 * @param sending begins the time that the client has to take an answer, or one event of it
 */
record HttpCall(HttpExchange exchange, Runnable sending) {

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
    return method().equals("GET") || isHead();
  }

  boolean isHead() {
    return method().equals("HEAD");
  }

  /** With its escapes. */
  String path() {
    return exchange.getRequestURI().getRawPath();
  }

  /** The rest of the path, as a key. */
  byte[] keyAfter(String prefix) throws HttpRefusal {
    // In a path, + is not a space. ISO 8859-1 leaves every byte as it is.
    String escaped = path().substring(prefix.length()).replace("+", "%2B");
    byte[] key = URLDecoder.decode(escaped, ISO_8859_1).getBytes(ISO_8859_1);
    if (key.length == 0) {
      throw HttpRefusal.malformed(
          "The key is missing. Put it into the path: " + prefix + "greeting.");
    }
    if (key.length > Limits.MAX_KEY_BYTES) {
      throw HttpRefusal.tooLong("The key", key.length);
    }
    return key;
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

  /** As in the JDK, a length of -1 means no body, and 0 means any length. */
  private void sendHead(int status, long length) throws IOException {
    skipChunks();
    sending.run();
    exchange.sendResponseHeaders(status, length);
  }

  void send(int status) throws IOException {
    sendHead(status, -1);
  }

  /** Begins an answer with status 200 whose length is not known. */
  StreamedAnswer stream(String type) throws IOException {
    setHeader("Content-Type", type);
    sendHead(200, isHead() ? -1 : 0);
    return new StreamedAnswer(
        isHead() ? OutputStream.nullOutputStream() : exchange.getResponseBody());
  }

  void send(int status, JsonNode body) throws IOException {
    send(status, "application/json", (JSON.writeValueAsString(body) + "\n").getBytes(UTF_8));
  }

  void send(int status, String type, byte[] body) throws IOException {
    setHeader("Content-Type", type);
    if (body.length == 0 || isHead()) {
      setHeader("Content-Length", Integer.toString(body.length));
      send(status);
      return;
    }
    sendHead(status, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      for (int at = 0; at < body.length; at += WRITE_BYTES) {
        out.write(body, at, Math.min(WRITE_BYTES, body.length - at));
      }
    }
  }
}
