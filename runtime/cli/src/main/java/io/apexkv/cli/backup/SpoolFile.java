package io.apexkv.cli.backup;

import io.apexkv.kernel.base.Crc;
import io.apexkv.server.disk.FileWrites;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** An unlinked temporary file that is appended to, and then read through a memory mapping. */
final class SpoolFile implements Closeable {
  private static final int BUFFER_BYTES = 32 << 10;

  private final Path directory;
  private final FileChannel file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private final Crc crc = new Crc().begin();

  SpoolFile(Path directory) throws IOException {
    this.directory = directory;
    file =
        FileChannel.open(
            Files.createTempFile(directory, "apex-backup-", ".spool"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Appends the remaining bytes of a buffer. */
  void add(ByteBuffer bytes) throws IOException {
    if (bytes.remaining() > buffer.remaining()) {
      flush();
    }
    if (bytes.remaining() > buffer.remaining()) {
      write(bytes);
    } else {
      buffer.put(bytes);
    }
  }

  private void flush() throws IOException {
    write(buffer.flip());
    buffer.clear();
  }

  private void write(ByteBuffer bytes) throws IOException {
    crc.add(bytes, bytes.position(), bytes.remaining());
    FileWrites.write(file, bytes);
  }

  void clear() throws IOException {
    buffer.clear();
    crc.begin();
    file.truncate(0);
  }

  /** Maps and verifies the contents. The backup's own checksums would cover up any corruption. */
  MemorySegment map(Arena arena) throws IOException {
    flush();
    MemorySegment all = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
    Crc found = new Crc().begin();
    for (long at = 0; at < all.byteSize(); at += BUFFER_BYTES) {
      int bytes = (int) Math.min(BUFFER_BYTES, all.byteSize() - at);
      found.add(all.asSlice(at, bytes).asByteBuffer(), 0, bytes);
    }
    if (found.value() != crc.value()) {
      throw new IOException("a temporary file in '" + directory + "' has a wrong checksum");
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
