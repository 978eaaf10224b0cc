package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An engine keeps the expiry time of an item that it loads. */
class ExpiryTimeTest {

  private final DigestingEngine engine =
      new DigestingEngine(new MemoryEngine(new Slabs(new HeapMemory(64 << 10, 8)), 1024, 1));
  private final ByteBuffer key = ByteBuffer.wrap(new byte[] {'k'});
  private final long hash = engine.hash(key, 0, 1);

  /** As docs/reference/disk-format.md describes it. */
  private static ByteBuffer item(long expiresAtMillis) {
    ByteBuffer item = ByteBuffer.allocate(32).putShort((short) 0x2001).putInt(1);
    return item.putLong(5).putLong(6).put(new byte[] {'k', 'v'}).putLong(expiresAtMillis).flip();
  }

  @BeforeEach
  void load() {
    engine.load(item(77), 0, Items.bytes(item(77), 0));
  }

  @Test
  void itIsNoPartOfTheValue() {
    ValueRef value = new ValueRef();
    assertTrue(engine.get(hash, key, 0, 1, value));
    assertEquals(1, value.length());
    assertEquals('v', value.buffer().get(value.offset()));
  }

  @Test
  void sweepsAndTheDigestHaveIt() {
    assertEquals(item(77), swept());
    assertEquals(77, Items.expiresAtMillis(swept(), 0));
    assertNotEquals(Items.digest(item(78), 0), engine.digest());
  }

  /** A value of 9 bytes stays in the item's slot. */
  @ParameterizedTest
  @ValueSource(ints = {1, 9, 500})
  void anotherValueRemovesIt(int valueBytes) {
    engine.put(hash, key, 0, 1, ByteBuffer.allocate(valueBytes), 0, valueBytes, 7);
    assertEquals(Items.NEVER, Items.expiresAtMillis(swept(), 0));
    assertEquals(5, Items.created(swept(), 0));
  }

  /** The only item, which must fit the engine's counts. */
  private ByteBuffer swept() {
    List<ByteBuffer> items = new ArrayList<>();
    engine.beginSweep((buffer, offset, length) -> items.add(buffer.slice(offset, length)));
    assertTrue(engine.sweep(Integer.MAX_VALUE));
    ByteBuffer item = items.getFirst();
    assertEquals(item.remaining(), Items.HEADER_BYTES + engine.bytes());
    assertEquals(Items.digest(item, 0), engine.digest());
    return item;
  }
}
