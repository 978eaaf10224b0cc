package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.base.Bytes;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ResidentKeys;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** A place in the order of the stored keys. It stays valid while they change. */
public final class KeyCursor {
  private final ByteBuffer key = ByteBuffer.allocate(Limits.MAX_KEY_BYTES);
  private int length;

  /** Moves before the first key of a leaf: behind its bare prefix, which is no client's key. */
  public void moveTo(int keyspace, int area, int leaf) {
    StoredKey.putPrefix(key, 0, keyspace, area, leaf);
    length = StoredKey.PREFIX_BYTES;
  }

  /** Moves behind a key. */
  public void moveBehind(ByteBuffer buffer, int offset, int keyLength) {
    Bytes.copy(buffer, offset, key, 0, keyLength);
    length = keyLength;
  }

  public void moveBehind(ValueRef item) {
    moveBehind(item.buffer(), item.keyOffset(), item.keyLength());
  }

  /**
   * Points {@code item} at the first one behind the place; false if there is none. {@link
   * ResidentKeys#step} goes on from there.
   */
  public boolean first(Engine engine, ValueRef item) {
    if (!ResidentKeys.seek(engine, key, length, item)) {
      return false;
    }
    boolean isSame =
        item.keyLength() == length && Bytes.equal(item.buffer(), item.keyOffset(), key, 0, length);
    return !isSame || ResidentKeys.step(engine, false, item);
  }

  /** The key, from the beginning of this buffer. */
  public ByteBuffer key() {
    return key;
  }

  public int length() {
    return length;
  }

  /** Whether an item is in an area of a keyspace. */
  public static boolean isIn(ValueRef item, int keyspace, int area) {
    return StoredKey.keyspace(item.buffer(), item.keyOffset()) == keyspace
        && StoredKey.area(item.buffer(), item.keyOffset()) == area;
  }
}
