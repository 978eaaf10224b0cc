package io.apexkv.cli.process;

import io.apexkv.kernel.base.Nullable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The end of a log file, and what is added to it later. A file that is full becomes FILE.1, and the
 * log goes on in a new one; nothing of it is missed.
 */
public final class LogTail {

  private static final int CHUNK_BYTES = 1 << 20;

  private final Path file;
  private @Nullable Object key;
  private long position;
  private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();

  private LogTail(Path file, long position) throws IOException {
    this.file = file;
    this.key = keyOf(file);
    this.position = position;
  }

  /** Follows a file from its end on. */
  public static LogTail fromEnd(Path file) throws IOException {
    return new LogTail(file, size(file));
  }

  /**
   * The last lines of a file and the part before it, of a MiB of each at most; none if there is no
   * such file.
   *
   * @param from bytes at its beginning that are not looked at; of a file that is shorter, all is
   *     new
   */
  public static List<String> last(Path file, long from, int lines) throws IOException {
    long size = size(file);
    List<String> all = new ArrayList<>(tail(file, from > size ? 0 : from));
    if (all.size() < lines && (from == 0 || from > size)) {
      Path before = before(file);
      all.addAll(0, tail(before, from > size(before) ? 0 : from));
    }
    return List.copyOf(all.subList(Math.max(0, all.size() - Math.max(0, lines)), all.size()));
  }

  private static List<String> tail(Path file, long from) throws IOException {
    LogTail tail = new LogTail(file, Math.max(from, size(file) - CHUNK_BYTES));
    List<String> lines = new ArrayList<>();
    tail.readOn(file, lines);
    if (tail.unfinished.size() > 0) {
      lines.add(tail.unfinished.toString(StandardCharsets.UTF_8));
    }
    return lines;
  }

  /** Where a file's content goes when it is full. */
  private static Path before(Path file) {
    return file.resolveSibling(file.getFileName() + ".1");
  }

  /** The lines that are complete now and were not when it was last asked. */
  public List<String> added() throws IOException {
    List<String> lines = new ArrayList<>();
    Object now = keyOf(file);
    if (!Objects.equals(now, key) || size(file) < position) {
      if (key != null && key.equals(keyOf(before(file)))) {
        readOn(before(file), lines);
      }
      key = now;
      position = 0;
      unfinished.reset();
    }
    readOn(file, lines);
    return lines;
  }

  private void readOn(Path from, List<String> lines) throws IOException {
    long size = size(from);
    while (position < size) {
      split(read(from, (int) Math.min(CHUNK_BYTES, size - position)), lines);
    }
  }

  private byte[] read(Path from, int bytes) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(bytes);
    try (FileChannel channel = FileChannel.open(from, StandardOpenOption.READ)) {
      while (chunk.hasRemaining() && channel.read(chunk, position + chunk.position()) >= 0) {
        // until the chunk is full, or the file was cut meanwhile
      }
    }
    position += bytes;
    byte[] read = new byte[chunk.position()];
    chunk.get(0, read);
    return read;
  }

  private void split(byte[] bytes, List<String> lines) {
    for (byte b : bytes) {
      if (b == '\n') {
        lines.add(unfinished.toString(StandardCharsets.UTF_8));
        unfinished.reset();
      } else {
        unfinished.write(b);
      }
    }
  }

  /** What tells a file from another of the same name; null if there is none. */
  private static @Nullable Object keyOf(Path file) throws IOException {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    } catch (NoSuchFileException none) {
      return null;
    }
  }

  /** Bytes of a file; 0 if there is none. */
  static long size(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException none) {
      return 0;
    }
  }
}
