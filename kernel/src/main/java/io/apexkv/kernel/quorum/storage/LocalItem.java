package io.apexkv.kernel.quorum.storage;

import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.store.Items;
import java.nio.ByteBuffer;

/** An item in a snapshot of the local group, for tools that explain or make files. */
public record LocalItem(ByteBuffer buffer, int item) {
  /** What an item is to its server. */
  public enum Purpose {
    COPY,
    HINT,
    /** What the server knows of a keyspace. Such an item has no write. */
    NOTE
  }

  /** A server's copy of a client's write. It fills its buffer. */
  public static LocalItem copy(int keyspace, byte[] key, byte[] value, long time, int origin) {
    ByteBuffer stored = ByteBuffer.allocate(StoredKey.PREFIX_BYTES + key.length);
    int leaf = Keyspace.leafOf(ByteBuffer.wrap(key), 0, key.length);
    StoredKey.putPrefix(stored.put(StoredKey.PREFIX_BYTES, key), 0, keyspace, StoredKey.COPY, leaf);
    int valueLength = RegisterOp.ORIGIN_BYTES + value.length;
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(stored.capacity(), valueLength));
    Items.begin(item, 0, stored, 0, stored.capacity(), valueLength);
    Items.setHistory(item, 0, time, time);
    int at = Items.valueOffset(item, 0);
    return new LocalItem(item.putInt(at, origin).put(at + RegisterOp.ORIGIN_BYTES, value), 0);
  }

  /** The keyspace's id. */
  public int keyspace() {
    return StoredKey.keyspace(buffer, storedKey());
  }

  public Purpose purpose() {
    return switch (StoredKey.area(buffer, storedKey())) {
      case StoredKey.COPY -> Purpose.COPY;
      case StoredKey.HINT -> Purpose.HINT;
      default -> Purpose.NOTE;
    };
  }

  /** The key as clients know it. */
  public byte[] key() {
    byte[] key = new byte[Items.keyLength(buffer, item) - StoredKey.PREFIX_BYTES];
    buffer.get(storedKey() + StoredKey.PREFIX_BYTES, key);
    return key;
  }

  /** The Unix time of the write's stamp, in milliseconds. */
  public long writtenMillis() {
    return Stamp.millis(Items.changed(buffer, item));
  }

  public boolean isTombstone() {
    return Stamp.isTombstone(buffer.getInt(Items.valueOffset(buffer, item)));
  }

  /** The length of the client's value. */
  public int valueBytes() {
    return Items.valueLength(buffer, item) - RegisterOp.ORIGIN_BYTES;
  }

  private int storedKey() {
    return item + Items.HEADER_BYTES;
  }
}
