package io.apexkv.server.node;

import io.apexkv.kernel.record.Recorder;
import io.apexkv.server.log.NodeLogger;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.slf4j.Logger;

/**
 * The file of a recording. It never overwrites another: a node that is started again with the same
 * name records into the name with .2, then .3, and so on.
 */
final class RecordingFile implements Recorder.Output, Closeable {

  private static final Logger LOG = NodeLogger.of(RecordingFile.class);
  private static final int BUFFER_BYTES = 1 << 20;

  /** A killed node loses at most the inputs of this time, since its timers keep adding some. */
  private static final long WRITE_INTERVAL_NANOS = 100_000_000;

  private final Path path;
  private final FileChannel channel;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private long writtenNanos = System.nanoTime() - WRITE_INTERVAL_NANOS;

  private RecordingFile(Path path, FileChannel channel) {
    this.path = path;
    this.channel = channel;
  }

  /**
   * Makes a file of this name, or of the first free one after it. It will hold values, so only its
   * owner may read it.
   *
   * @throws StartRefused if its directory does not exist, or it can't be made there
   */
  static RecordingFile create(Path wanted) throws StartRefused {
    Path parent = wanted.toAbsolutePath().getParent();
    if (parent != null && !Files.isDirectory(parent)) {
      throw new StartRefused(
          "--record is '" + wanted + "', but the directory '" + parent + "' does not exist.",
          "Make that directory, or give a file in one that exists.");
    }
    Path path = wanted;
    for (int number = 2; Files.exists(path); number++) {
      path = Path.of(wanted + "." + number);
    }
    try {
      return new RecordingFile(
          path,
          FileChannel.open(
              path,
              Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))));
    } catch (IOException failed) {
      throw new StartRefused(
          "--record is '"
              + wanted
              + "', but '"
              + path
              + "' can't be made: "
              + failed.getClass().getSimpleName()
              + ".",
          "Give a file in a directory where you may write.");
    }
  }

  Path path() {
    return path;
  }

  @Override
  public void append(ByteBuffer source, int offset, int length) {
    int from = offset;
    int left = length;
    while (left > 0) {
      int count = Math.min(left, buffer.remaining());
      int at = buffer.position();
      buffer.put(at, source, from, count).position(at + count);
      from += count;
      left -= count;
      if (!buffer.hasRemaining() || System.nanoTime() - writtenNanos >= WRITE_INTERVAL_NANOS) {
        write();
      }
    }
  }

  @Override
  public void full(long bytes) {
    write();
    LOG.atError()
        .addKeyValue("file", path.toString())
        .addKeyValue("bytes", bytes)
        .log("the recording reached its budget and ended; the node goes on");
  }

  private void write() {
    try {
      buffer.flip();
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
      buffer.clear();
      writtenNanos = System.nanoTime();
    } catch (IOException failed) {
      throw new UncheckedIOException("writing the recording " + path + " failed", failed);
    }
  }

  @Override
  public void close() throws IOException {
    write();
    channel.close();
  }
}
