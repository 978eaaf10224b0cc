package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ValueRef;
import java.nio.ByteBuffer;

/** Encodes tombstones into a reused buffer. Each is valid until the next call. */
final class TombstoneEncoder {
  private final GrowingBuffer bytes = new GrowingBuffer();
  private final ValueRef tombstone = new ValueRef();

  ValueRef of(ByteBuffer key, int keyOffset, int keyLength) {
    bytes.clear();
    bytes.extend(Items.bytes(keyLength, 0));
    Items.putTombstone(bytes.buffer(), 0, key, keyOffset, keyLength);
    tombstone.set(bytes.buffer(), 0);
    return tombstone;
  }

  ValueRef of(ValueRef item) {
    return of(item.buffer(), item.keyOffset(), item.keyLength());
  }
}
