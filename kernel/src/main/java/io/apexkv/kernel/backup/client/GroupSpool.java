package io.apexkv.kernel.backup.client;

import io.apexkv.kernel.backup.ChangeStreamReader;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.backup.client.BackupStorage.SeenKeys;
import io.apexkv.kernel.backup.client.BackupStorage.Spool;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.HiddenKeys;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A group's snapshot and its captured changes, in temporary storage until the cut is known. Each
 * change is {@code item, version u64, itemBytes u32}, so that the newest can be read first.
 */
public final class GroupSpool implements ChangeStreamReader.Listener, AutoCloseable {
  private static final int TRAILER_BYTES = Long.BYTES + Integer.BYTES;

  private final BackupStorage storage;
  private final Spool changes;
  private final ByteBuffer trailer = ByteBuffer.allocate(TRAILER_BYTES);
  private Spool snapshot;
  private long changeCount;
  private long sessionBytes;
  private long snapshotVersion;

  public GroupSpool(BackupStorage storage) {
    this.storage = storage;
    snapshot = storage.newSpool();
    changes = storage.newSpool();
  }

  /** Discards the snapshot of an earlier attempt, and returns the sink for the next payload. */
  public Consumer<ByteBuffer> beginSnapshot() {
    if (snapshot.length() > 0) {
      snapshot.close();
      snapshot = storage.newSpool();
    }
    return snapshot::add;
  }

  public void endSnapshot(SnapshotHeader header) {
    sessionBytes = header.sessionBytes();
    snapshotVersion = header.index();
  }

  /** Takes the snapshot from the answer to CAPTURE_CHANGES; false if it has no intact one. */
  boolean takeItems(ByteBuffer answer) {
    int end = answer.limit() - Integer.BYTES;
    if (end < Long.BYTES || answer.getInt(end) != new Crc().begin().add(answer, 0, end).value()) {
      return false;
    }
    snapshotVersion = answer.getLong(0);
    snapshot.add(answer.slice(Long.BYTES, end - Long.BYTES));
    return true;
  }

  long snapshotVersion() {
    return snapshotVersion;
  }

  @Override
  public void changed(long version, ValueRef item) {
    changes.add(item.buffer().slice(item.item(), item.itemBytes()));
    changes.add(trailer.clear().putLong(version).putInt(item.itemBytes()).flip());
    changeCount++;
  }

  /** Writes the group as of a cut into the backup. Its sessions are outdated, and left out. */
  public void rollForward(LeaderPosition cut, long cutNanos, int bufferBytes) {
    storage.beginGroup();
    SnapshotOutput out = new SnapshotOutput(storage::add, bufferBytes);
    ValueRef item = new ValueRef();
    try (SeenKeys changed = storage.newKeySet(changeCount)) {
      for (long at = changes.length(); at > 0; ) {
        ByteBuffer fields = changes.read(at - TRAILER_BYTES, TRAILER_BYTES);
        long version = fields.getLong();
        at -= TRAILER_BYTES + fields.getInt();
        item.set(itemAt(changes, at), 0);
        if (version > snapshotVersion && version <= cut.version() && !changed.has(item)) {
          changed.add(item);
          if (isSaved(item)) {
            out.add(item);
          }
        }
      }
      for (long at = sessionBytes; at < snapshot.length(); at += item.itemBytes()) {
        item.set(itemAt(snapshot, at), 0);
        if (isSaved(item) && (changeCount == 0 || !changed.has(item))) {
          out.add(item);
        }
      }
    }
    SnapshotHeader empty =
        SnapshotHeader.empty(cut.group(), cut.version(), cut.term(), cut.logTimeMillis());
    storage.endGroup(out.finish(empty), cutNanos);
  }

  /** A cut has no intents, so its transaction records only hold results for sessions. */
  private static boolean isSaved(ValueRef item) {
    return !item.isTombstone()
        && !HiddenKeys.isTxnRecord(item.buffer(), item.keyOffset(), item.keyLength());
  }

  private static ByteBuffer itemAt(Spool spool, long at) {
    return spool.read(at, Items.bytes(spool.read(at, Items.HEADER_BYTES), 0));
  }

  @Override
  public void close() {
    try (changes) {
      snapshot.close();
    }
  }
}
