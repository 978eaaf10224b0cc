package io.apexkv.server.backup;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.server.disk.FileNames;
import io.apexkv.server.disk.FileWrites;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Writes one snapshot file of a restored data directory. */
final class RestoredSnapshotFile implements Closeable {

  /** Of boot 0: below that of every snapshot that the node will write. */
  private static final long SEQUENCE = 1;

  private final SnapshotHeader header;
  private final Sectors sectors;
  private final FileId file;
  private final Path path;
  private final FileChannel channel;

  /** Unwritten payload. Its capacity is the payload of whole blocks. */
  private final ByteBuffer buffer;

  /** Creates the file, which must not exist. The buffer size is at least one block. */
  RestoredSnapshotFile(Path directory, SnapshotHeader header, Sectors sectors, int bufferBytes)
      throws IOException {
    this.header = header;
    this.sectors = sectors;
    buffer = ByteBuffer.allocate(Sectors.payloadCapacity(bufferBytes));
    header.fetched().encodeSector(buffer, 0);
    buffer.position(Sectors.payloadCapacity(Sectors.BLOCK_BYTES));
    file = SnapshotFiles.file(header.group(), 0);
    path = directory.resolve(FileNames.of(file));
    channel = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  Path path() {
    return path;
  }

  /** Appends the bytes from 0 to the limit. */
  void append(ByteBuffer payload) throws IOException {
    for (int done = 0; done < payload.limit(); ) {
      if (!buffer.hasRemaining()) {
        flush();
      }
      int bytes = Math.min(buffer.remaining(), payload.limit() - done);
      buffer.put(payload.slice(done, bytes));
      done += bytes;
    }
  }

  private void flush() throws IOException {
    long offset = channel.position();
    ByteBuffer blocks = ByteBuffer.allocate(Sectors.sectoredBytes(buffer.position()));
    Sectors.spread(buffer, 0, buffer.position(), blocks, 0, 0);
    int firstNumber = (int) (offset / Sectors.SECTOR_BYTES);
    sectors.stamp(file, offset, blocks, 0, blocks.capacity(), SEQUENCE, firstNumber);
    FileWrites.write(channel, blocks);
    buffer.clear();
  }

  /** Writes zeros up to the file's size, because the node relies on that space; then syncs. */
  void finish() throws IOException {
    flush();
    long fileBytes = SnapshotFiles.newFileBytes(header.payloadBytes());
    while (channel.position() < fileBytes) {
      long zeros = Math.min(BackupFile.PIECE_BYTES, fileBytes - channel.position());
      FileWrites.write(channel, ByteBuffer.allocate((int) zeros));
    }
    channel.force(true);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
