package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Nullable;
import java.nio.ByteBuffer;

/**
 * The result of a snapshot salvage. It follows the {@link GroupReport} of the server that salvages.
 *
 * @param keptKeys the keys of the partition afterwards, or {@link #RUNNING}
 * @param removedKeys the readable keys that the salvage has deleted
 * @param unreadableRecords the snapshot's lost items: values, tombstones and metadata
 * @param droppedTables the corrupt or unfinished SSTables that were deleted with uncounted keys
 */
public record SalvageCounts(
    long keptKeys, long removedKeys, long unreadableRecords, long droppedTables) {

  public static final int BYTES = 4 * Long.BYTES;

  /** In place of the kept keys, until the salvage is complete. */
  public static final long RUNNING = -1;

  public boolean isRunning() {
    return keptKeys == RUNNING;
  }

  public void encode(ByteBuffer buffer, int at) {
    buffer.putLong(at, keptKeys).putLong(at + 8, removedKeys).putLong(at + 16, unreadableRecords);
    buffer.putLong(at + 24, droppedTables);
  }

  /** Reads the counts from the payload of GROUP; null if it has none. */
  public static @Nullable SalvageCounts inGroupReport(ByteBuffer buffer, int payload, int length) {
    GroupReport report = GroupReport.decode(buffer, payload, length);
    if (report == null || length < report.bytes() + BYTES) {
      return null;
    }
    int at = payload + report.bytes();
    return new SalvageCounts(
        buffer.getLong(at),
        buffer.getLong(at + 8),
        buffer.getLong(at + 16),
        buffer.getLong(at + 24));
  }
}
