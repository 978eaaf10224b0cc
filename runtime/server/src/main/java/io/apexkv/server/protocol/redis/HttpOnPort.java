package io.apexkv.server.protocol.redis;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Recognizes HTTP. A web page can make a browser send a request to this port, with commands in its
 * body. So the connection has to end at the request's first line.
 */
final class HttpOnPort {

  static final String SENTENCE =
      "this port does not speak HTTP; by default, HTTP is on this port plus 2000";

  static final String ANSWER =
      "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
          + SENTENCE
          + "\n";

  /** Any method, and a target as browsers and proxies send it (RFC 9112, section 3). */
  private static final Pattern REQUEST_LINE =
      Pattern.compile("[^ ]++ (?:[/*]|https?://)[^ ]*+ HTTP/\\d\\.\\d\r?\n");

  private HttpOnPort() {}

  /**
   * Whether a connection's first line is that of a request.
   *
   * @param length with the line's end
   */
  static boolean isRequestLine(ByteBuffer source, int offset, int length) {
    byte[] line = new byte[length];
    source.get(offset, line);
    return REQUEST_LINE.matcher(new String(line, StandardCharsets.ISO_8859_1)).matches();
  }

  /** Whether a later line shows HTTP, by the rule of Redis. There is at least one word. */
  static boolean isSignOfHttp(RedisWords words) {
    return words.is(0, "POST") || words.is(0, "HOST:");
  }
}
