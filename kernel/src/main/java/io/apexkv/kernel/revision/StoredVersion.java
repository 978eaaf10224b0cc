package io.apexkv.kernel.revision;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.wire.ByteRange;
import java.nio.ByteBuffer;

/**
 * A version without its key and value. The items of heads and of changes begin with one.
 *
 * <p>The n-th version of a key names the one before it, and the one whose number is n without its
 * lowest bit, as in a Fenwick tree. So any older one is found in about log² n steps.
 */
final class StoredVersion {

  static final int BYTES = 64;

  private static final int VALUE_BYTES_AT = 60;

  final VersionPlace place = new VersionPlace();
  final VersionPlace previous = new VersionPlace();
  final VersionPlace shortcut = new VersionPlace();
  long created;

  /** 0 for a deletion, and if there is no version. */
  long writes;

  long lease;
  int valueBytes;

  /** Whether the value is in the item of the change. Its length is then stored as a complement. */
  boolean isInline;

  boolean isLive() {
    return writes != 0;
  }

  void set(long newCreated, long newWrites, long newLease, int newValueBytes) {
    created = newCreated;
    writes = newWrites;
    lease = newLease;
    valueBytes = newValueBytes;
  }

  /** Becomes that of an item, or none. */
  void read(@Nullable ValueRef item) {
    if (item == null) {
      place.set(0, 0);
      set(0, 0, 0, 0);
      isInline = false;
      return;
    }
    ByteBuffer from = item.buffer();
    int at = item.offset();
    place.read(from, at);
    previous.read(from, at + 12);
    shortcut.read(from, at + 24);
    int stored = from.getInt(at + VALUE_BYTES_AT);
    set(
        from.getLong(at + 36),
        from.getLong(at + 44),
        from.getLong(at + 52),
        Math.max(stored, ~stored));
    isInline = stored < 0;
  }

  ByteBuffer write(ByteBuffer out) {
    place.write(out);
    previous.write(out);
    shortcut.write(out);
    return out.putLong(created)
        .putLong(writes)
        .putLong(lease)
        .putInt(isInline ? ~valueBytes : valueBytes);
  }

  /** Points at the key that the item of a change has behind its version. */
  static ByteRange keyOfChange(ValueRef change, ByteRange key) {
    int inlineBytes = Math.max(0, ~change.buffer().getInt(change.offset() + VALUE_BYTES_AT));
    return key.set(change.buffer(), change.offset() + BYTES, change.length() - BYTES - inlineBytes);
  }

  /** Points at the part of its value that an item {@linkplain ItemKey#part has}. */
  ByteRange partIn(ValueRef item, ByteRange part) {
    int bytes = isInline ? valueBytes : item.length();
    return part.set(item.buffer(), item.offset() + item.length() - bytes, bytes);
  }
}
