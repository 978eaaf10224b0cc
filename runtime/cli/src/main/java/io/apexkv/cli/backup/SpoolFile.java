package io.apexkv.cli.backup;

import static io.apexkv.cli.backup.FileBackupStorage.unchecked;

import io.apexkv.kernel.backup.client.BackupStorage;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.server.disk.FileWrites;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An unlinked temporary file that is appended to, and then read through a memory mapping. A spool
 * that fits into its buffer needs no file.
 */
final class SpoolFile implements BackupStorage.Spool {
  private static final int BUFFER_BYTES = 32 << 10;

  private final Path directory;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private final Crc crc = new Crc().begin();
  private final Arena arena = Arena.ofConfined();
  private MemorySegment mapped = MemorySegment.NULL;
  private @Nullable FileChannel file;
  private long length;

  SpoolFile(Path directory) {
    this.directory = directory;
  }

  private FileChannel file() throws IOException {
    if (file == null) {
      file =
          FileChannel.open(
              Files.createTempFile(directory, "apex-backup-", ".spool"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    return file;
  }

  @Override
  public void add(ByteBuffer bytes) {
    length += bytes.remaining();
    if (bytes.remaining() > buffer.remaining()) {
      flush();
    }
    if (bytes.remaining() > buffer.remaining()) {
      write(bytes);
    } else {
      buffer.put(bytes);
    }
  }

  private void flush() {
    write(buffer.flip());
    buffer.clear();
  }

  private void write(ByteBuffer bytes) {
    crc.add(bytes, bytes.position(), bytes.remaining());
    unchecked(() -> FileWrites.write(file(), bytes));
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public ByteBuffer read(long offset, int bytes) {
    if (file == null) {
      return buffer.slice((int) offset, bytes);
    }
    if (mapped.byteSize() == 0) {
      unchecked(this::map);
    }
    return mapped.asSlice(offset, bytes).asByteBuffer();
  }

  /** Maps and verifies the contents. The backup's own checksums would cover up any corruption. */
  private void map() throws IOException {
    flush();
    mapped = file().map(FileChannel.MapMode.READ_ONLY, 0, file().size(), arena);
    Crc found = new Crc().begin();
    for (long at = 0; at < mapped.byteSize(); at += BUFFER_BYTES) {
      int bytes = (int) Math.min(BUFFER_BYTES, mapped.byteSize() - at);
      found.add(mapped.asSlice(at, bytes).asByteBuffer(), 0, bytes);
    }
    if (found.value() != crc.value()) {
      throw new IOException("a temporary file in '" + directory + "' has a wrong checksum");
    }
  }

  @Override
  public void close() {
    arena.close();
    if (file != null) {
      unchecked(file::close);
    }
  }
}
