package io.apexkv.console.shell;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads text in UTF-8, or in the encoding of its byte order mark.
 *
 * <p>Invalid bytes become {@link #INVALID}. So a parser can ignore them in a comment, and name
 * their line elsewhere.
 */
public final class TextInput {

  /** What to do about text that is not {@link #isValid}. */
  public static final String SAVE_AS_UTF_8 = "Save the file as UTF-8.";

  /** Stands for invalid bytes in {@link #withoutInvalid}. */
  public static final char REPLACEMENT = '\uFFFD';

  /** A lone surrogate. Unlike {@link #REPLACEMENT}, it is in no valid text. */
  private static final String INVALID = "\uDFFF";

  private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

  /** Concatenated files have a byte order mark before each part. */
  private static final Pattern BYTE_ORDER_MARKS = Pattern.compile("(?m)^\uFEFF+");

  /** Thrown if the input is not usable text. */
  public static sealed class NotText extends IOException {
    NotText(String problem) {
      super(problem);
    }
  }

  /** The text exceeds its limit, so nobody knows what the rest is. */
  public static final class TooLong extends NotText {
    TooLong(int maxChars) {
      super("its text is longer than the limit of " + maxChars + " characters");
    }
  }

  private TextInput() {}

  /**
   * The text of a stream. It waits for four bytes, and later only for those that it returns. So a
   * program can write a line and wait for the answer.
   */
  public static Reader reader(InputStream in) throws IOException {
    BOMInputStream marked =
        BOMInputStream.builder()
            .setInputStream(in)
            .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
            .get();
    return new InputStreamReader(
        marked,
        Charset.forName(Objects.requireNonNullElse(marked.getBOM(), UTF_8).getCharsetName())
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(INVALID));
  }

  /**
   * Reads all text of a file or pipe, without byte order marks.
   *
   * @param maxChars the length limit, because a wrong file may be endless
   * @throws NotText if the file is binary, or exceeds the limit
   */
  public static String read(Path file, int maxChars) throws IOException {
    if (Files.isDirectory(file)) {
      throw new NotText("it is a directory");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, maxChars);
    }
  }

  /** Like {@link #read(Path, int)} for a stream, which it closes. */
  public static String read(InputStream in, int maxChars) throws IOException {
    StringBuilder text = new StringBuilder();
    char[] piece = new char[8192];
    try (Reader reader = reader(in)) {
      for (int count = reader.read(piece); count >= 0; count = reader.read(piece)) {
        if (text.append(piece, 0, count).indexOf("\0", text.length() - count) >= 0) {
          throw new NotText(
              "it has zero bytes, so it is compressed, binary, or UTF-16 without a byte order"
                  + " mark; expected plain text in UTF-8");
        }
        if (text.length() > maxChars) {
          throw new TooLong(maxChars);
        }
      }
    }
    return withoutMarks(text.toString());
  }

  /** Removes the byte order marks at the start of lines. */
  public static String withoutMarks(String text) {
    return text.indexOf('\uFEFF') < 0 ? text : BYTE_ORDER_MARKS.matcher(text).replaceAll("");
  }

  /** Whether the text was decoded without invalid bytes. */
  public static boolean isValid(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))
          && Character.isBmpCodePoint(text.codePointAt(i++))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the text.
   *
   * @throws NotText with the first line that is not {@link #isValid}
   */
  public static String requireValid(String text) throws NotText {
    if (!isValid(text)) {
      long line = 1 + text.lines().takeWhile(TextInput::isValid).count();
      throw new NotText("line " + line + " has bytes that are not UTF-8. Save it as UTF-8");
    }
    return text;
  }

  /** With {@link #REPLACEMENT} for invalid bytes, which is good enough for a comment. */
  public static String withoutInvalid(String text) {
    return LONE_SURROGATE.matcher(text).replaceAll(String.valueOf(REPLACEMENT));
  }
}
