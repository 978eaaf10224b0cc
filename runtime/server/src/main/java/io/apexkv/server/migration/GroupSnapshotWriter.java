package io.apexkv.server.migration;

import io.apexkv.server.backup.BackupWriter;
import io.apexkv.server.backup.ItemSnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes items into a backup, as one snapshot without sessions for each group. */
final class GroupSnapshotWriter {

  /**
   * The log time of every snapshot. With it the new cluster takes the wall clock at its first
   * entry, like an empty one. An old log time would make it catch up, and keys would expire early.
   */
  static final long NO_LOG_TIME = 0;

  private final ItemSnapshotWriter writer;
  private final long index;
  private final long term;

  /** The group being written; 0 before the first. */
  private long group;

  /** All snapshots get this index and term. */
  GroupSnapshotWriter(BackupWriter writer, long index, long term) {
    this.writer = new ItemSnapshotWriter(writer);
    this.index = index;
    this.term = term;
  }

  /** Adds an item. Groups come in ascending order. */
  void add(long itemGroup, byte[] item) throws IOException {
    advanceTo(itemGroup);
    writer.add(ByteBuffer.wrap(item));
  }

  /** Ends all groups up to the last one. */
  void finish(long lastGroup) throws IOException {
    advanceTo(lastGroup);
    writer.endGroup(group, index, term, NO_LOG_TIME);
  }

  private void advanceTo(long wanted) throws IOException {
    for (; group < wanted; group++) {
      if (group > 0) {
        writer.endGroup(group, index, term, NO_LOG_TIME);
      }
      writer.beginGroup();
    }
  }
}
