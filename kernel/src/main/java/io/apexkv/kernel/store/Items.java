package io.apexkv.kernel.store;

import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.wire.LockQueue;
import java.nio.ByteBuffer;

/**
 * How an item, a key with its value, lies in its slot, and in a snapshot.
 *
 * <pre>
 *   flags u3, keyLength u13 · valueLength u32 · created u64 · changed u64 · key · value
 *   lease u64, only with flag 2 · expiresAtMillis u64, only with flag 1
 * </pre>
 *
 * <p>{@code created} is the index of the log entry that made the key, {@code changed} that of the
 * last one that set its value. The expiry time stands last, so that key and value have the same
 * place with and without it. A key that belongs to a lease has the {@link LeaseEnd} of that lease
 * there.
 *
 * <p>Flag 4 comes only alone, in a group that has tables. Without a value the item is a
 * <i>tombstone</i>: its key is deleted. With one it is a <i>row</i>, which is no key at all.
 *
 * <p>In the result of a read, flag 4 marks a <i>truncated</i> item instead. Its value is the first
 * {@link #VALUE_PREFIX_BYTES} bytes, and then the full length as a u32. It is never stored.
 */
public final class Items {

  /** The longest key, in bytes. */
  public static final int MAX_KEY_BYTES = 4096;

  /** What stands before the key: {@link #bytes(ByteBuffer, int)} needs no more of an item. */
  public static final int HEADER_BYTES = 22;

  /** The part of its value that a truncated item keeps. It covers the kernel's value headers. */
  public static final int VALUE_PREFIX_BYTES = 128;

  static final int TRUNCATED_VALUE_BYTES = VALUE_PREFIX_BYTES + Integer.BYTES;

  /** The expiry time of a key that has none. */
  public static final long NEVER = Long.MAX_VALUE;

  /** What an expiry time adds to the slot of an item. */
  public static final int EXPIRY_SLOT_BYTES = Long.BYTES + ItemTreap.LINK_BYTES;

  /** The lease of a key that belongs to none. */
  public static final long NO_LEASE = 0;

  /** What a lease adds to that. */
  public static final int LEASE_SLOT_BYTES = Long.BYTES + ItemTreap.LINK_BYTES;

  /** The same on all nodes, unlike the secret of a table: replicas compare their digests. */
  private static final long DIGEST_SEED = 0x4170_6578_4B56_0001L;

  private static final int KEY_LENGTH_MASK = 0x1FFF;
  private static final int EXPIRES = 0x2000;
  private static final int LEASED = 0x4000;
  private static final int NO_KEY = 0x8000;
  private static final int VALUE_LENGTH = 2;
  private static final int CREATED = 6;
  private static final int CHANGED = 14;

  private Items() {}

  /** The length of an item with a key and a value of these lengths, and no expiry time. */
  public static int bytes(int keyLength, int valueLength) {
    return HEADER_BYTES + keyLength + valueLength;
  }

  /** The length of the item that begins at an offset. */
  public static int bytes(ByteBuffer buffer, int item) {
    int lastBytes = lastFields(buffer, item) * Long.BYTES;
    return bytes(keyLength(buffer, item), valueLength(buffer, item)) + lastBytes;
  }

  /** How many fields follow the value. */
  private static int lastFields(ByteBuffer buffer, int item) {
    return Integer.bitCount(buffer.getShort(item) & (EXPIRES | LEASED));
  }

  /** The length of the longest item whose value has this length. */
  public static int longestBytes(int valueLength) {
    return bytes(MAX_KEY_BYTES, valueLength) + 2 * Long.BYTES;
  }

  /** Whether a later version wrote the item. Then not even its length is known. */
  public static boolean hasUnknownFlags(ByteBuffer buffer, int item) {
    int flags = buffer.getChar(item) & ~KEY_LENGTH_MASK;
    return flags != 0 && flags != EXPIRES && flags != (EXPIRES | LEASED) && flags != NO_KEY;
  }

