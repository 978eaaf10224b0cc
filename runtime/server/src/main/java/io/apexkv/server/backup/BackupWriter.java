package io.apexkv.server.backup;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.server.disk.FileWrites;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;

/** Writes a backup under a temporary name. It gets its own name when it is whole and durable. */
public final class BackupWriter implements Closeable {

  /** One sync of the whole file would stall the WAL of a node on the same disk. */
  private static final int BYTES_PER_SYNC = 8 << 20;

  private final Path target;
  private final Path directory;
  private final Path temporary;
  private final FileChannel channel;
  private final Crc payloadCrc = new Crc();

  /** Where the last whole group ends, and the checksum of its header. */
  private long wholeBytes;

  private int checksum;
  private long unsyncedBytes;

  /** Makes the temporary file next to the target; only its owner can read it. */
  public BackupWriter(Path target) throws IOException {
    this.target = target;
    directory = Objects.requireNonNull(target.toAbsolutePath().getParent());
    temporary = Files.createTempFile(directory, "apex-backup-", ".part");
    temporary.toFile().deleteOnExit(); // also after Ctrl-C
    channel = FileChannel.open(temporary, StandardOpenOption.WRITE);
  }

  /** Where the backup will be. */
  public Path directory() {
    return directory;
  }

  /** Writes the beginning of the file. */
  public void begin(BackupHeader header) throws IOException {
    writeHeader(header.encode(), 0);
  }

  /** Begins the next group. What was added since the last whole group is dropped. */
  public void beginGroup() throws IOException {
    channel.truncate(wholeBytes).position(wholeBytes + SnapshotHeader.BYTES + Integer.BYTES);
    payloadCrc.begin();
  }

  /** Adds the next bytes of the group's snapshot. */
  public void add(ByteBuffer piece) throws IOException {
    payloadCrc.add(piece, piece.position(), piece.remaining());
    unsyncedBytes += piece.remaining();
    FileWrites.write(channel, piece);
    if (unsyncedBytes >= BYTES_PER_SYNC) {
      channel.force(false);
      unsyncedBytes = 0;
    }
  }

  /** Ends the group; false if what was added is not this snapshot, so that it must begin again. */
  public boolean endGroup(SnapshotHeader snapshot) throws IOException {
    return endGroup(snapshot, Duration.ZERO);
  }

  /** The same for a snapshot that existed so long after the backup began. */
  public boolean endGroup(SnapshotHeader snapshot, Duration savedAfter) throws IOException {
    if (payloadCrc.value() != snapshot.crc()) {
      return false;
    }
    ByteBuffer header = ByteBuffer.allocate(SnapshotHeader.BYTES);
    snapshot.fetched().encode(header, 0);
    header.putInt(
        BackupFile.SAVED_AFTER_AT, Math.clamp(savedAfter.toMillis(), 0, Integer.MAX_VALUE));
    writeHeader(header, snapshot.payloadBytes());
    return true;
  }

  /** Describes the next quorum keyspace, behind the snapshot with the keys of all. */
  void addKeyspace(SavedKeyspace keyspace) throws IOException {
    writeHeader(keyspace.encode(), 0);
  }

  /** Ends a file whose header names the length of this table of users. */
  public void addUsers(ByteBuffer table) throws IOException {
    writeHeader(table, 0);
  }

  private void writeHeader(ByteBuffer header, long payloadBytes) throws IOException {
    checksum = BackupHeader.checksum(checksum, header);
    FileWrites.write(channel.position(wholeBytes), header);
    FileWrites.write(channel, ByteBuffer.allocate(Integer.BYTES).putInt(0, checksum));
    wholeBytes = channel.position() + payloadBytes;
  }

  /** Syncs the file and gives it its name, which must not exist. */
  public void commit() throws IOException {
    channel.force(true);
    Files.move(temporary, target);
    FileWrites.syncDirectory(directory);
  }

  /** Deletes the file unless it was committed. */
  @Override
  public void close() throws IOException {
    channel.close();
    Files.deleteIfExists(temporary);
  }
}
