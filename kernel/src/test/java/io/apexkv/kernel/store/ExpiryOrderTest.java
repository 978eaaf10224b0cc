package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** An engine's order of expiry is that of a sorted map, whatever replaces or removes its items. */
class ExpiryOrderTest {

  private static final int KEYS = 100;

  private final Slabs slabs = new Slabs(new HeapMemory(64 << 10, 32));
  private final MemoryEngine engine = new MemoryEngine(slabs, 1024, 1);

  /** Expiry time by key. */
  private final TreeMap<Integer, Long> model = new TreeMap<>();

  @Test
  void itAgreesWithAModel() {
    Prng prng = new Prng(16);
    ByteBuffer item = ByteBuffer.allocate(200);
    for (int step = 0; step < 20_000; step++) {
      int number = (int) prng.below(KEYS);
      ByteBuffer key = ByteBuffer.wrap(new byte[] {(byte) number});
      long hash = engine.hash(key, 0, 1);
      int valueLength = (int) prng.below(40);
      model.remove(number);
      switch ((int) prng.below(6)) {
        case 0 -> engine.delete(hash, key, 0, 1);
        case 1 -> engine.put(hash, key, 0, 1, item, 0, valueLength, 1);
        default -> {
          long expiresAtMillis = 1 + prng.below(30);
          Items.begin(item, 0, key, 0, 1, valueLength);
          Items.setHistory(item, 0, 1, 1);
          Items.setExpiry(item, 0, expiresAtMillis);
          engine.store(hash, item, 0);
          model.put(number, expiresAtMillis);
        }
      }
      assertOrder();
    }
    while (!engine.clear()) {}
    assertEquals(Items.NEVER, engine.firstExpiryMillis());
  }

  private void assertOrder() {
    List<Long> expected =
        model.entrySet().stream()
            .map(key -> key.getValue() * KEYS + key.getKey())
            .sorted()
            .toList();
    List<Long> found = new ArrayList<>();
    ValueRef value = new ValueRef();
    for (boolean more = engine.firstToExpire(value); more; more = engine.nextToExpire(value)) {
      found.add(value.expiresAtMillis() * KEYS + value.buffer().get(value.keyOffset()));
    }
    assertEquals(expected, found);
    assertEquals(
        found.isEmpty() ? Items.NEVER : found.getFirst() / KEYS, engine.firstExpiryMillis());
  }
}
