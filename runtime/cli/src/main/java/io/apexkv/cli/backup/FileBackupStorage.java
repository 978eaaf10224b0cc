package io.apexkv.cli.backup;

import io.apexkv.kernel.backup.client.BackupStorage;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.server.backup.BackupWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;

/**
 * Stores a backup's groups in its file, and temporary data beside it. Its methods throw {@link
 * UncheckedIOException}.
 *
 * @param began the time in the file's header
 */
record FileBackupStorage(BackupWriter writer, Instant began) implements BackupStorage {

  @Override
  public Spool newSpool() {
    return new SpoolFile(writer.directory());
  }

  @Override
  public SeenKeys newKeySet(long maxKeys) {
    try {
      return new MappedKeySet(writer.directory(), maxKeys);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void beginGroup() {
    unchecked(writer::beginGroup);
  }

  @Override
  public void add(ByteBuffer piece) {
    unchecked(() -> writer.add(piece));
  }

  @Override
  public void endGroup(SnapshotHeader header, long savedAtNanos) {
    Instant saved = Instant.now().minusNanos(System.nanoTime() - savedAtNanos);
    Duration after = Duration.between(began, saved);
    unchecked(() -> Check.that(writer.endGroup(header, after), "the header has the written CRC"));
  }

  interface FileAction {
    void run() throws IOException;
  }

  static void unchecked(FileAction action) {
    try {
      action.run();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
