package io.apexkv.kernel.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.ManifestHeader;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnreadKeysTest {

  private static final int KEYS = 50_000;

  @ParameterizedTest
  @CsvSource({"100, 0", "500, 100", "1000, 4000", "20000, 50000"})
  void allLostKeysMatchAndNoReadKeyDoes(int lost, int maxFalsePositives) {
    ByteBuffer row = ByteBuffer.allocate(ManifestHeader.BYTES);
    ManifestHeader.put(row, 0, 0, 0);
    KeyFilterBuilder builder = new KeyFilterBuilder();
    builder.setFirstItem(0);
    builder.scan(row, 0, row.capacity());
    for (int key = 0; key < KEYS; key++) {
      ByteBuffer item = item(key).buffer();
      int split = key % item.capacity();
      builder.scan(item, 0, split);
      builder.scan(item, split, item.capacity() - split);
    }
    ByteBuffer block = ByteBuffer.allocate(Sectors.BLOCK_BYTES);
    builder.filter.encode(block);
    UnreadKeys unread = new UnreadKeys(CountingKeyFilter.decode(block), KEYS + 1);
    unread.markRead(row, 0);
    for (int key = lost; key < KEYS; key++) {
      unread.markRead(item(key).buffer(), 0);
    }
    Predicate<ValueRef> matcher = unread.matcher(/* lacksTables= */ false);
    int falsePositives = 0;
    for (int key = 0; key < KEYS; key++) {
      assertEquals(key < lost, matcher.test(item(key)));
      falsePositives += matcher.test(item(KEYS + key)) ? 1 : 0;
    }
    assertTrue(falsePositives <= maxFalsePositives, falsePositives + " false positives");
  }

  private static ValueRef item(int key) {
    ByteBuffer buffer = ByteBuffer.allocate(Items.bytes(Integer.BYTES, 3));
    buffer.putShort(0, (short) Integer.BYTES).putInt(Items.HEADER_BYTES, key);
    Items.setValueLength(buffer, 0, 3);
    ValueRef item = new ValueRef();
    item.set(buffer, 0);
    return item;
  }
}
