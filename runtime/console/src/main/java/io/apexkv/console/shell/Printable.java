package io.apexkv.console.shell;

import java.util.HexFormat;

/** Escapes user-supplied text, so that it can't inject terminal control codes or fake lines. */
public final class Printable {

  private static final int DELETE = 0x7F;

  private Printable() {}

  /** The text with an escape for each control character. */
  public static String of(String text) {
    StringBuilder shown = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (isControl(c)) {
        shown.append(escape(c));
      } else {
        shown.append(c);
      }
    }
    return shown.toString();
  }

  /** Whether a character is a control code, a line separator or a bidirectional text control. */
  public static boolean isControl(int c) {
    return Character.isISOControl(c)
        || (c >= 0x2028 && c <= 0x202E)
        || (c >= 0x2066 && c <= 0x2069);
  }

  /** For the characters that a JSON string may hold unescaped, this is their escape in JSON. */
  public static String escape(char c) {
    return switch (c) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default ->
          c < DELETE
              ? "\\x" + HexFormat.of().toHexDigits((byte) c)
              : "\\u" + HexFormat.of().toHexDigits(c);
    };
  }
}
