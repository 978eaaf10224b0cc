package io.apexkv.sim.page;

import io.apexkv.checker.history.ByteString;
import io.apexkv.kernel.wire.ByteRange;
import java.nio.ByteBuffer;

/** Formats the strings of the client protocol for a page. */
final class WireText {

  private static final int MAX_KEY_CHARS = 60;
  private static final int MAX_VALUE_BYTES = 16;
  private static final int MAX_TEXT_CHARS = 300;

  private WireText() {}

  /** Reads a length-prefixed string without copying it. */
  static ByteRange string(ByteBuffer payload) {
    int length = payload.getInt();
    ByteBuffer bytes = payload.slice(payload.position(), length);
    payload.position(payload.position() + length);
    return new ByteRange().set(bytes, 0, length);
  }

  static String key(ByteRange key) {
    return key(ByteString.of(key.toArray()));
  }

  /** A long key is abbreviated, with a hash that distinguishes keys with the same prefix. */
  static String key(ByteString key) {
    String text = key.toString();
    return text.length() <= MAX_KEY_CHARS
        ? text
        : text.substring(0, MAX_KEY_CHARS / 2) + "...#" + Integer.toHexString(text.hashCode());
  }

  /** A long value is shown by its prefix and size, and a binary value by its size. */
  static String value(ByteRange value) {
    byte[] bytes = new byte[Math.min(value.length(), MAX_VALUE_BYTES)];
    value.buffer().get(value.offset(), bytes);
    ByteString prefix = ByteString.of(bytes);
    String size = "(" + value.length() + " B)";
    if (prefix.printable().isEmpty()) {
      return size;
    }
    return bytes.length == value.length() ? prefix.toString() : prefix + "..." + size;
  }

  static String truncate(String text) {
    return text.length() <= MAX_TEXT_CHARS ? text : text.substring(0, MAX_TEXT_CHARS) + "...";
  }
}
