package io.apexkv.kernel.quorum.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.store.Items;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LocalItemTest {

  @Test
  void aHintedDeletionIsTakenApart() {
    ByteBuffer key = ByteBuffer.allocate(StoredKey.PREFIX_BYTES + 1);
    StoredKey.putPrefix(key, 0, 7, StoredKey.HINT, 300);
    key.put(StoredKey.PREFIX_BYTES, (byte) 'k');
    ByteBuffer buffer = ByteBuffer.allocate(100);
    Items.begin(buffer, 8, key, 0, key.capacity(), RegisterOp.ORIGIN_BYTES);
    Items.setHistory(buffer, 8, 1, Stamp.time(1234));
    buffer.putInt(Items.valueOffset(buffer, 8), Stamp.origin(2, 0, true));

    LocalItem item = new LocalItem(buffer, 8);
    assertEquals(7, item.keyspace());
    assertEquals(LocalItem.Purpose.HINT, item.purpose());
    assertArrayEquals(new byte[] {'k'}, item.key());
    assertEquals(1234, item.writtenMillis());
    assertTrue(item.isTombstone());
    assertEquals(0, item.valueBytes());
  }
}