  public static boolean isTombstone(ByteBuffer buffer, int item) {
    return (buffer.getShort(item) & NO_KEY) != 0 && valueLength(buffer, item) == 0;
  }

  public static boolean isRow(ByteBuffer buffer, int item) {
    return (buffer.getShort(item) & NO_KEY) != 0 && valueLength(buffer, item) != 0;
  }

  /** Writes the tombstone of a key, which may be that of the item in its place. */
  public static void putTombstone(
      ByteBuffer buffer, int item, ByteBuffer key, int keyOffset, int keyLength) {
    begin(buffer, item, key, keyOffset, keyLength, 0);
    setHistory(buffer, item, 0, 0);
    buffer.putShort(item, (short) (keyLength | NO_KEY));
  }

  /** Writes the lengths of a row, and its key, which fills a buffer. */
  public static void beginRow(ByteBuffer buffer, int item, ByteBuffer key, int valueLength) {
    begin(buffer, item, key, 0, key.capacity(), valueLength);
    buffer.putShort(item, (short) (key.capacity() | NO_KEY));
  }

  /** The length of the key of the item that begins at an offset. */
  public static int keyLength(ByteBuffer buffer, int item) {
    return buffer.getShort(item) & KEY_LENGTH_MASK;
  }

  /** The length of its value. */
  public static int valueLength(ByteBuffer buffer, int item) {
    return buffer.getInt(item + VALUE_LENGTH);
  }

  /** The index of the log entry that made the key. */
  public static long created(ByteBuffer buffer, int item) {
    return buffer.getLong(item + CREATED);
  }

  /** The index of the one that last set its value: the key's version. */
  public static long changed(ByteBuffer buffer, int item) {
    return buffer.getLong(item + CHANGED);
  }

  /** The log time at which the key expires, or {@link #NEVER}. */
  public static long expiresAtMillis(ByteBuffer buffer, int item) {
    long field = expiryField(buffer, item);
    return isLeased(buffer, item) ? LeaseEnd.expiresAtMillis(field) : field;
  }

  /** The same as it is stored: in a lease, that is a {@link LeaseEnd}. */
  static long expiryField(ByteBuffer buffer, int item) {
    return expires(buffer, item) ? buffer.getLong(item + bytes(buffer, item) - Long.BYTES) : NEVER;
  }

  static boolean expires(ByteBuffer buffer, int item) {
    return (buffer.getShort(item) & EXPIRES) != 0;
  }

  /** The lease that the key belongs to, or {@link #NO_LEASE}. */
  public static long lease(ByteBuffer buffer, int item) {
    return isLeased(buffer, item)
        ? buffer.getLong(item + bytes(buffer, item) - 2 * Long.BYTES)
        : NO_LEASE;
  }

  static boolean isLeased(ByteBuffer buffer, int item) {
    return (buffer.getShort(item) & LEASED) != 0;
  }

  static boolean isRenewable(ByteBuffer buffer, int item) {
    return isLeased(buffer, item)
        || (expires(buffer, item)
            && LockQueue.hasForm(buffer, valueOffset(buffer, item), valueLength(buffer, item)));
  }

  /** Ends an item that was begun before the length of its value was known. */
  public static void setValueLength(ByteBuffer buffer, int item, int valueLength) {
    buffer.putInt(item + VALUE_LENGTH, valueLength);
  }

  /** The copy of an item was made without its value. */
  public static void dropValue(ByteBuffer buffer, int item) {
    if (isTruncated(buffer, item)) {
      buffer.putShort(item, (short) (buffer.getShort(item) & ~NO_KEY));
    }
    buffer.putInt(item + VALUE_LENGTH, 0);
  }

  static boolean isTruncated(ByteBuffer buffer, int item) {
    return isRow(buffer, item);
  }

