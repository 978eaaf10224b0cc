package io.apexkv.cli.backup;

import io.apexkv.kernel.backup.ChangeStreamReader;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.server.backup.ItemSnapshotWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;

/**
 * A group's snapshot and its captured changes, in temporary files until the cut is known. Each
 * change is {@code item, version u64, itemBytes u32}, so that the newest can be read first.
 */
final class GroupSpool implements ChangeStreamReader.Listener, GroupBackup.Output, Closeable {
  private static final int TRAILER_BYTES = Long.BYTES + Integer.BYTES;

  private final Path directory;
  private final SpoolFile snapshot;
  private final SpoolFile changes;
  private final ByteBuffer trailer = ByteBuffer.allocate(TRAILER_BYTES);
  private long changeCount;
  private long sessionBytes;
  private long snapshotVersion;

  GroupSpool(Path directory) throws IOException {
    this.directory = directory;
    snapshot = new SpoolFile(directory);
    changes = new SpoolFile(directory);
  }

  @Override
  public void begin() throws IOException {
    snapshot.clear();
  }

  @Override
  public void add(ByteBuffer piece) throws IOException {
    snapshot.add(piece);
  }

  @Override
  public boolean end(SnapshotHeader header, Instant offered) {
    sessionBytes = header.sessionBytes();
    snapshotVersion = header.index();
    return true;
  }

  long snapshotVersion() {
    return snapshotVersion;
  }

  @Override
  public void changed(long version, ValueRef item) {
    try {
      changes.add(item.buffer().slice(item.item(), item.itemBytes()));
      changes.add(trailer.clear().putLong(version).putInt(item.itemBytes()).flip());
      changeCount++;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Writes the group's items as of a version. Its sessions are outdated, and left out. */
  void rollForward(long version, ItemSnapshotWriter out) throws IOException {
    ValueRef item = new ValueRef();
    try (Arena arena = Arena.ofConfined();
        MappedKeySet changed = new MappedKeySet(directory, changeCount)) {
      MemorySegment log = changes.map(arena);
      for (long at = log.byteSize(); at > 0; ) {
        ByteBuffer fields = log.asSlice(at - TRAILER_BYTES, TRAILER_BYTES).asByteBuffer();
        long changeVersion = fields.getLong();
        at -= TRAILER_BYTES + fields.getInt();
        item.set(itemAt(log, at), 0);
        if (changeVersion > snapshotVersion && changeVersion <= version && !changed.has(item)) {
          changed.add(item);
          if (isSaved(item)) {
            out.add(item.buffer());
          }
        }
      }
      MemorySegment items = snapshot.map(arena);
      for (long at = sessionBytes; at < items.byteSize(); at += item.buffer().capacity()) {
        item.set(itemAt(items, at), 0);
        if (isSaved(item) && (changeCount == 0 || !changed.has(item))) {
          out.add(item.buffer());
        }
      }
    }
  }

  /** A cut has no intents, so its transaction records only hold results for sessions. */
  private static boolean isSaved(ValueRef item) {
    return !item.isTombstone()
        && !HiddenKeys.isTxnRecord(item.buffer(), item.keyOffset(), item.keyLength());
  }

  private static ByteBuffer itemAt(MemorySegment file, long at) {
    int bytes = Items.bytes(file.asSlice(at, Items.HEADER_BYTES).asByteBuffer(), 0);
    return file.asSlice(at, bytes).asByteBuffer();
  }

  @Override
  public void close() throws IOException {
    try (snapshot) {
      changes.close();
    }
  }
}
