package io.apexkv.kernel.backup;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A leader's report of its log: one row of the answer to PAUSE_WRITES.
 *
 * @param lastWriteIndex the last write of this term, 0 if there is none, or {@link #BUSY}
 * @param version the version of the last entry, which may be an uncommitted tick
 * @param logTimeMillis the log time of that entry
 * @param sentRound the last ReadIndex round that began before this report
 * @param confirmedRound the last round that a quorum has answered
 */
public record LeaderPosition(
    long group,
    long term,
    long lastWriteIndex,
    long version,
    long logTimeMillis,
    long appliedVersion,
    long sentRound,
    long confirmedRound) {

  /** In place of an index: a write is in flight, or a cross-partition transaction has an intent. */
  public static final long BUSY = -1;

  private static final int BYTES = 8 * Long.BYTES;

  public static ByteBuffer encode(List<LeaderPosition> rows) {
    ByteBuffer out = ByteBuffer.allocate(rows.size() * BYTES);
    for (LeaderPosition row : rows) {
      out.putLong(row.group).putLong(row.term).putLong(row.lastWriteIndex);
      out.putLong(row.version).putLong(row.logTimeMillis).putLong(row.appliedVersion);
      out.putLong(row.sentRound).putLong(row.confirmedRound);
    }
    return out.flip();
  }

  /** Reads the remaining bytes of a buffer. */
  public static List<LeaderPosition> decode(ByteBuffer in) {
    List<LeaderPosition> rows = new ArrayList<>();
    while (in.remaining() >= BYTES) {
      rows.add(
          new LeaderPosition(
              in.getLong(),
              in.getLong(),
              in.getLong(),
              in.getLong(),
              in.getLong(),
              in.getLong(),
              in.getLong(),
              in.getLong()));
    }
    return rows;
  }
}
