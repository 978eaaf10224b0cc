package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.console.command.OutputFileCheck;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Screen;
import io.apexkv.server.disk.FileWrites;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.GZIPOutputStream;

/** The destination of an export: a file or standard output. */
abstract class ExportOutput implements Closeable {

  private static final int BUFFER_BYTES = 64 << 10;

  private final OutputStream lines;

  private ExportOutput(OutputStream target) {
    lines = new BufferedOutputStream(target, BUFFER_BYTES);
  }

  static ExportOutput to(Screen screen) {
    return new ToScreen(screen);
  }

  /** Writes an owner-only file, under a temporary name until it is complete and durable. */
  static ExportOutput to(Path file) throws IOException {
    Path temporary = temporaryFor(file);
    OutputStream plain = Files.newOutputStream(temporary);
    boolean isCompressed = file.toString().endsWith(".gz");
    return new ToFile(
        isCompressed ? new GZIPOutputStream(plain, BUFFER_BYTES) : plain, temporary, file);
  }

  /** Creates an empty, owner-only temporary file in the directory of {@code file}. */
  static Path temporaryFor(Path file) throws IOException {
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Path temporary = Files.createTempFile(directory, "apex-export-", ".part");
    temporary.toFile().deleteOnExit(); // also after Ctrl-C
    return temporary;
  }

  /** Syncs a complete temporary file, and renames it to its final name. */
  static void publish(Path temporary, Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    requireNew(file); // somebody may have made it meanwhile
    Files.move(temporary, file);
    FileWrites.syncDirectory(Objects.requireNonNull(temporary.getParent()));
  }

  /**
   * @throws UserMistake if the file exists, or its directory does not
   */
  static void requireNew(Path file) {
    OutputFileCheck.require(file, "an export", "Give a new name, or none for standard output.");
  }

  final void write(String line) throws IOException {
    lines.write(line.getBytes(UTF_8));
    lines.write('\n');
  }

  /** Finishes the output after the last line. */
  void commit() throws IOException {
    lines.close();
  }

  private static final class ToScreen extends ExportOutput {

    ToScreen(Screen screen) {
      super(
          new OutputStream() {
            @Override
            public void write(int b) {
              screen.write(new byte[] {(byte) b});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
              screen.write(Arrays.copyOfRange(bytes, offset, offset + length));
            }
          });
    }

    @Override
    public void close() {}
  }

  private static final class ToFile extends ExportOutput {
    private final OutputStream stream;
    private final Path temporary;
    private final Path file;

    ToFile(OutputStream stream, Path temporary, Path file) {
      super(stream);
      this.stream = stream;
      this.temporary = temporary;
      this.file = file;
    }

    @Override
    void commit() throws IOException {
      super.commit();
      publish(temporary, file);
    }

    @Override
    public void close() throws IOException {
      try (stream) {
        Files.deleteIfExists(temporary);
      }
    }
  }
}
