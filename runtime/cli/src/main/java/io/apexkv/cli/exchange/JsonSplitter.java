package io.apexkv.cli.exchange;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.io.Reader;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;

/**
 * Cuts text into JSON objects, so that one invalid object does not cost the others. A parser could
 * not continue after an error. The objects may stand one on a line, over several lines, or in an
 * array.
 *
 * <p>An object ends at its closing brace. A broken one ends at the end of a line inside a string,
 * or before a line that begins with an opening brace. Other text counts up to the end of its line.
 *
 * <p>A range response of etcd is one object of any size. It is cut into its head, the elements of
 * its array "kvs", and its tail.
 */
final class JsonSplitter {

  /** Enough for the longest key and value with each byte escaped. */
  static final int MAX_CHARS = 7 << 20;

  /** The limit of the text between two valid records. A small gzip file can be almost endless. */
  static final int MAX_GAP_CHARS = 64 << 20;

  private static final int MAX_ETCD_HEAD_CHARS = 4096;
  private static final int END = -1;
  private static final char RECORD_SEPARATOR = 0x1E;
  private static final Pattern ETCD_HEAD =
      Pattern.compile(
          "\\{\\s*(\"(header|count|more)\"\\s*:\\s*(\\{[^{}]*}|[\\w\"]+)\\s*,\\s*){0,3}\"kvs\"\\s*:\\s*");

  enum Shape {
    OBJECT,
    /** The fields of an etcd response before or after "kvs", completed to an object. */
    ETCD_ENVELOPE,
    UNCLOSED,
    TOO_LONG,
    OTHER_TEXT
  }

  /**
   * @param location where the piece begins
   * @param text truncated to {@link #MAX_CHARS}
   */
  record TextPiece(Shape shape, String location, String text) {}

  private final Reader reader;
  private final char[] buffer = new char[8192];
  private final StringBuilder text = new StringBuilder();
  private int position;
  private int limit;
  private int previous = '\n';
  private long line = 1;
  private long column = 1;
  private long gapChars;
  private long lineOfLastPiece;
  private long lineOfOpenArray;
  private boolean isInEtcdResponse;

  JsonSplitter(Reader reader) {
    this.reader = reader;
  }

  /** The next piece; null at the end. */
  @Nullable
  TextPiece next() throws IOException {
    skipSeparators();
    if (peek() == END) {
      return null;
    }
    String location = "line " + line + (line == lineOfLastPiece ? ", column " + column : "");
    lineOfLastPiece = line;
    text.setLength(0);
    Shape shape =
        switch (peek()) {
          case '{' -> readObject(0);
          case ']' -> readEtcdTail();
          default -> readOtherText();
        };
    return new TextPiece(
        text.length() == MAX_CHARS ? Shape.TOO_LONG : shape, location, text.toString());
  }

  /** Says that the last piece was a valid record. */
  void accept() {
    gapChars = 0;
  }

  /** Whether not even white space was read. */
  boolean isEmpty() {
    return line == 1 && column == 1;
  }

  /** The line on which an array begins that has not ended; else 0. */
  long lineOfOpenArray() {
    return lineOfOpenArray;
  }

  /** The line that is being read. */
  long line() {
    return line;
  }

  private void skipSeparators() throws IOException {
    while (!(isInEtcdResponse && peek() == ']')) {
      switch (peek()) {
        case '[' -> lineOfOpenArray = line;
        case ']' -> lineOfOpenArray = 0;
        case ' ', '\t', '\r', '\n', ',', ByteOrderMark.UTF_BOM, RECORD_SEPARATOR -> {}
        default -> {
          return;
        }
      }
      take();
    }
  }

  private Shape readEtcdTail() throws IOException {
    isInEtcdResponse = false;
    lineOfOpenArray = 0;
    text.append("{\"kvs\":[");
    return readObject(1) == Shape.OBJECT ? Shape.ETCD_ENVELOPE : Shape.UNCLOSED;
  }

  private Shape readObject(int openBraces) throws IOException {
    int depth = openBraces;
    boolean isInString = false;
    boolean isEscaped = false;
    do {
      int c = peek();
      if (c == END || (isInString && isLineEnd(c)) || (depth > 0 && c == '{' && column == 1)) {
        return Shape.UNCLOSED;
      }
      if (c == '[' && depth == 1 && !isInString && isEtcdHead()) {
        isInEtcdResponse = true;
        text.append("[]}");
        return Shape.ETCD_ENVELOPE;
      }
      keep();
      if (isEscaped) {
        isEscaped = false;
      } else if (c == '"') {
        isInString = !isInString;
      } else if (isInString) {
        isEscaped = c == '\\';
      } else {
        depth += c == '{' ? 1 : c == '}' ? -1 : 0;
      }
    } while (depth > 0);
    return Shape.OBJECT;
  }

  private boolean isEtcdHead() {
    return text.length() <= MAX_ETCD_HEAD_CHARS && ETCD_HEAD.matcher(text).matches();
  }

  private Shape readOtherText() throws IOException {
    if (lineOfOpenArray == line) { // the bracket belongs to this text
      lineOfOpenArray = 0;
    }
    while (peek() != END && !isLineEnd(peek())) {
      keep();
    }
    return Shape.OTHER_TEXT;
  }

  private static boolean isLineEnd(int c) {
    return c == '\n' || c == '\r';
  }

  private void keep() {
    if (text.length() < MAX_CHARS) {
      text.append(buffer[position]);
    }
    take();
  }

  private int peek() throws IOException {
    if (position == limit) {
      limit = Math.max(0, reader.read(buffer));
      position = 0;
      gapChars += limit;
      if (gapChars > MAX_GAP_CHARS) {
        throw new UserMistake(
            "line %d: the input has no valid record in %d characters."
                .formatted(line, MAX_GAP_CHARS),
            "Remove that part, and import it again.");
      }
    }
    return position < limit ? buffer[position] : END;
  }

  private void take() {
    char c = buffer[position++];
    line += c == '\r' || (c == '\n' && previous != '\r') ? 1 : 0;
    column = isLineEnd(c) ? 1 : column + 1;
    previous = c;
  }
}
