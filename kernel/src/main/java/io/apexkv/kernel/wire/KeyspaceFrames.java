package io.apexkv.kernel.wire;

import java.nio.ByteBuffer;

/**
 * The payloads of IN_KEYSPACE and of its answer STAMPED: see {@code
 * docs/reference/wire-protocol.md}.
 *
 * <pre>
 *   IN_KEYSPACE   name · operation u8 (GET, PUT, DEL or SCAN) · that command's payload
 *   STAMPED       time u64 · origin u32 · flags u8 · value (empty without flag 1)
 * </pre>
 *
 * The answer to a SCAN is a PAGE.
 */
public final class KeyspaceFrames {
  /** Longest key of a quorum keyspace: a server stores six bytes before each. */
  public static final int MAX_KEY_BYTES = Operation.MAX_KEY_BYTES - 6;

  /** Flag of STAMPED: a GET has found a value. */
  public static final int FOUND = 1;

  /** Flag of STAMPED: there was no quorum of copies, so the keyspace's promises do not hold. */
  public static final int SLOPPY = 2;

  /** Where the fields of STAMPED begin in its payload. */
  public static final int TIME_AT = 0;

  public static final int ORIGIN_AT = 8;
  public static final int FLAGS_AT = 12;
  public static final int VALUE_LENGTH_AT = 13;
  public static final int VALUE_AT = 17;

  private KeyspaceFrames() {}

  /** Writes the payload of STAMPED up to the bytes of its value. */
  public static void putStamped(
      ByteBuffer buffer, int payload, long time, int origin, int flags, int valueLength) {
    buffer.putLong(payload + TIME_AT, time).putInt(payload + ORIGIN_AT, origin);
    buffer.put(payload + FLAGS_AT, (byte) flags).putInt(payload + VALUE_LENGTH_AT, valueLength);
  }
}
