package io.apexkv.kernel.wire;

import io.apexkv.kernel.base.Bytes;
import java.nio.ByteBuffer;

/**
 * One change of a key, as a history keeps it and as a watch sends it.
 *
 * <pre>
 *   version u64 · kind u8 · key · value
 *   previousVersion u64 (0: the key was absent) · previous value
 *   created u64 · expiresAtMillis u64
 * </pre>
 *
 * A watch sends the second line only if it was asked to, and never the third. Methods take the
 * offset of the row.
 */
public final class ChangeRow {
  /** Kind: the key got a value. */
  public static final int PUT = 1;

  /** Kind: the key was deleted. The value is empty. */
  public static final int DELETED = 2;

  /** Kind: the key was removed because its time to live was over. The value is empty. */
  public static final int EXPIRED = 3;

  /**
   * Kind: the key kept its value and its previous version, but its TTL changed. Watches skip it.
   */
  public static final int RETIMED = 4;

  /** Where the kind stands in a row. */
  public static final int KIND = 8;

  /** Where the length of the key stands in a row. */
  public static final int KEY_LENGTH = 9;

  /** Where the key begins in a row. */
  public static final int KEY = 13;

  /** Bytes of a whole row besides its key and its two values. */
  public static final int FIXED_BYTES = KEY + 4 + 8 + 4;

  /** Bytes of the third line. */
  public static final int TRAILER_BYTES = 2 * Long.BYTES;

  private ChangeRow() {}

  /** The log index of the entry that made the change. */
  public static long version(ByteBuffer buffer, int row) {
    return buffer.getLong(row);
  }

  /** The length of the key. */
  public static int keyLength(ByteBuffer buffer, int row) {
    return buffer.getInt(row + KEY_LENGTH);
  }

  public static int valueLength(ByteBuffer buffer, int row) {
    return buffer.getInt(row + KEY + keyLength(buffer, row));
  }

  public static boolean isRemoval(ByteBuffer buffer, int row) {
    return buffer.get(row + KIND) == DELETED || buffer.get(row + KIND) == EXPIRED;
  }

  public static long previousVersion(ByteBuffer buffer, int row) {
    return buffer.getLong(row + bytes(buffer, row, false));
  }

  public static long created(ByteBuffer buffer, int row) {
    return buffer.getLong(row + bytes(buffer, row, true));
  }

  public static long expiresAtMillis(ByteBuffer buffer, int row) {
    return buffer.getLong(row + bytes(buffer, row, true) + Long.BYTES);
  }

  /** The length of a whole row, with or without its second line. */
  public static int bytes(ByteBuffer buffer, int row, boolean withPrevious) {
    int value = row + KEY + keyLength(buffer, row);
    int end = value + 4 + buffer.getInt(value);
    return (withPrevious ? end + 12 + buffer.getInt(end + 8) : end) - row;
  }

  /** Writes a string at an offset; returns the offset behind it. */
  public static int putString(ByteBuffer buffer, int at, ByteBuffer text, int offset, int length) {
    buffer.putInt(at, length);
    Bytes.copy(text, offset, buffer, at + 4, length);
    return at + 4 + length;
  }
}
