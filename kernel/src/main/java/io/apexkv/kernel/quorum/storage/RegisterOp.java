package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/**
 * An operation on one stored key, in its one binary form: the same in frames between servers, and
 * in the log of the local group.
 *
 * <pre>
 *   kind u8 · epoch u32 · time u64 · keyLength u16 · valueLength u32 · key · value
 * </pre>
 *
 * The key is a {@link StoredKey}. The value is the {@link Stamp}'s origin, u32, and then the
 * client's value; so it is stored, too. All but the client's value is the operation's <i>head</i>.
 */
public final class RegisterOp {
  /** What is to be done. Their order is part of the formats. */
  public enum Kind {
    /** A client's write, for a copy. */
    WRITE,
    /** A client's write, for a stand-in. */
    HINT,
    /** A hint on its way to a copy. */
    DELIVERY,
    /** A write that another copy has. */
    REPAIR,
    /** The same for a new copy, which also takes what is older than all forgotten tombstones. */
    FILL,
    /** Removes the key, if it has this stamp. */
    REMOVE,
    /** Sets the keyspace's {@link Note}. Its time is the version of the map. */
    NOTE,
    /** Asks a copy for the key's stamp, and for its value if that is newer than this stamp. */
    READ,
    /** The same of a stand-in. */
    READ_HINT;

    public boolean isRead() {
      return this == READ || this == READ_HINT;
    }

    /** Whether it is a write that a client waits for. */
    public boolean isNew() {
      return this == WRITE || this == HINT;
    }

    public boolean isForStandIn() {
      return this == HINT || this == READ_HINT;
    }
  }

  /** What a stored value has before the client's. */
  public static final int ORIGIN_BYTES = Integer.BYTES;

  /** The time of a READ that wants only the stamp: no value is newer, so no copy sends one. */
  public static final long STAMP_ONLY = Long.MAX_VALUE;

  /** Bytes before the key. */
  static final int FIXED_BYTES = 19;

  /** Bytes of an operation that has no key: just a kind and a stamp. */
  public static final int STAMP_BYTES = FIXED_BYTES + ORIGIN_BYTES;

  public static final int MAX_HEAD_BYTES = STAMP_BYTES + Limits.MAX_KEY_BYTES;

  private static final int EPOCH = 1;
  private static final int TIME = 5;
  private static final int KEY_LENGTH = 13;
  private static final int VALUE_LENGTH = 15;
  private static final Kind[] KINDS = Kind.values();

  private RegisterOp() {}

  public static Kind kind(ByteBuffer buffer, int op) {
    return KINDS[buffer.get(op)];
  }

  /** That of the keyspace's row by which the sender has chosen this server. */
  public static int epoch(ByteBuffer buffer, int op) {
    return buffer.getInt(op + EPOCH);
  }

  public static long time(ByteBuffer buffer, int op) {
    return buffer.getLong(op + TIME);
  }

  public static int origin(ByteBuffer buffer, int op) {
    return buffer.getInt(value(buffer, op));
  }

  /** Where the key begins. */
  public static int key(int op) {
    return op + FIXED_BYTES;
  }

  public static int keyLength(ByteBuffer buffer, int op) {
    return buffer.getChar(op + KEY_LENGTH);
  }

  /** Where the value begins, with the origin. */
  static int value(ByteBuffer buffer, int op) {
    return key(op) + keyLength(buffer, op);
  }

  /** With the origin. */
  public static int valueLength(ByteBuffer buffer, int op) {
    return buffer.getInt(op + VALUE_LENGTH);
  }

  /** Bytes before the client's value. */
  public static int headBytes(ByteBuffer buffer, int op) {
    return STAMP_BYTES + keyLength(buffer, op);
  }

  public static int bytes(ByteBuffer buffer, int op) {
    return FIXED_BYTES + keyLength(buffer, op) + valueLength(buffer, op);
  }