  /** Turns the copy of an item's start into a truncated item. */
  static void truncate(ByteBuffer buffer, int item) {
    buffer.putInt(valueOffset(buffer, item) + VALUE_PREFIX_BYTES, valueLength(buffer, item));
    buffer.putInt(item + VALUE_LENGTH, TRUNCATED_VALUE_BYTES);
    buffer.putShort(item, (short) (buffer.getShort(item) | NO_KEY));
  }

  /** Where in the buffer the item's value begins. */
  public static int valueOffset(ByteBuffer buffer, int item) {
    return item + HEADER_BYTES + keyLength(buffer, item);
  }

  /**
   * What the item that begins at an offset adds to the digest of an engine's contents: see {@link
   * DigestingEngine}.
   */
  public static long digest(ByteBuffer buffer, int item) {
    return Bytes.hash64(buffer, item, bytes(buffer, item), DIGEST_SEED);
  }

  /** Writes the key and the lengths of an item. */
  public static void begin(
      ByteBuffer buffer, int item, ByteBuffer key, int keyOffset, int keyLength, int valueLength) {
    writeKey(buffer, item, 0, key, keyOffset, keyLength);
    buffer.putInt(item + VALUE_LENGTH, valueLength);
  }

  /** Gives an item that was just begun an expiry time, unless that is {@link #NEVER}. */
  public static void setExpiry(ByteBuffer buffer, int item, long expiresAtMillis) {
    if (expiresAtMillis != NEVER) {
      buffer.putLong(item + bytes(buffer, item), expiresAtMillis);
      buffer.putShort(item, (short) (keyLength(buffer, item) | EXPIRES));
    }
  }

  /** Lets an item that was just begun belong to a lease, which ends at a time. */
  public static void setLease(ByteBuffer buffer, int item, long lease, long expiresAtMillis) {
    buffer.putLong(item + bytes(buffer, item), lease);
    buffer.putShort(item, (short) (keyLength(buffer, item) | EXPIRES | LEASED));
    replaceExpiry(buffer, item, expiresAtMillis);
  }

  /** Puts an item that has a lease into another one. */
  public static void replaceLease(ByteBuffer buffer, int item, long lease) {
    buffer.putLong(item + bytes(buffer, item) - 2 * Long.BYTES, lease);
  }

  /** Gives an item that has an expiry time another one. */
  static void replaceExpiry(ByteBuffer buffer, int item, long expiresAtMillis) {
    buffer.putLong(item + bytes(buffer, item) - Long.BYTES, expiresAtMillis);
  }

  /** What the item that begins at an offset needs in memory. */
  public static int slotBytes(ByteBuffer buffer, int item) {
    return bytes(buffer, item) + lastFields(buffer, item) * ItemTreap.LINK_BYTES;
  }

  /** Sets the log indexes of an item. */
  public static void setHistory(ByteBuffer buffer, int item, long created, long changed) {
    buffer.putLong(item + CREATED, created);
    buffer.putLong(item + CHANGED, changed);
  }

  static boolean hasKey(ByteBuffer buffer, int item, ByteBuffer key, int keyOffset, int keyLength) {
    return keyLength(buffer, item) == keyLength
        && Bytes.equal(buffer, item + HEADER_BYTES, key, keyOffset, keyLength);
  }

  static void writeKey(
      ByteBuffer buffer, int item, long created, ByteBuffer key, int keyOffset, int keyLength) {
    buffer.putShort(item, (short) keyLength);
    buffer.putLong(item + CREATED, created);
    Bytes.copy(key, keyOffset, buffer, item + HEADER_BYTES, keyLength);
  }

  /** Writes the value behind the key, which stands there already. It has no expiry time. */
  static void writeValue(
      ByteBuffer buffer,
      int item,
      long changed,
      ByteBuffer value,
      int valueOffset,
      int valueLength) {
    buffer.putShort(item, (short) keyLength(buffer, item));
    buffer.putInt(item + VALUE_LENGTH, valueLength);
    buffer.putLong(item + CHANGED, changed);
    Bytes.copy(value, valueOffset, buffer, valueOffset(buffer, item), valueLength);
  }
}
