package io.apexkv.kernel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A node's statistics of cross-partition transactions, in its {@link RepairReport}. Counts are
 * since process start.
 *
 * @param committed transactions that this node coordinated, and that ran a branch
 * @param conflicts attempts that this node aborted or queued because another transaction had a key
 * @param blocked of the partitions that this node leads
 */
public record TxnReport(long committed, long conflicts, List<Blocked> blocked) {

  /** The report of a node without such transactions. */
  public static final TxnReport NONE = new TxnReport(0, 0, List.of());

  private static final int FIXED_BYTES = 2 * Long.BYTES + Integer.BYTES;
  private static final int BLOCKED_BYTES = 4 * Long.BYTES + Integer.BYTES;

  /**
   * The keys of one partition that wait for one coordinator, so long that their requests fail.
   *
   * @param ageMillis about how long this node has had the oldest intent
   * @param sample some of the keys that the caller may read; each fills its buffer
   */
  public record Blocked(
      long group, long coordinator, long keys, long ageMillis, List<ByteBuffer> sample) {}

  int bytes() {
    int bytes = FIXED_BYTES;
    for (Blocked row : blocked) {
      bytes += BLOCKED_BYTES;
      for (ByteBuffer key : row.sample) {
        bytes += Integer.BYTES + key.capacity();
      }
    }
    return bytes;
  }

  void encode(ByteBuffer out) {
    out.putLong(committed).putLong(conflicts).putInt(blocked.size());
    for (Blocked row : blocked) {
      out.putLong(row.group).putLong(row.coordinator).putLong(row.keys).putLong(row.ageMillis);
      out.putInt(row.sample.size());
      row.sample.forEach(key -> CorruptRange.putKey(out, key));
    }
  }

  static TxnReport decode(ByteBuffer in) {
    return in.remaining() < FIXED_BYTES
        ? NONE
        : new TxnReport(in.getLong(), in.getLong(), rows(in));
  }

  private static List<Blocked> rows(ByteBuffer in) {
    List<Blocked> rows = new ArrayList<>();
    for (int left = in.getInt(); left != 0; left--) {
      rows.add(new Blocked(in.getLong(), in.getLong(), in.getLong(), in.getLong(), keys(in)));
    }
    return rows;
  }

  private static List<ByteBuffer> keys(ByteBuffer in) {
    List<ByteBuffer> keys = new ArrayList<>();
    for (int left = in.getInt(); left != 0; left--) {
      keys.add(CorruptRange.getKey(in));
    }
    return keys;
  }
}
