package io.apexkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.impl.EnglishReasonPhraseCatalog;
import org.apache.hc.core5.http.impl.io.ChunkedOutputStream;
import org.apache.hc.core5.http.impl.io.IdentityOutputStream;
import org.apache.hc.core5.http.impl.io.SessionOutputBufferImpl;
import org.apache.hc.core5.http.io.SessionOutputBuffer;
import org.apache.hc.core5.http.protocol.HttpDateGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One request and its answer. The answer goes into the connection's {@link BodyBuffer}. */
final class HttpCall {

  static final JsonMapper JSON = JsonMapper.shared();

  private static final int BUFFER_BYTES = 1 << 10;
  private static final int CHUNK_BYTES = 4 << 10;

  private final HttpConnection connection;
  private final HttpRequest request;
  private final Map<String, String> answerHeaders = new LinkedHashMap<>();
  private boolean staysOpen;

  /** Null for a path that is for everybody. */
  private @Nullable HttpAuthorizer rights;

  /** 0 until the answer has begun. */
  private int status;

  HttpCall(HttpConnection connection, HttpRequest request) {
    this.connection = connection;
    this.request = request;
    staysOpen = request.wantsKeepAlive();
  }

  HttpConnection connection() {
    return connection;
  }

  /** Finds out who sends it. */
  void logIn() throws HttpRefusal {
    rights = HttpAuthorizer.of(this);
  }

  /** After {@link #logIn}. */
  HttpAuthorizer rights() {
    return Objects.requireNonNull(rights);
  }

  int status() {
    return status;
  }

  boolean leavesConnectionOpen() {
    return staysOpen;
  }

  /** Makes this the connection's last request. It must come before the answer. */
  void endConnection() {
    staysOpen = false;
  }

  /** The name of a constant in JSON and in metrics. */
  static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  String method() {
    return request.method();
  }

  boolean isRead() {
    return method().equals("GET") || isHead();
  }

  boolean isHead() {
    return method().equals("HEAD");
  }

  URI uri() {
    return request.uri();
  }

  /** With its escapes. */
  String path() {
    return uri().getRawPath();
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
    return request.header(name);
  }

  boolean accepts(String type) {
    return request.hasToken("Accept", type);
  }

  /** Only the first letter of a name stays a capital: scripts look for "Etag". */
  void setHeader(String name, String value) {
    answerHeaders.put(name.charAt(0) + name.substring(1).toLowerCase(Locale.ROOT), value);
  }

  HttpRefusal wrongMethod(String allowed) {
    setHeader("Allow", allowed);
    return new HttpRefusal(
        405,
        "UNSUPPORTED",
        "This path does not take " + method() + ". Use one of " + allowed + ".");
  }

  /** Tells a client to send its body, if it waits for that. */
  void inviteBody() throws IOException {
    if (!request.isHttp10() && request.hasToken("Expect", "100-continue")) {
      connection.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
    }
  }

  /** Moves the request's body into the connection's buffer; stops beyond {@code maxBytes}. */
  void receiveBody(int maxBytes) throws IOException, HttpRefusal {
    try {
      connection.buffer.receive(request.body(), maxBytes);
    } catch (MalformedChunkCodingException | MessageConstraintException broken) {
      staysOpen = false;
      throw HttpRefusal.malformed("The chunks of the body are invalid. Send a Content-Length.");
    }
  }

  /** The head is in the buffer that this returns, and may not have been sent yet. */
  private SessionOutputBuffer begin(int code) throws IOException {
    if (status != 0) {
      throw new IOException("an answer broke off"); // a closed connection tells the client
    }
    status = code;
    staysOpen &= !connection.isLastRequest();
    setHeader("Date", HttpDateGenerator.INSTANCE.getCurrentDate());
    if (!staysOpen || request.isHttp10()) {
      setHeader("Connection", staysOpen ? "keep-alive" : "close");
    }
    StringBuilder head = new StringBuilder("HTTP/1.1 ").append(code).append(' ');
    head.append(EnglishReasonPhraseCatalog.INSTANCE.getReason(code, Locale.ROOT)).append("\r\n");
    answerHeaders.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));

    connection.buffer.clear(); // a refused request leaves its body there
    SessionOutputBuffer buffer = new SessionOutputBufferImpl(BUFFER_BYTES);
    buffer.write(head.append("\r\n").toString().getBytes(ISO_8859_1), connection.buffer);
    return buffer;
  }

  /** An answer without a body. */
  void send(int code) throws IOException {
    begin(code).flush(connection.buffer);
  }

  /** Begins an answer with status 200 whose length is not known. */
  StreamedAnswer stream(String type) throws IOException {
    setHeader("Content-Type", type);
    if (isHead()) {
      send(200);
      return new StreamedAnswer(OutputStream.nullOutputStream());
    }
    if (request.isHttp10()) {
      staysOpen = false;
      return new StreamedAnswer(new IdentityOutputStream(begin(200), connection.buffer));
    }
    setHeader("Transfer-Encoding", "chunked");
    return new StreamedAnswer(new ChunkedOutputStream(begin(200), connection.buffer, CHUNK_BYTES));
  }

  void send(int code, JsonNode body) throws IOException {
    send(code, "application/json", (JSON.writeValueAsString(body) + "\n").getBytes(UTF_8));
  }

  void send(int code, String type, byte[] body) throws IOException {
    setHeader("Content-Type", type);
    setHeader("Content-Length", Integer.toString(body.length));
    send(code);
    connection.buffer.write(body, 0, isHead() ? 0 : body.length);
  }
}
