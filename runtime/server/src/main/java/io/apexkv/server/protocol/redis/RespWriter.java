package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.server.protocol.codec.Codec;
import java.nio.ByteBuffer;

/**
 * Writes replies in RESP2 or RESP3, and lines of text. All connections share one: what it has
 * collected goes to a connection with {@link #flush}. It allocates nothing.
 */
final class RespWriter {

  private static final int BUFFER_BYTES = 8 << 10;
  private static final int MOST_DIGITS = 20;

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private Codec.ByteSink sink = (bytes, offset, length) -> {};
  private boolean isResp3;
  private int used;

  /** What follows is for this connection. */
  void begin(Codec.ByteSink to, boolean resp3) {
    sink = to;
    isResp3 = resp3;
  }

  /** What follows has this version of the protocol. */
  void useResp3(boolean resp3) {
    isResp3 = resp3;
  }

  void flush() {
    if (used > 0) {
      sink.send(buffer, 0, used);
      used = 0;
    }
  }

  void ok() {
    raw("+OK\r\n");
  }

  /** A simple string. */
  void status(String text) {
    line("+", text, "\r\n");
  }

  void error(RedisError error) {
    line("-", error.line(), "\r\n");
  }

  /** A line of the text protocol. */
  void textLine(String text) {
    line("", text, "\n");
  }

  /** An error can repeat a client's bytes. These must not end its line. */
  private void line(String head, String text, String end) {
    raw(head);
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      raw(each == '\r' || each == '\n' ? ' ' : each);
    }
    raw(end);
  }

  void integer(long number) {
    head(':', number);
  }

  void nil() {
    raw(isResp3 ? "_\r\n" : "$-1\r\n");
  }

  void nilArray() {
    raw(isResp3 ? "_\r\n" : "*-1\r\n");
  }

  /** The head of an array; its elements follow. */
  void array(int elements) {
    head('*', elements);
  }

  /** The head of a set. */
  void set(int elements) {
    head(isResp3 ? '~' : '*', elements);
  }

  /** The head of a map; a key and a value follow for each pair. */
  void map(int pairs) {
    head(isResp3 ? '%' : '*', isResp3 ? pairs : 2L * pairs);
  }

  void bulk(ByteBuffer source, int offset, int length) {
    head('$', length);
    raw(source, offset, length);
    raw("\r\n");
  }

  /** A bulk string with one byte for each character. */
  void bulk(String text) {
    head('$', text.length());
    raw(text);
    raw("\r\n");
  }

  /** Text that a client shall show as it is. */
  void verbatim(String text) {
    String content = isResp3 ? "txt:" + text : text;
    head(isResp3 ? '=' : '$', content.length());
    raw(content);
    raw("\r\n");
  }

  private void head(char type, long number) {
    makeRoom(1 + MOST_DIGITS + 2);
    buffer.put(used++, (byte) type);
    if (number < 0) {
      buffer.put(used++, (byte) '-');
    }
    int first = used++;
    for (long rest = number / 10; rest != 0; rest /= 10) {
      used++;
    }
    long rest = number;
    for (int at = used - 1; at >= first; at--, rest /= 10) {
      buffer.put(at, (byte) ('0' + Math.abs(rest % 10)));
    }
    buffer.put(used++, (byte) '\r').put(used++, (byte) '\n');
  }

  void raw(ByteBuffer source, int offset, int length) {
    makeRoom(length);
    if (length > BUFFER_BYTES) {
      sink.send(source, offset, length);
    } else {
      Bytes.copy(source, offset, buffer, used, length);
      used += length;
    }
  }

  void raw(String text) {
    for (int i = 0; i < text.length(); i++) {
      raw(text.charAt(i));
    }
  }

  void raw(char each) {
    makeRoom(1);
    buffer.put(used++, (byte) each);
  }

  private void makeRoom(int bytes) {
    if (used + bytes > BUFFER_BYTES) {
      flush();
    }
  }
}