  /** Bytes of the operation that {@link #putItem} writes. */
  public static int bytes(ValueRef item, boolean withValue) {
    return FIXED_BYTES + item.keyLength() + (withValue ? item.length() : ORIGIN_BYTES);
  }

  /** The origin of a stored item. Its time is the item's version. */
  public static int origin(ValueRef item) {
    return item.buffer().getInt(item.offset());
  }

  /** Compares the stamp of an operation with that of an item, as {@link Stamp#compare} does. */
  public static int compare(ByteBuffer buffer, int op, ValueRef item) {
    return Stamp.compare(time(buffer, op), origin(buffer, op), item.changed(), origin(item));
  }

  /** Whether bytes from a peer begin with a whole operation. */
  public static boolean isWhole(ByteBuffer buffer, int op, int available, int maxValueBytes) {
    return available >= STAMP_BYTES
        && (buffer.get(op) & 0xFF) < KINDS.length
        && time(buffer, op) >= 0
        && keyLength(buffer, op) <= Limits.MAX_KEY_BYTES
        && valueLength(buffer, op) >= ORIGIN_BYTES
        && valueLength(buffer, op) <= ORIGIN_BYTES + maxValueBytes
        && bytes(buffer, op) <= available;
  }

  /** Whether a whole operation has a client's key, in the area that its kind is for. */
  public static boolean hasKey(ByteBuffer buffer, int op) {
    int area = kind(buffer, op).isForStandIn() ? StoredKey.HINT : StoredKey.COPY;
    return keyLength(buffer, op) > StoredKey.PREFIX_BYTES
        && StoredKey.area(buffer, key(op)) == area
        && StoredKey.leaf(buffer, key(op)) < StoredKey.LEAVES;
  }

  public static void putKind(ByteBuffer buffer, int op, Kind kind, int epoch) {
    buffer.put(op, (byte) kind.ordinal()).putInt(op + EPOCH, epoch);
  }

  /** Sets the lengths; that of the value is the client's. */
  public static void putLengths(ByteBuffer buffer, int op, int keyLength, int clientValueLength) {
    buffer.putChar(op + KEY_LENGTH, (char) keyLength);
    buffer.putInt(op + VALUE_LENGTH, ORIGIN_BYTES + clientValueLength);
  }

  /** Sets the stamp of an operation that has its lengths. */
  public static void putStamp(ByteBuffer buffer, int op, long time, int origin) {
    buffer.putLong(op + TIME, time).putInt(value(buffer, op), origin);
  }

  /** Writes the READ of a client's key, at the beginning of a buffer. */
  public static void putRead(
      ByteBuffer buffer, int keyspace, byte[] clientKey, boolean needsValue) {
    int at = key(0) + StoredKey.PREFIX_BYTES;
    int leaf = Keyspace.leafOf(buffer.put(at, clientKey), at, clientKey.length);
    putKind(buffer, 0, Kind.READ, 0);
    putLengths(buffer, 0, StoredKey.PREFIX_BYTES + clientKey.length, 0);
    StoredKey.putPrefix(buffer, key(0), keyspace, StoredKey.COPY, leaf);
    putStamp(buffer, 0, needsValue ? 0 : STAMP_ONLY, Stamp.ABSENT);
  }

  /** Whether a READ may be answered with a value. */
  public static boolean needsValue(ByteBuffer buffer, int op) {
    return time(buffer, op) != STAMP_ONLY;
  }

  /** Writes an operation with the key and the stamp of an item; returns its bytes. */
  public static int putItem(
      ByteBuffer buffer, int op, Kind kind, int epoch, ValueRef item, boolean withValue) {
    int bytes = bytes(item, withValue);
    putKind(buffer, op, kind, epoch);
    buffer.putLong(op + TIME, item.changed());
    putLengths(buffer, op, item.keyLength(), bytes - STAMP_BYTES - item.keyLength());
    Bytes.copy(item.buffer(), item.keyOffset(), buffer, key(op), bytes - FIXED_BYTES);
    return bytes;
  }
}
