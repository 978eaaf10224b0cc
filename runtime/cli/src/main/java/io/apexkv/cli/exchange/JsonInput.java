package io.apexkv.cli.exchange;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ByteText;
import io.apexkv.console.shell.TextInput;
import io.apexkv.console.text.ValueText;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipException;

/** Opens an import's JSON input as {@link TextInput}, rejects other formats, and counts bytes. */
final class JsonInput {

  private static final int HEAD_CHARS = 1024;
  private static final String BLANK = "[\\s\\x{FEFF}\\[\\]]*";

  private final CountedInput raw;
  private final long bytes;
  private final Reader reader;

  private JsonInput(CountedInput raw, long bytes, Reader reader) {
    this.raw = raw;
    this.bytes = bytes;
    this.reader = reader;
  }

  /** See {@link #of(InputStream, String, long)}. */
  static JsonInput of(Path file) throws IOException {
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
  static JsonInput of(InputStream in, String name, long bytes) throws IOException {
    CountedInput raw = new CountedInput(in);
    Reader reader;
    String head;
    try {
      reader = new BufferedReader(TextInput.reader(raw));
      head = head(reader);
    } catch (TextInput.NotText other) {
      throw new UserMistake(name + " is " + other.kind() + ".", other.remedy());
    } catch (EOFException | ZipException broken) {
      throw new UserMistake(name + " is a gzip file that is cut off or damaged.", "Copy it again.");
    }
    if (head.isEmpty()) {
      throw new UserMistake(name + " is empty.", "Check the program that wrote it.");
    }
    refuseKnownKinds(head, name);
    refuseOtherText(head, name);
    return new JsonInput(raw, bytes, reader);
  }

  /** Peeks at the first characters. */
  private static String head(Reader reader) throws IOException {
    CharBuffer head = CharBuffer.allocate(HEAD_CHARS);
    reader.mark(HEAD_CHARS + 1);
    while (head.hasRemaining() && reader.read(head) >= 0) {
      // A pipe may return short reads.
    }
    reader.reset();
    return head.flip().toString();
  }

  private static void refuseKnownKinds(String head, String name) {
    if (head.startsWith("APXK")) {
      throw new UserMistake(
          name + " is a backup, not an export.", "Make a cluster from it with 'apex restore'.");
    }
    if (head.startsWith("\0\0\4\0")) { // the header of bbolt's first meta page, read as UTF-32
      throw new UserMistake(
          name + " is a bbolt database, such as a snapshot of etcd.",
          "Import a snapshot from an uncompressed file: ./apex import FILE --keyspace NAME."
              + " Or start etcd on it, and run: ./apex import etcd://127.0.0.1:2379");
    }
    if (head.matches("(?s)(REDIS\\d{4}|VALKEY\\d{3}|\\*\\d+\r\n\\$).*")) {
      throw new UserMistake(
          name + " is a file of Redis (RDB or AOF), not JSON lines.",
          "Start redis-server on it. Then run: ./apex import redis://127.0.0.1:6379");
    }
  }

  private static void refuseOtherText(String head, String name) {
    if (head.indexOf('{') < 0 && !head.matches(BLANK)) {
      String first = head.strip().lines().findFirst().orElse("");
      throw new UserMistake(
          name
              + " has no JSON objects: it begins with "
              + ValueText.excerpt(ByteText.bytes(first))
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
