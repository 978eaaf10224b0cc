package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** The digest by which tests and the simulator compare the contents of replicas. */
class DigestingEngineTest {

  private static final int CHUNK_BYTES = 64 << 10;

  private final DigestingEngine one = engine(42);
  private final DigestingEngine two = engine(99);

  @Property(tries = 100)
  void theDigestDependsOnTheContentsAlone(@ForAll long seed) {
    Prng prng = new Prng(seed);
    DigestingEngine straight = engine(prng.next());
    DigestingEngine devious = engine(prng.next());
    for (int key = 0; key < 100; key++) {
      put(straight, key, 3L * key, 10 + key);
      put(straight, key, 3L * key, 200 + key);
    }
    for (int key = 99; key >= 0; key--) {
      long passing = 1000 + prng.below(50);
      put(devious, key, prng.next(), 10 + key);
      put(devious, passing, prng.next(), 11);
      assertNotEquals(straight.digest(), devious.digest());
      put(devious, key, 3L * key, 200 + key);
      delete(devious, passing);
    }
    assertEquals(straight.digest(), devious.digest());
    assertEquals(straight.bytes(), devious.bytes());
  }

  @Test
  void itTellsKeyFromValueAndOneItemFromAnother() {
    put(one, 1, 2);
    put(two, 2, 1);
    assertNotEquals(one.digest(), two.digest());
    put(one, 3, 4);
    put(two, 3, 4);
    assertNotEquals(one.digest(), two.digest());
    delete(one, 1);
    delete(two, 2);
    assertEquals(one.digest(), two.digest());
    delete(one, 3);
    assertEquals(0, one.digest());
    delete(one, 3);
    assertEquals(0, one.digest(), "the key was absent");
  }

  @Test
  void itTellsWhichValueBelongsToWhichKey() {
    put(one, 1, 3);
    put(one, 2, 4);
    put(two, 1, 4);
    put(two, 2, 3);
    assertNotEquals(one.digest(), two.digest());
  }

  @Test
  void itTellsWhenAKeyWasMadeAndChanged() {
    put(one, 1, 3, 10);
    put(two, 1, 3, 11);
    assertNotEquals(one.digest(), two.digest());
    put(one, 1, 3, 12);
    put(two, 1, 3, 12);
    assertNotEquals(one.digest(), two.digest(), "changed at the same time, made at another");
    delete(one, 1);
    delete(two, 1);
    put(one, 1, 3, 13);
    put(two, 1, 3, 13);
    assertEquals(one.digest(), two.digest());
  }

  private static DigestingEngine engine(long secret) {
    Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES, 5));
    return new DigestingEngine(new MemoryEngine(slabs, 1000, secret));
  }

  private static void put(DigestingEngine engine, long key, long value) {
    put(engine, key, value, 1);
  }

  private static void put(DigestingEngine engine, long key, long value, long index) {
    ByteBuffer bytes = bytesOf(key);
    engine.put(engine.hash(bytes, 0, 8), bytes, 0, 8, bytesOf(value), 0, 8, index);
  }

  private static void delete(DigestingEngine engine, long key) {
    ByteBuffer bytes = bytesOf(key);
    engine.delete(engine.hash(bytes, 0, 8), bytes, 0, 8);
  }

  private static ByteBuffer bytesOf(long number) {
    return ByteBuffer.allocate(8).putLong(0, number);
  }
}
