package io.apexkv.server.migration;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.wire.Configuration;
import io.apexkv.server.backup.BackupWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes items into a backup, as one snapshot without sessions for each group. */
final class GroupSnapshotWriter {

  /**
   * The log time of every snapshot. With it the new cluster takes the wall clock at its first
   * entry, like an empty one. An old log time would make it catch up, and keys would expire early.
   */
  static final long NO_LOG_TIME = 0;

  /** A snapshot's digest is the item digest times this factor, plus the session digest. */
  private static final int DIGEST_FACTOR = 31;

  private final BackupWriter writer;
  private final long index;
  private final long term;
  private final Crc crc = new Crc();

  /** The write buffer, which fits the largest item. */
  private final ByteBuffer buffer = ByteBuffer.allocate(2 << 20);

  /** The group being written; 0 before the first. */
  private long group;

  private long items;
  private long itemBytes;
  private long digest;

  /** All snapshots get this index and term. */
  GroupSnapshotWriter(BackupWriter writer, long index, long term) {
    this.writer = writer;
    this.index = index;
    this.term = term;
  }

  /** Adds an item. Groups come in ascending order. */
  void add(long itemGroup, byte[] item) throws IOException {
    advanceTo(itemGroup);
    if (item.length > buffer.remaining()) {
      flush();
    }
    digest += Items.digest(ByteBuffer.wrap(item), 0);
    buffer.put(item);
    items++;
    itemBytes += item.length;
  }

  /** Ends all groups up to the last one. */
  void finish(long lastGroup) throws IOException {
    advanceTo(lastGroup);
    endGroup();
  }

  private void advanceTo(long wanted) throws IOException {
    for (; group < wanted; group++) {
      if (group > 0) {
        endGroup();
      }
      writer.beginGroup();
      crc.begin();
      items = 0;
      itemBytes = 0;
      digest = 0;
    }
  }

  private void flush() throws IOException {
    crc.add(buffer, 0, buffer.position());
    writer.add(buffer.flip());
    buffer.clear();
  }

  private void endGroup() throws IOException {
    flush();
    SnapshotHeader header =
        new SnapshotHeader(
            group,
            index,
            term,
            NO_LOG_TIME,
            DIGEST_FACTOR * digest,
            items,
            itemBytes,
            0,
            0,
            crc.value(),
            true,
            Configuration.FIRST,
            0);
    if (!writer.endGroup(header)) {
      throw new IllegalStateException("the writer has another checksum of group " + group);
    }
  }
}
