package io.apexkv.console.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;

/**
 * Bytes as text, and back without a loss. The bytes are read as UTF-8. Each byte that is not valid
 * UTF-8 becomes a lone surrogate, U+DC80 to U+DCFF, as in Python (PEP 383).
 */
public final class ByteText {

  private static final char FIRST = 0xDC80;
  private static final char LAST = 0xDCFF;

  private ByteText() {}

  /** The text of any bytes. */
  public static String of(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CoderResult result = decoder.decode(in, out, true);
    while (result.isMalformed()) {
      for (int i = 0; i < result.length(); i++) {
        out.put(charOf(in.get()));
      }
      result = decoder.decode(in, out, true);
    }
    return out.flip().toString();
  }

  /** What stands for a byte that is not valid UTF-8. */
  static char charOf(byte invalid) {
    return (char) (FIRST - 0x80 + (invalid & 0xFF));
  }

  /** The bytes of a text. */
  public static byte[] bytes(String text) {
    if (isUnicode(text)) {
      return text.getBytes(UTF_8);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int from = 0;
    for (int i = 0; i < text.length(); i++) {
      if (isByte(text, i)) {
        bytes.writeBytes(text.substring(from, i).getBytes(UTF_8));
        bytes.write(text.charAt(i) & 0xFF);
        from = i + 1;
      }
    }
    bytes.writeBytes(text.substring(from).getBytes(UTF_8));
    return bytes.toByteArray();
  }

  /** Whether no byte of it has to be kept as a surrogate. */
  static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (isByte(text, i)) {
        return false;
      }
    }
    return true;
  }

  /** Whether a char stands for a byte, and is not the second half of a pair. */
  static boolean isByte(String text, int index) {
    char c = text.charAt(index);
    return c >= FIRST
        && c <= LAST
        && (index == 0 || !Character.isHighSurrogate(text.charAt(index - 1)));
  }
}
