package io.apexkv.server.disk;

import io.apexkv.kernel.base.Nullable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * A data file with its channels: one for reads and for writes that need not be durable at once,
 * and, in the direct mode, one with O_DSYNC for those that do.
 */
final class OpenFile implements Closeable {

  private final Path path;
  private final DiskMode mode;
  private final DiskMode.Opener opener;
  private final DiskCounters counters;
  private final FileChannel plain;

  /** What it should have; it has less if somebody has cut it short. */
  private final long sizeBytes;

  /** Tells it from another file with the same name; null if the system has no such thing. */
  private final @Nullable Object key;

  /** Opened at the first durable write. Null before, and always in the buffered mode. */
  private @Nullable FileChannel durable;

  OpenFile(Path path, DiskMode mode, DiskMode.Opener opener, DiskCounters counters)
      throws IOException {
    this(path, 0, mode, opener, counters);
  }

  /**
   * @param formerBytes the size that it is known to have had, or 0
   */
  OpenFile(
      Path path, long formerBytes, DiskMode mode, DiskMode.Opener opener, DiskCounters counters)
      throws IOException {
    this.key = keyOf(path);
    this.path = path;
    this.mode = mode;
    this.opener = opener;
    this.counters = counters;
    this.plain = opener.open(path, mode.options(StandardOpenOption.READ, StandardOpenOption.WRITE));
    this.sizeBytes = Math.max(formerBytes, plain.size());
  }

  private static @Nullable Object keyOf(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /** Whether its name still leads to it. If not, the next process will not see its bytes. */
  boolean hasItsName() throws IOException {
    try {
      return Objects.equals(key, keyOf(path));
    } catch (NoSuchFileException deleted) {
      return false;
    }
  }

  /** Writes all that remains in {@code bytes}. */
  void write(ByteBuffer bytes, long fileOffset, boolean durably) throws IOException {
    long end = fileOffset + bytes.remaining();
    if (end > sizeBytes) {
      throw new IOException(path + " ends before byte " + end + "; files do not grow");
    }
    if (!durably) {
      writeFully(plain, bytes, fileOffset);
    } else if (mode == DiskMode.DIRECT) {
      writeFully(durableChannel(), bytes, fileOffset);
      counters.wroteDurably();
    } else {
      writeFully(plain, bytes, fileOffset);
      sync();
    }
  }

  /** Fills all that remains in {@code bytes}. */
  void read(ByteBuffer bytes, long fileOffset) throws IOException {
    readFully(plain, bytes, fileOffset);
  }

  static void readFully(FileChannel channel, ByteBuffer bytes, long fileOffset) throws IOException {
    long at = fileOffset;
    while (bytes.hasRemaining()) {
      int count = channel.read(bytes, at);
      if (count <= 0) {
        throw new IOException("the file ends at byte " + at + ", before the range that was asked");
      }
      at += count;
    }
  }

  void sync() throws IOException {
    plain.force(false);
    counters.synced();
  }

  static void writeFully(FileChannel channel, ByteBuffer bytes, long fileOffset)
      throws IOException {
    long at = fileOffset;
    while (bytes.hasRemaining()) {
      int count = channel.write(bytes, at);
      if (count <= 0) {
        throw new IOException("nothing more can be written at byte " + at);
      }
      at += count;
    }
  }

  private FileChannel durableChannel() throws IOException {
    FileChannel channel = durable;
    if (channel == null) {
      channel = opener.open(path, mode.options(StandardOpenOption.WRITE, StandardOpenOption.DSYNC));
      durable = channel;
    }
    return channel;
  }

  @Override
  public void close() throws IOException {
    plain.close();
    if (durable != null) {
      durable.close();
    }
  }
}
