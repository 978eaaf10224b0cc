package io.apexkv.kernel.quorum;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.KeyspaceFrames;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The frames with which the coordinator of a quorum scan lists a server's keys.
 *
 * <pre>
 *   LIST          id u64 · keyspace u16 · epoch u32 · isBackwards u8 · maxKeys u16
 *                 · maxValueBytes u32 · lower · upper
 *   LIST_ANSWER   id u64 · isServed u8 · end · keys
 * </pre>
 *
 * Each key and bound has a u16 length prefix.
 */
final class KeyListFrames {
  private static final int REQUEST_BYTES = 21;
  private static final int ANSWER_BYTES = 9;

  private KeyListFrames() {}

  /**
   * Asks for the first keys of a range, also for those of tombstones.
   *
   * @param range not empty
   * @param maxValueBytes the list ends with the key whose value reaches this sum
   */
  record Request(long id, int keyspace, int epoch, KeyRange range, int maxKeys, int maxValueBytes) {

    ByteBuffer encode() {
      int bytes = REQUEST_BYTES + bytes(range.lower()) + bytes(range.upper());
      ByteBuffer body = ByteBuffer.allocate(bytes).putLong(id).putChar((char) keyspace);
      body.putInt(epoch).put((byte) (range.isBackwards() ? 1 : 0));
      body.putChar((char) maxKeys).putInt(maxValueBytes);
      return put(put(body, range.lower()), range.upper());
    }

    /** Null if it is malformed. */
    static @Nullable Request decode(ByteBuffer body) {
      if (body.limit() < REQUEST_BYTES) {
        return null;
      }
      byte[] lower = string(body.position(REQUEST_BYTES));
      byte[] upper = string(body);
      if (lower == null || upper == null || body.hasRemaining()) {
        return null;
      }
      KeyRange range = new KeyRange(lower, upper, body.get(14) != 0);
      int maxKeys = body.getChar(15);
      int maxValueBytes = body.getInt(17);
      return range.isEmpty() || maxKeys == 0 || maxValueBytes <= 0
          ? null
          : new Request(
              body.getLong(0), body.getChar(8), body.getInt(10), range, maxKeys, maxValueBytes);
    }
  }

  /**
   * All keys that a server has, from the start of the range up to a bound.
   *
   * @param isServed false if the server does not serve the keyspace in that epoch
   * @param end that bound; empty if it is the end of the range
   */
  @SuppressWarnings("ArrayRecordComponent") // answers are never compared
  record Answer(long id, boolean isServed, byte[] end, List<byte[]> keys) {

    ByteBuffer encode() {
      int bytes = ANSWER_BYTES + bytes(end);
      for (byte[] key : keys) {
        bytes += bytes(key);
      }
      ByteBuffer body = ByteBuffer.allocate(bytes).putLong(id).put((byte) (isServed ? 1 : 0));
      put(body, end);
      keys.forEach(key -> put(body, key));
      return body;
    }

    /** Null if it is malformed. */
    static @Nullable Answer decode(ByteBuffer body) {
      byte[] end = body.limit() < ANSWER_BYTES ? null : string(body.position(ANSWER_BYTES));
      if (end == null) {
        return null;
      }
      List<byte[]> keys = new ArrayList<>();
      while (body.hasRemaining()) {
        byte[] key = string(body);
        if (key == null || key.length == 0 || key.length > KeyspaceFrames.MAX_KEY_BYTES) {
          return null;
        }
        keys.add(key);
      }
      return new Answer(body.getLong(0), body.get(8) != 0, end, keys);
    }
  }

  /** The encoded size of a key or bound. */
  static int bytes(byte[] string) {
    return Character.BYTES + string.length;
  }

  private static ByteBuffer put(ByteBuffer body, byte[] string) {
    return body.putChar((char) string.length).put(string);
  }

  private static byte @Nullable [] string(ByteBuffer body) {
    int length = body.remaining() < Character.BYTES ? -1 : body.getChar();
    if (length < 0 || length > Math.min(body.remaining(), Limits.MAX_KEY_BYTES)) {
      return null;
    }
    byte[] string = new byte[length];
    body.get(string);
    return string;
  }
}
