package io.apexkv.console.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reads text in UTF-8, UTF-16 or UTF-32, with an optional byte order mark and optional gzip. The
 * format is detected from the first bytes, not the file name.
 *
 * <p>No other encoding is guessed. An invalid byte becomes a lone surrogate, which no valid text
 * has; in UTF-8 it is {@link ByteText}. So each parser decides where an invalid byte matters.
 */
public final class TextInput {

  /** What to do about text that is not {@link #isValid}. */
  public static final String SAVE_AS_UTF_8 = "Save the file as UTF-8.";

  /** Stands for an invalid byte in {@link #withoutInvalid}. */
  public static final char REPLACEMENT = '\uFFFD';

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MIN_HEAD_BYTES = 4;
  private static final int HEAD_BYTES = 1024;
  private static final int TAR_MAGIC_AT = 257;

  /** Concatenated files have a byte order mark before each part. */
  private static final Pattern BYTE_ORDER_MARKS = Pattern.compile("(?m)^\uFEFF+");

  private static final Pattern INVALID = Pattern.compile("\\p{Cs}");

  /** Thrown if the input is not usable text. */
  public static final class NotText extends IOException {

    private final String kind;
    private final String remedy;

    NotText(String kind, String remedy) {
      super("it is " + kind + ". " + remedy);
      this.kind = kind;
      this.remedy = remedy;
    }

    /** What the input is, as a phrase that can follow "is". */
    public String kind() {
      return kind;
    }

    /** What the user should do, as a sentence. */
    public String remedy() {
      return remedy;
    }
  }

  private TextInput() {}

  /**
   * The text of a stream, with its byte order mark and its line ends. It waits for four bytes, and
   * later only for those that it returns. So a program can write a line and wait for the answer.
   *
   * @throws NotText if the first bytes show another kind of file
   */
  public static Reader reader(InputStream in) throws IOException {
    InputStream stream = new BufferedInputStream(in, BUFFER_BYTES);
    String head = head(stream);
    try {
      while (head.startsWith("\037\213")) {
        stream = new BufferedInputStream(new GZIPInputStream(stream, BUFFER_BYTES), BUFFER_BYTES);
        head = head(stream);
      }
    } catch (EOFException | ZipException broken) {
      throw brokenGzip();
    }
    refuseOtherKinds(head);
    return new LenientReader(stream, charset(head));
  }

  /**
   * Reads all text of a small file or pipe, without byte order marks.
   *
   * @param maxChars the length limit, because a wrong file may be endless
   * @throws NotText if the file is not text, or exceeds the limit
   */
  public static String read(Path file, int maxChars) throws IOException {
    if (Files.isDirectory(file)) {
      throw new NotText("a directory", "Give a file.");
    }
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, maxChars);
    }
  }

  /** Like {@link #read(Path, int)} for a stream, which it closes. */
  public static String read(InputStream in, int maxChars) throws IOException {
    StringBuilder text = new StringBuilder();
    char[] piece = new char[HEAD_BYTES];
    try (Reader reader = reader(in)) {
      for (int count = reader.read(piece); count >= 0; count = reader.read(piece)) {
        if (text.append(piece, 0, count).length() > maxChars) {
          throw new NotText("longer than " + maxChars + " characters", "Check its name.");
        }
      }
    } catch (EOFException | ZipException broken) {
      throw brokenGzip();
    }
    return withoutMarks(text.toString());
  }

  /** Removes the byte order marks at the start of lines. */
  public static String withoutMarks(String text) {
    return text.indexOf('\uFEFF') < 0 ? text : BYTE_ORDER_MARKS.matcher(text).replaceAll("");
  }

  /** Whether the text was decoded without invalid bytes. */
  public static boolean isValid(String text) {
    return text.codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE);
  }

  /** With {@link #REPLACEMENT} for each invalid byte, which is good enough for a comment. */
  public static String withoutInvalid(String text) {
    return INVALID.matcher(text).replaceAll(String.valueOf(REPLACEMENT));
  }

  /** Peeks at the first available bytes, and returns one char per byte. */
  private static String head(InputStream stream) throws IOException {
    byte[] head = new byte[HEAD_BYTES];
    int length = 0;
    stream.mark(HEAD_BYTES);
    for (int count = 0; count >= 0 && length < MIN_HEAD_BYTES; length += Math.max(0, count)) {
      count = stream.read(head, length, HEAD_BYTES - length);
    }
    stream.reset();
    return new String(head, 0, length, ISO_8859_1);
  }

  /** Detects the encoding from the byte order mark, or the zeros of the first (ASCII) character. */
  private static Charset charset(String head) {
    if (head.matches("(?s)(\377\376|.\0)\0\0.*")) {
      return UTF_32LE;
    }
    if (head.startsWith("\0\0")) {
      return UTF_32BE;
    }
    if (head.matches("(?s)(\377\376|.\0).*")) {
      return UTF_16LE;
    }
    return head.matches("(?s)(\376\377|\0).*") ? UTF_16BE : UTF_8;
  }

  private static void refuseOtherKinds(String head) throws NotText {
    if (head.matches("(?s)(PK\003\004|\3757zXZ|BZh\\d1AY&SY|\\(\265/\375|7z\274\257).*")
        || head.startsWith("ustar\0", TAR_MAGIC_AT)
        || head.startsWith("ustar  \0", TAR_MAGIC_AT)) {
      throw new NotText(
          "an archive (zip, tar, xz, bzip2, zstd or 7z); only gzip is read",
          head.contains("[Content_Types].xml") ? "Save it as plain text." : "Unpack it first.");
    }
    if (head.startsWith("{\\rtf1")) {
      throw new NotText("rich text (RTF)", "Save it as plain text.");
    }
  }

  private static NotText brokenGzip() {
    return new NotText("a gzip file that is cut off or damaged", "Copy it again.");
  }
}
