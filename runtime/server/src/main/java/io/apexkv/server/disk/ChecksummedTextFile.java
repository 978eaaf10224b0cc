package io.apexkv.server.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A small text file whose last line is a CRC32C, to detect corruption. */
public final class ChecksummedTextFile {

  private static final int LAST_LINE_BYTES = lastLine("").length();

  private ChecksummedTextFile() {}

  /** The text that was written; empty if the file is missing, unreadable or damaged. */
  public static Optional<String> read(Path file) {
    try {
      String whole = Files.readString(file, ISO_8859_1);
      String text = whole.substring(0, Math.max(0, whole.length() - LAST_LINE_BYTES));
      return whole.equals(text + lastLine(text)) ? Optional.of(text) : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Whether it has bytes that do not verify. A crash or a full disk may leave it empty. */
  public static boolean isDamaged(Path file) {
    return file.toFile().length() > 0 && read(file).isEmpty();
  }

  /** Replaces the file with whole lines of text. After a crash it may be damaged. */
  public static void write(Path file, String text) throws IOException {
    Files.writeString(file, text + lastLine(text), ISO_8859_1);
  }

  /** Like {@link #write}, but the file survives a crash once this returns. */
  public static void writeDurably(Path file, String text) throws IOException {
    write(file, text);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    FileWrites.syncDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
  }

  private static String lastLine(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(ISO_8859_1));
    return "crc32c %08x\n".formatted(crc.getValue());
  }
}
