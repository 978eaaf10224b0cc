package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.session.PendingTtlReset;
import io.apexkv.kernel.session.SavedSession;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.RevisionKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads the readable records of a corrupt snapshot, for disaster recovery. The result has wrong
 * totals, and lacks arbitrary keys, until the group applies a SALVAGE entry.
 *
 * <p>If a corrupt block had the header of an item, the next item's offset is unknown. From there on
 * an item counts only if both its header and the following header are plausible.
 */
final class SnapshotSalvage {
  /** The bytes that decide whether an item is plausible. */
  private static final int LOOKAHEAD_BYTES = Items.HEADER_BYTES + RevisionKeys.PREFIX_BYTES;

  private final GroupState state;
  private final SnapshotHeader header;
  private final SnapshotReader reader;
  private final SnapshotListener tables;
  private final int longestItemBytes;
  private final long entryIndex;
  private final List<ByteBuffer> manifestRows = new ArrayList<>();
  private final ValueRef item = new ValueRef();

  /** The rest of a record that began before a corrupt block. */
  private long skipBytes;

  private boolean isAligned = true;
  private boolean hasManifest;

  /**
   * @param entryIndex the index of the SALVAGE entry
   */
  SnapshotSalvage(
      GroupState state,
      SnapshotHeader header,
      SnapshotReader reader,
      SnapshotListener tables,
      int longestItemBytes,
      long entryIndex) {
    this.state = state;
    this.header = header;
    this.reader = reader;
    this.tables = tables;
    this.longestItemBytes = longestItemBytes;
    this.entryIndex = entryIndex;
  }

  /** Whether {@link #next} can run without a further read. */
  boolean hasNext() {
    return reader.length() >= wantedBytes()
        || reader.isDamaged()
        || (reader.isAtEnd() && reader.length() > 0);
  }

  /** Loads or skips the bytes at the reader's front. Returns how many the caller must take. */
  int next() {
    int length = reader.length();
    if (skipBytes > 0 && length > 0) {
      int bytes = (int) Math.min(skipBytes, length);
      skipBytes -= bytes;
      return bytes;
    }
    if (!isAligned && length > 0) {
      return isAtItem() ? loadItem() : 1;
    }
    if (length >= wantedBytes()) {
      return sessionBytesLeft() > 0 ? loadSession() : loadItem();
    }
    if (!reader.isDamaged()) {
      return length; // the file is truncated
    }
    skipBytes = Math.max(skipBytes, sessionBytesLeft() > 0 ? sessionBytesLeft() : itemBytesAt(0));
    skipBytes -= reader.skipDamage();
    isAligned &= skipBytes >= 0;
    return 0;
  }

  private long sessionBytesLeft() {
    return header.sessionBytes() - reader.position();
  }

  private int wantedBytes() {
    if (skipBytes > 0) {
      return 1;
    }
    if (sessionBytesLeft() > 0) {
      return reader.hasSession() ? 1 : Integer.MAX_VALUE;
    }
    return isAligned
        ? Math.max(itemBytesAt(0), Items.HEADER_BYTES)
        : itemBytesAt(0) + LOOKAHEAD_BYTES;
  }

  private boolean isAtItem() {
    int bytes = itemBytesAt(0);
    int rest = reader.length() - bytes;
    return bytes > 0 && rest >= 0 && (rest < LOOKAHEAD_BYTES || itemBytesAt(bytes) > 0);
  }

  /**
   * The size of the item at a distance from the front; 0 if its header is unread or implausible.
   */
  private int itemBytesAt(int distance) {
    int at = reader.offset() + distance;
    boolean hasHeader = reader.length() >= distance + Items.HEADER_BYTES;
    return hasHeader && (isAligned || isPlausible(reader.buffer(), at))
        ? Items.bytes(reader.buffer(), at)
        : 0;
  }

  private boolean isPlausible(ByteBuffer buffer, int at) {
    int keyLength = Items.keyLength(buffer, at);
    if (Items.hasUnknownFlags(buffer, at)
        || keyLength > Items.MAX_KEY_BYTES
        || Integer.compareUnsigned(
                Items.valueLength(buffer, at), longestItemBytes - Items.longestBytes(0))
            > 0) {
      return false;
    }
    long created = Items.created(buffer, at);
    long changed = Items.changed(buffer, at);
    if (Items.isRow(buffer, at)) {
      return !hasManifest && changed >>> Short.SIZE == 0; // the position of a run
    }
    int key = at + Items.HEADER_BYTES;
    int keyBytesRead = Math.min(keyLength, reader.offset() + reader.length() - key);
    if (Items.isTombstone(buffer, at) || RevisionKeys.isReserved(buffer, key, keyBytesRead)) {
      return keyLength > 0 && (created | changed) == 0;
    }
    return keyLength > 0
        && 0 < created
        && created <= changed
        && changed <= header.index() + header.versionOffset();
  }

  private int loadSession() {
    state.sessions().load(reader.buffer(), reader.offset());
    return (int) SavedSession.bytes(reader.buffer(), reader.offset());
  }

  private int loadItem() {
    ByteBuffer buffer = reader.buffer();
    int at = reader.offset();
    int bytes = Items.bytes(buffer, at);
    if (Items.isRow(buffer, at)) {
      manifestRows.add(KeySpan.copyOf(buffer, at, bytes));
      return bytes;
    }
    loadManifest();
    item.set(buffer, at);
    Engine memtable = state.engine().memtable();
    if (!memtable.get(memtable.hash(item), buffer, item.keyOffset(), item.keyLength(), item)) {
      state.engine().load(buffer, at, bytes);
    }
    return bytes;
  }

  private void loadManifest() {
    if (!hasManifest) {
      hasManifest = true;
      tables.tolerateMissingTables(header.group());
      ByteBuffer rows = tables.rebuildManifest(header, manifestRows);
      for (int row = 0; row < rows.capacity(); row += Items.bytes(rows, row)) {
        state.engine().load(rows, row, Items.bytes(rows, row));
      }
      state.engine().giveUp(KeySpan.ALL, entryIndex);
    }
  }

  /** Completes the load; false if bytes are left. */
  boolean finish() {
    if (!reader.isAtEnd() || reader.length() > 0) {
      return false;
    }
    loadManifest();
    state.sessions().setPendingTtlReset(PendingTtlReset.NONE); // the log may lack its next steps
    return true;
  }
}
