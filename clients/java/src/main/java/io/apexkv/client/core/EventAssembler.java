package io.apexkv.client.core;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ChangeRow;
import io.apexkv.kernel.wire.Operation;
import java.nio.ByteBuffer;

/** Makes events of the bytes of one watch on one connection. Frames may end inside of a change. */
final class EventAssembler {
  private static final int KEPT_BYTES = 4 << 10;

  private final long group;
  private final boolean hasPrevious;

  /** From its position to its limit: what has come and is no event yet. */
  private ByteBuffer bytes = ByteBuffer.allocate(0);

  private int lastBytes;
  private boolean isBroken;

  EventAssembler(long group, boolean hasPrevious) {
    this.group = group;
    this.hasPrevious = hasPrevious;
  }

  /** More bytes have come. */
  void add(ByteBuffer buffer, int offset, int length) {
    int end = bytes.limit();
    if (bytes.capacity() - end < length) {
      end = bytes.remaining();
      bytes =
          bytes.capacity() - end >= length
              ? bytes.compact().flip()
              : ByteBuffer.allocate(2 * end + length).put(bytes).flip();
    }
    bytes.limit(end + length).put(end, buffer, offset, length);
  }

  /** Whether the bytes were no changes. */
  boolean isBroken() {
    return isBroken;
  }

  /** How much of the next event has come. */
  int partBytes() {
    return bytes.remaining();
  }

  /** The length of the last event on the wire. */
  int lastBytes() {
    return lastBytes;
  }

  /** The next event; null if more bytes must come, or if it {@link #isBroken}. */
  @Nullable
  WatchEvent next() {
    int row = bytes.position();
    int end = behindString(row + ChangeRow.KEY_LENGTH, Operation.MAX_KEY_BYTES);
    end = end < 0 ? end : behindString(end, ClientRequest.MAX_VALUE_BYTES);
    end = end < 0 || !hasPrevious ? end : behindString(end + 8, ClientRequest.MAX_VALUE_BYTES);
    if (end < 0) {
      if (bytes.capacity() > KEPT_BYTES + 4 * bytes.remaining()) {
        bytes = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
      }
      return null;
    }
    lastBytes = end - row;
    long version = bytes.getLong();
    WatchEvent.Kind kind =
        switch (bytes.get()) {
          case ChangeRow.PUT -> WatchEvent.Kind.PUT;
          case ChangeRow.DELETED -> WatchEvent.Kind.DELETED;
          case ChangeRow.EXPIRED -> WatchEvent.Kind.EXPIRED;
          default -> null;
        };
    byte[] key = string();
    byte[] value = string();
    long previousVersion = hasPrevious ? bytes.getLong() : 0;
    byte[] previous = hasPrevious ? string() : null;
    isBroken |= kind == null;
    return kind == null
        ? null
        : new WatchEvent(
            kind,
            group,
            version,
            key,
            value,
            previousVersion,
            previousVersion == 0 ? null : previous);
  }

  /** Where a string ends; -1 if not all of it has come, or if it is too long. */
  private int behindString(int at, int mostBytes) {
    if (at + 4 > bytes.limit()) {
      return -1;
    }
    int length = bytes.getInt(at);
    isBroken |= length < 0 || length > mostBytes;
    return isBroken || at + 4 + length > bytes.limit() ? -1 : at + 4 + length;
  }

  private byte[] string() {
    byte[] string = new byte[bytes.getInt()];
    bytes.get(string);
    return string;
  }
}
