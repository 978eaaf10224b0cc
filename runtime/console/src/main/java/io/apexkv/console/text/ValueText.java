package io.apexkv.console.text;

import io.apexkv.console.shell.Printable;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import tools.jackson.core.JsonGenerator;

/** Keys and values, which may have any bytes, as text. */
public final class ValueText {

  private static final int MAX_EXCERPT_BYTES = 200;

  private ValueText() {}

  /** Text under this name; other bytes under a name that says how they are written. */
  public static void write(String name, byte[] bytes, JsonGenerator json) {
    if (isText(bytes)) {
      json.writeStringProperty(name, new String(bytes, StandardCharsets.UTF_8));
    } else {
      json.writeStringProperty(name + "Base64", Base64.getEncoder().encodeToString(bytes));
    }
  }

  /**
   * A value as it is shown: text unchanged, and other bytes in the double quotes that the command
   * line understands. On a terminal, text is also quoted if it would be ambiguous, or if {@code PUT
   * key} would not read it back unchanged.
   */
  public static String shown(byte[] value, boolean terminal) {
    if (isText(value)) {
      String text = new String(value, StandardCharsets.UTF_8);
      if (!terminal || isPlain(text)) {
        return text;
      }
    }
    return quoted(value);
  }

  private static boolean isPlain(String text) {
    return !text.isEmpty()
        && !text.startsWith("\"")
        && !text.startsWith("'")
        && text.equals(text.strip())
        && text.chars().noneMatch(Printable::isControl);
  }

  private static String quoted(byte[] value) {
    StringBuilder text = new StringBuilder("\"");
    for (byte b : value) {
      switch (b) {
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        default -> {
          if (b >= ' ' && b <= '~') {
            text.append((char) b);
          } else {
            text.append("\\x").append(HexFormat.of().toHexDigits(b));
          }
        }
      }
    }
    return text.append('"').toString();
  }

  private static boolean isText(byte[] value) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value));
      return true;
    } catch (CharacterCodingException bytes) {
      return false;
    }
  }

  /** Bytes of the input for a message: not too long, and harmless on a terminal. */
  public static String excerpt(byte[] bytes) {
    int length = Math.min(bytes.length, MAX_EXCERPT_BYTES);
    String text = shown(Arrays.copyOf(bytes, length), true);
    return (text.startsWith("\"") ? text : "'" + text + "'") + (length < bytes.length ? "..." : "");
  }
}
