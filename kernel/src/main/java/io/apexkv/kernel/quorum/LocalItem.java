package io.apexkv.kernel.quorum;

import io.apexkv.kernel.store.Items;
import java.nio.ByteBuffer;

/** An item in a snapshot of the local group, for tools that explain files. */
public record LocalItem(ByteBuffer buffer, int item) {
  /** What an item is to its server. */
  public enum Purpose {
    COPY,
    HINT,
    /** What the server knows of a keyspace. Such an item has no write. */
    NOTE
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
