package io.apexkv.server.protocol.redis;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/** Splits a line into words with Redis' rules for quotes and escapes ({@code sdssplitargs}). */
final class InlineCommand {

  private static final int NO_QUOTE = 0;

  private final ByteBuffer plain = ByteBuffer.allocateDirect(CommandFramer.MOST_LINE_BYTES);
  private ByteBuffer line = plain;
  private int at;
  private int end;

  /**
   * Fills {@code words}, which are valid until the next call.
   *
   * @param length of the line without its end
   * @throws RedisError if a quote is not closed, or no space follows it
   */
  void split(ByteBuffer source, int offset, int length, RedisWords words) {
    line = source;
    at = offset;
    end = offset + length;
    words.begin(plain.clear());
    while (at < end) {
      if (isSpace(line.get(at))) {
        at++;
      } else {
        int begin = plain.position();
        takeWord();
        words.add(begin, plain.position() - begin);
      }
    }
  }

  private void takeWord() {
    int quote = NO_QUOTE;
    while (at < end && quote == NO_QUOTE && !isSpace(line.get(at))) {
      byte each = line.get(at++);
      if (each == '"' || each == '\'') {
        quote = each;
      } else {
        plain.put(each);
      }
    }
    if (quote != NO_QUOTE) {
      takeQuoted(quote);
    }
  }

  private void takeQuoted(int quote) {
    while (at < end && line.get(at) != quote) {
      byte each = line.get(at++);
      boolean escapes = each == '\\' && at < end && (quote == '"' || line.get(at) == quote);
      plain.put(escapes ? takeEscaped() : each);
    }
    if (at == end || (at + 1 < end && !isSpace(line.get(at + 1)))) {
      throw CommandFramer.invalid("unbalanced quotes in request");
    }
    at++;
  }

  private byte takeEscaped() {
    byte each = line.get(at++);
    if (each == 'x'
        && at + 1 < end
        && HexFormat.isHexDigit(line.get(at))
        && HexFormat.isHexDigit(line.get(at + 1))) {
      int high = HexFormat.fromHexDigit(line.get(at++));
      return (byte) (16 * high + HexFormat.fromHexDigit(line.get(at++)));
    }
    return switch (each) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'b' -> '\b';
      case 'a' -> 7;
      default -> each;
    };
  }

  private static boolean isSpace(byte each) {
    return each == ' ' || (each >= '\t' && each <= '\r');
  }
}
