package io.apexkv.kernel.store.table;

import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Makes the tombstones of keys. Each is valid until the next one is made. */
final class Tombstone {
  private final GrowingBuffer bytes = new GrowingBuffer();
  private final ValueRef made = new ValueRef();

  ValueRef of(ByteBuffer key, int keyOffset, int keyLength) {
    bytes.clear();
    bytes.extend(Items.bytes(keyLength, 0));
    Items.putTombstone(bytes.buffer(), 0, key, keyOffset, keyLength);
    made.set(bytes.buffer(), 0);
    return made;
  }

  ValueRef of(ValueRef item) {
    return of(item.buffer(), item.keyOffset(), item.keyLength());
  }
}
