package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.cli.UserMistake;
import io.apexkv.sim.cli.shell.ByteText;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * The text of a JSON file as people save it: with or without gzip, in UTF-8, UTF-16 or UTF-32. The
 * first bytes decide, not the name. Bytes that are invalid in the encoding become a lone surrogate,
 * which no valid text has.
 */
final class SavedText {

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int HEAD_BYTES = 1024;
  private static final int TAR_MAGIC_AT = 257;
  private static final String INVALID = String.valueOf(Character.MIN_LOW_SURROGATE);
  private static final String BLANK = "[\\s\\x{FEFF}\\[\\]]*";

  private final CountedInput raw;
  private final long bytes;
  private final Reader reader;

  private SavedText(CountedInput raw, long bytes, Reader reader) {
    this.raw = raw;
    this.bytes = bytes;
    this.reader = reader;
  }

  /** See {@link #of(InputStream, String, long)}. */
  static SavedText of(Path file) throws IOException {
    String name = "'" + file + "'";
    if (Files.isDirectory(file)) {
      throw new UserMistake(name + " is a directory.", "Give a file with JSON lines.");
    }
    if (!Files.exists(file)) {
      throw new UserMistake(
          "there is no file " + name + ".", "Give a file, or an address like redis://HOST:PORT.");
    }
    InputStream in = Files.newInputStream(file);
    try {
      return of(in, name, Files.size(file));
    } catch (IOException | UserMistake refused) {
      in.close();
      throw refused;
    }
  }

  /**
   * @param name for messages
   * @param bytes 0 if the length is not known
   * @throws UserMistake if it is another kind of file
   */
  static SavedText of(InputStream in, String name, long bytes) throws IOException {
    CountedInput raw = new CountedInput(in);
    InputStream stream = new BufferedInputStream(raw, BUFFER_BYTES);
    String head = head(stream);
    try {
      while (head.startsWith("\037\213")) {
        stream = new BufferedInputStream(new GZIPInputStream(stream, BUFFER_BYTES), BUFFER_BYTES);
        head = head(stream);
      }
    } catch (EOFException | ZipException broken) {
      throw new UserMistake(name + " is a gzip file that is cut off or damaged.", "Copy it again.");
    }
    if (head.isEmpty()) {
      throw new UserMistake(name + " is empty.", "Check the program that wrote it.");
    }
    refuseKnownKinds(head, name);
    Charset charset = charset(head);
    refuseOtherText(new String(head.getBytes(ISO_8859_1), charset), name);
    CharsetDecoder decoder =
        charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(INVALID);
    return new SavedText(raw, bytes, new InputStreamReader(stream, decoder));
  }

  /** The first bytes, one in each char. They stay in the stream. */
  private static String head(InputStream stream) throws IOException {
    stream.mark(HEAD_BYTES);
    byte[] head = stream.readNBytes(HEAD_BYTES);
    stream.reset();
    return new String(head, ISO_8859_1);
  }

  /** By the byte order mark, or else by the zeros of the first character, which is ASCII. */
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

  private static void refuseKnownKinds(String head, String name) {
    if (head.startsWith("APXK")) {
      throw new UserMistake(
          name + " is a backup, not an export.", "Make a cluster from it with 'apex restore'.");
    }
    if (head.matches("(?s)(REDIS\\d{4}|VALKEY\\d{3}|\\*\\d+\r\n\\$).*")) {
      throw new UserMistake(
          name + " is a file of Redis (RDB or AOF), not JSON lines.",
          "Start redis-server on it. Then run: ./apex import redis://127.0.0.1:6379");
    }
    if (head.matches("(?s)(PK\003\004|\3757zXZ|BZh|\\(\265/\375|7z\274\257).*")
        || head.startsWith("ustar\0", TAR_MAGIC_AT)
        || head.startsWith("ustar  \0", TAR_MAGIC_AT)) {
      throw new UserMistake(
          name + " is an archive (zip, tar, xz, bzip2, zstd or 7z); only gzip is read.",
          "Unpack it first.");
    }
  }

  private static void refuseOtherText(String head, String name) {
    if (head.indexOf('{') < 0 && !head.matches(BLANK)) {
      String first = head.strip().lines().findFirst().orElse("");
      throw new UserMistake(
          name
              + " has no JSON objects: it begins with "
              + ImportReport.shown(ByteText.bytes(first))
              + ".",
          "Expected lines like {\"key\":\"a\",\"value\":\"b\"}. Convert CSV and other formats"
              + " first.");
    }
  }

  Reader reader() {
    return reader;
  }

  /** Bytes of the file that are read. */
  long done() {
    return raw.count;
  }

  /** Bytes of the file; 0 if that is not known. */
  long bytes() {
    return bytes;
  }

  private static final class CountedInput extends InputStream {
    private final InputStream in;
    private long count;

    CountedInput(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      int b = in.read();
      count += b < 0 ? 0 : 1;
      return b;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int read = in.read(buffer, offset, length);
      count += Math.max(0, read);
      return read;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
