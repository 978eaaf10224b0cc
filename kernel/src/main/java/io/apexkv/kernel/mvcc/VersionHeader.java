package io.apexkv.kernel.mvcc;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import java.nio.ByteBuffer;

/**
 * The metadata of one version of a key. Heads and changes start with it.
 *
 * <p>The n-th version points to its predecessor. Its skip pointer leads to version n without the
 * lowest set bit, as in a Fenwick tree. So any older version is found in about log² n steps.
 */
final class VersionHeader {

  static final int BYTES = 64;

  private static final int WRITES_AT = 44;
  private static final int LEASE_AT = 52;
  private static final int VALUE_BYTES_AT = 60;
  private static final int MAX_PREFETCH_BYTES = 32 << 10;

  final ChangeId id = new ChangeId();
  final ChangeId previous = new ChangeId();
  final ChangeId skip = new ChangeId();
  long created;

  /**
   * etcd's {@code version}: the writes since the key's creation. 0 for a tombstone or no version.
   */
  long writes;

  long lease;
  int valueBytes;

  /** Whether the value is in the item of the change. Its length is then stored as a complement. */
  boolean isInline;

  boolean isLive() {
    return writes != 0;
  }

  /** Whether a head or a change is no tombstone. */
  static boolean isLive(ValueRef item) {
    return item.buffer().getLong(item.offset() + WRITES_AT) != 0;
  }

  static boolean isLeased(ValueRef item) {
    return item.buffer().getLong(item.offset() + LEASE_AT) != 0;
  }

  /** Whether it is a write or deletion of a key that existed. */
  boolean replacesLive() {
    return writes != 1;
  }

  /** Whether it has a value worth prefetching. Many large values would far exceed one page. */
  boolean hasSmallValue() {
    return valueBytes > 0 && valueBytes <= MAX_PREFETCH_BYTES;
  }

  void set(long newCreated, long newWrites, long newLease, int newValueBytes) {
    created = newCreated;
    writes = newWrites;
    lease = newLease;
    valueBytes = newValueBytes;
  }

  /** Decodes the header of an item. Null stands for no version. */
  void read(@Nullable ValueRef item) {
    if (item == null) {
      id.set(0, 0);
      set(0, 0, 0, 0);
      isInline = false;
      return;
    }
    ByteBuffer from = item.buffer();
    int at = item.offset();
    id.read(from, at);
    previous.read(from, at + 12);
    skip.read(from, at + 24);
    int stored = from.getInt(at + VALUE_BYTES_AT);
    set(
        from.getLong(at + 36),
        from.getLong(at + WRITES_AT),
        from.getLong(at + LEASE_AT),
        Math.max(stored, ~stored));
    isInline = stored < 0;
  }

  ByteBuffer write(ByteBuffer out) {
    id.write(out);
    previous.write(out);
    skip.write(out);
    return out.putLong(created)
        .putLong(writes)
        .putLong(lease)
        .putInt(isInline ? ~valueBytes : valueBytes);
  }

  /** Points at the user key of a change, which follows the header. */
  static ByteRange keyOfChange(ValueRef change, ByteRange key) {
    int inlineBytes = Math.max(0, ~change.buffer().getInt(change.offset() + VALUE_BYTES_AT));
    return key.set(change.buffer(), change.offset() + BYTES, change.length() - BYTES - inlineBytes);
  }

  /** Points at the part of its value that an item {@linkplain MvccKey#part has}. */
  ByteRange partIn(ValueRef item, ByteRange part) {
    int bytes = isInline ? valueBytes : item.length();
    return part.set(item.buffer(), item.offset() + item.length() - bytes, bytes);
  }
}
