package io.apexkv.kernel.store.snapshot;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.session.PendingTtlReset;
import io.apexkv.kernel.session.SavedSession;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ManifestHeader;
import io.apexkv.kernel.store.SalvagePolicy;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.snapshot.SnapshotListener.UnlistedTables;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Loads the readable records of a corrupt snapshot, for disaster recovery. The result has wrong
 * totals, and lacks arbitrary keys, until the group applies a SALVAGE entry.
 *
 * <p>If a corrupt block had the header of an item, the load resumes at the next of the {@link
 * ItemBoundaries}. A file without boundaries ends there.
 */
final class SnapshotSalvage {

  /** See {@link Snapshots#salvage}. */
  record Order(long appliedIndex, long entryIndex, SalvagePolicy policy) {}

  private final GroupState state;
  private final SnapshotHeader header;
  private final SnapshotReader reader;
  private final SnapshotListener tables;
  private final Order order;
  private final UnreadKeys unread;
  private final NewerKeys newerKeys = new NewerKeys();
  private final ValueRef item = new ValueRef();
  private final List<ByteBuffer> manifestRows = new ArrayList<>();

  /** The rest of a record that began before a corrupt block. */
  private long skipBytes;

  private long loadedSessionBytes;

  /** Whether the first item was readable. It shows whether the snapshot has a manifest. */
  private boolean hasFirstItem;

  /** Whether the next item waits for the manifest, which may need the reader's buffer. */
  private boolean awaitsManifest;

  private @Nullable ByteBuffer manifest;
  private boolean hasManifest;
  private boolean hasLostItems;

  SnapshotSalvage(
      GroupState state,
      SnapshotHeader header,
      SnapshotReader reader,
      SnapshotListener tables,
      Order order,
      CountingKeyFilter filter) {
    unread = new UnreadKeys(filter, header.items());
    this.state = state;
    this.header = header;
    this.reader = reader;
    this.tables = tables;
    this.order = order;
  }

  /** Whether {@link #next} can run without a further read. */
  boolean hasNext() {
    if (awaitsManifest) {
      return !reader.isReading();
    }
    return reader.length() >= wantedBytes()
        || reader.isDamaged()
        || (reader.isAtEnd() && reader.length() > 0);
  }

  /** Loads or skips the bytes at the reader's front. Returns how many the caller must take. */
  int next() {
    if (awaitsManifest) {
      loadManifest();
      return 0;
    }
    int length = reader.length();
    if (skipBytes > 0 && length > 0) {
      int bytes = (int) Math.min(skipBytes, length);
      skipBytes -= bytes;
      return bytes;
    }
    if (length >= wantedBytes()) {
      return sessionBytesLeft() > 0 ? loadSession() : loadItem();
    }
    if (!reader.isDamaged()) {
      return length; // the file is truncated
    }
    skipBytes = Math.max(skipBytes, sessionBytesLeft() > 0 ? sessionBytesLeft() : itemBytes());
    skipBytes -= reader.skipDamage();
    hasLostItems |= sessionBytesLeft() < 0;
    if (skipBytes < 0) {
      reader.seekItem();
    }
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
    return Math.max(itemBytes(), Items.HEADER_BYTES);
  }

  /** The size of the item at the front; 0 if its header is unread. */
  private int itemBytes() {
    return reader.length() < Items.HEADER_BYTES ? 0 : Items.bytes(reader.buffer(), reader.offset());
  }

  private int loadSession() {
    state.sessions().load(reader.buffer(), reader.offset());
    int bytes = (int) SavedSession.bytes(reader.buffer(), reader.offset());
    loadedSessionBytes += bytes;
    return bytes;
  }

  private int loadItem() {
    ByteBuffer buffer = reader.buffer();
    int at = reader.offset();
    int bytes = Items.bytes(buffer, at);
    hasFirstItem |= sessionBytesLeft() == 0;
    if (!hasManifest && !Items.isRow(buffer, at)) {
      awaitsManifest = true;
      return 0;
    }
    unread.markRead(buffer, at);
    if (Items.isRow(buffer, at)) {
      // The newest run comes first, so a lost row's table may shadow the tables of later rows.
      if (order.policy.keepsOlderValues() || !hasLostItems) {
        manifestRows.add(KeySpan.copyOf(buffer, at, bytes));
      }
      return bytes;
    }
    item.set(buffer, at);
    if (!newerKeys.supersedes(item)) {
      state.engine().load(buffer, at, bytes);
    }
    return bytes;
  }

  private void loadManifest() {
    if (manifest == null) {
      UnlistedTables unlisted =
          new UnlistedTables(
              header.index() + header.versionOffset(),
              lacksRows(),
              isOutdated(),
              order.policy,
              newerKeys,
              reader.lendBuffer());
      tables.rebuildManifest(
          header,
          manifestRows,
          order.policy.keepsOlderValues() ? unlisted : null,
          rows -> {
            manifest = rows;
            reader.returnBuffer();
          });
      return;
    }
    awaitsManifest = false;
    hasManifest = true;
    tables.tolerateMissingTables(header.group());
    for (int row = 0; row < manifest.capacity(); row += Items.bytes(manifest, row)) {
      state.engine().load(manifest, row, Items.bytes(manifest, row));
    }
    state.engine().giveUpAll(order.entryIndex, order.policy);
  }

  /** The log replays the writes after this version. */
  private long replayVersion() {
    return order.appliedIndex + header.versionOffset();
  }

  /** Whether entries are lost between the snapshot and the log. */
  private boolean isOutdated() {
    return order.appliedIndex > header.index();
  }

  /** Completes the load; false if bytes are left. */
  boolean finish() {
    if (!reader.isAtEnd() || reader.length() > 0) {
      return false;
    }
    if (!hasManifest) {
      awaitsManifest = true;
      return false;
    }
    state.sessions().setPendingTtlReset(PendingTtlReset.NONE); // the log may lack its next steps
    return true;
  }

  void reportLoss() {
    boolean losesLaterWrites =
        isOutdated() || !newerKeys.isEmpty() || loadedSessionBytes < header.sessionBytes();
    order.policy.loaded(
        new SalvagePolicy.Loss(
            unread.count(), unread.matcher(lacksTables()), losesLaterWrites, replayVersion()));
  }

  /** Whether the rows may not list all tables, although older values are kept. */
  private boolean lacksTables() {
    return order.policy.keepsOlderValues() && (isOutdated() || lacksRows());
  }

  private boolean lacksRows() {
    if (!hasFirstItem || manifestRows.isEmpty()) {
      return !hasFirstItem && header.items() > 0;
    }
    long readBytes = 0;
    for (ByteBuffer row : manifestRows) {
      readBytes += row.capacity();
    }
    return readBytes < ManifestHeader.manifestBytes(manifestRows.getFirst(), 0);
  }
}
