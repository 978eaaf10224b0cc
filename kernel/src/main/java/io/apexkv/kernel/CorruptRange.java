package io.apexkv.kernel;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * The storage keys {@code [from, to)}, of which a replica can't read some, in a {@link
 * RepairReport}. Each bound fills its buffer, and an empty bound is unlimited.
 *
 * @param isLost whether no replica has an intact copy. Otherwise a repair runs, or waits for a peer
 * @param isBlocked whether the replica's next log entry waits for corrupt data
 */
public record CorruptRange(
    long group, ByteBuffer from, ByteBuffer to, boolean isLost, boolean isBlocked) {

  public CorruptRange {
    from = from.duplicate().clear();
    to = to.duplicate().clear();
  }

  /** The encoded size. */
  public int bytes() {
    return Long.BYTES + 2 * Integer.BYTES + from.capacity() + to.capacity() + 2;
  }

  void encode(ByteBuffer out) {
    putKey(out.putLong(group), from);
    putKey(out, to);
    out.put((byte) (isLost ? 1 : 0)).put((byte) (isBlocked ? 1 : 0));
  }

  static CorruptRange decode(ByteBuffer in) {
    return new CorruptRange(in.getLong(), getKey(in), getKey(in), in.get() != 0, in.get() != 0);
  }

  /** Writes a bound with its length. */
  public static void putKey(ByteBuffer out, ByteBuffer key) {
    out.putInt(key.capacity()).put(key.duplicate().clear());
  }

  /** Reads a bound, or throws {@link BufferUnderflowException}. */
  public static ByteBuffer getKey(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] key = new byte[length];
    in.get(key);
    return ByteBuffer.wrap(key);
  }
}
