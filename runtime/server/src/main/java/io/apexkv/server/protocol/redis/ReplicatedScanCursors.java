package io.apexkv.server.protocol.redis;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.server.protocol.redis.ScanCursors.Cursor;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Replicates Redis SCAN cursors in {@link HiddenKeys}, so that they work on every node, and after a
 * restart. A scan reuses the same few keys. Each value is
 *
 * <pre>
 *   number u64 · user u32 · partition u32 · the key at which the scan resumes
 * </pre>
 */
final class ReplicatedScanCursors {

  private static final long TTL_MILLIS = 600_000;

  /** How long SCAN skips storing cursors after a failure. */
  private static final long BACKOFF_MILLIS = 10_000;

  private static final int PARTITION = Long.BYTES + Integer.BYTES;
  private static final int FROM = PARTITION + Integer.BYTES;

  private final RedisPort port;
  private boolean hasFailed;
  private long failedMillis;

  ReplicatedScanCursors(RedisPort port) {
    this.port = port;
  }

  private RedisWords keyOf(long number) {
    HiddenKeys names = port.hiddenKeys(port.placement.groupAt(0));
    return RedisWords.copyOf(names.name(HiddenKeys.CURSOR, ScanCursors.placeOf(number)));
  }

  /** Sends the request that stores a cursor; false if that is not possible now. */
  boolean store(Cursor cursor, Conversation conversation) {
    hasFailed &= Math.abs(port.wallMillis.getAsLong() - failedMillis) < BACKOFF_MILLIS;
    if (hasFailed) {
      return false;
    }
    ByteBuffer value = ByteBuffer.allocate(FROM + cursor.from().length);
    value
        .putLong(cursor.number())
        .putInt(cursor.user())
        .putInt(cursor.partition())
        .put(cursor.from());
    port.plan.beginAlone();
    RedisWords key = keyOf(cursor.number());
    port.plan.then(ClauseKind.PUT, key, 0, TTL_MILLIS, value.array());
    port.plan.build(port.frame);
    conversation.requestInDefault();
    return true;
  }

  /**
   * Handles the response to {@link #store}. After a failure, the cursor still works on this node.
   */
  void stored(AnswerReader answer) {
    if (answer.isFailure()) {
      hasFailed = true;
      failedMillis = port.wallMillis.getAsLong();
    }
  }

  /** Sends the request that reads a cursor. */
  void ask(long number, Conversation conversation) {
    port.frame.begin(ClientCommand.GET).putString(keyOf(number), 0);
    conversation.requestInDefault();
  }

  /** The cursor in the answer to {@link #ask}; null if it is gone. */
  static @Nullable Cursor read(long number, AnswerReader answer) {
    byte[] value = answer.next() && answer.isFound() ? answer.value() : new byte[0];
    ByteBuffer fields = ByteBuffer.wrap(value);
    if (value.length < FROM || value.length > FROM + RequestFrame.MOST_KEY_BYTES) {
      return null;
    }
    return fields.getLong(0) == number && fields.getInt(PARTITION) >= 0
        ? new Cursor(
            number,
            fields.getInt(Long.BYTES),
            fields.getInt(PARTITION),
            Arrays.copyOfRange(value, FROM, value.length))
        : null;
  }
}
