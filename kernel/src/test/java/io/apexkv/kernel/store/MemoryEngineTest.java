package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Allocations;
import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class MemoryEngineTest {

  private static final int CHUNK_BYTES = 64 << 10;
  private static final int MAX_VALUE_BYTES = 32 << 10;

  /** Keys collide all the time: some of the hash's bits are left. */
  private static KeyHash weakHash(Prng prng) {
    long bits = new long[] {0, 1, 3L << 62, 0xFL << 60 | 0xF}[(int) prng.below(4)];
    SipHash strong = SipHash.of(prng.next());
    return (key, offset, length) -> strong.of(key, offset, length) & bits;
  }

  @Property(tries = 150)
  void theEngineBehavesLikeASortedMapAlsoWhenMemoryEnds(
      @ForAll long seed, @ForAll @IntRange(max = 2) int doublings) {
    Prng prng = new Prng(seed);
    Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES << doublings, 2 + (int) prng.below(20)));
    KeyHash hash = prng.chance(1, 2) ? weakHash(prng) : SipHash.of(seed);
    MemoryEngine engine = new MemoryEngine(slabs, MAX_VALUE_BYTES, hash);
    MemoryEngine other = new MemoryEngine(slabs, MAX_VALUE_BYTES, seed);
    Map<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
    Map<byte[], Long> created = new TreeMap<>(Arrays::compareUnsigned);
    long keyRange = 1 + prng.below(300);
    for (int step = 0; step < 600; step++) {
      byte[] key = keyOf(prng.below(keyRange));
      if (prng.chance(1, 3)) {
        assertEquals(model.remove(key) != null, delete(engine, key));
        created.remove(key);
      } else {
        byte[] value = bytes(prng, (int) prng.below(1 + (1L << prng.below(16))));
        put(engine, key, value, step);
        model.put(key, value);
        created.putIfAbsent(key, (long) step);
        assertHistory(created.get(key), step, engine, key);
      }
      // A neighbour on the same slabs must neither see nor disturb anything.
      put(other, key, bytes(prng, (int) prng.below(100)), step);
      byte[] probe = keyOf(prng.below(keyRange));
      assertArrayEquals(model.get(probe), get(engine, probe));
      assertEquals(model.size(), engine.size());
      if (step % 50 == 0) {
        assertEquals(model.size(), HashTableTest.entriesOfValidTable(engine.table()));
      }
    }
    long bytes = 0;
    for (Map.Entry<byte[], byte[]> item : model.entrySet()) {
      assertArrayEquals(item.getValue(), get(engine, item.getKey()));
      bytes += item.getKey().length + item.getValue().length;
    }
    assertEquals(bytes, engine.bytes());
    for (MemoryEngine each : List.of(engine, other)) {
      while (!each.clear()) {
        assertTrue(each.size() > 0);
      }
    }
    for (long left = slabs.mostBytes(); left > 0; left -= slabs.largestBytes()) {
      slabs.allocate(slabs.largestBytes());
    }
    assertEquals(0, slabs.overflowBytes(), "every chunk was empty");
  }

  @Test
  void thousandsOfKeysThatCollideAreStored() {
    int keys = 4000;
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 50);
    MemoryEngine colliding =
        new MemoryEngine(new Slabs(memory), MAX_VALUE_BYTES, (key, offset, length) -> 0);
    for (long key = 0; key < keys; key++) {
      put(colliding, keyOf(key), keyOf(-key));
    }
    assertEquals(keys, colliding.size());
    assertArrayEquals(keyOf(-1), get(colliding, keyOf(1)));
    assertArrayEquals(keyOf(1 - keys), get(colliding, keyOf(keys - 1)));
    for (long key = 0; key < keys; key++) {
      assertTrue(delete(colliding, keyOf(key)));
      assertNull(get(colliding, keyOf(key)));
    }
    assertEquals(0, colliding.bytes());
    assertTrue(memory.taken() <= 2, "one chunk for the page, one empty: " + memory.taken());
  }

  @Test
  @org.junit.jupiter.api.Tag("full")
  void deletingEverythingGivesAllMemoryBackRoundAfterRound() {
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 40);
    MemoryEngine engine = new MemoryEngine(new Slabs(memory), MAX_VALUE_BYTES, 3);
    Prng prng = new Prng(11);
    for (int round = 0; round < 40; round++) {
      // Another size each round: a round needs what the one before has left.
      int valueBytes = 1 << prng.below(15);
      long key = 0;
      while (memory.overflow() == 0) {
        put(engine, keyOf(key++), bytes(prng, valueBytes));
      }
      long orderBytes = KeyPageStock.pagesFor(key) * KeyPages.PAGE_BYTES;
      assertTrue(engine.bytes() > (40L * CHUNK_BYTES - orderBytes) / 8, "filled " + engine.bytes());
      assertEquals(key, engine.size());
      for (long again = 0; again < key; again += 3) {
        put(engine, keyOf(again), bytes(prng, valueBytes / 2));
      }
      while (key > 0) {
        assertTrue(delete(engine, keyOf(--key)));
      }
      assertEquals(0, engine.bytes());
      assertEquals(0, engine.size());
      assertEquals(1, engine.keyPages().heldPages());
      assertTrue(
          memory.taken() <= 3, "a chunk for each of two pages, one empty: " + memory.taken());
    }
  }

  @Test
  void aWarmEngineAllocatesNothing() {
    MemoryEngine engine = engine(50);
    ByteBuffer key = ByteBuffer.allocateDirect(8);
    ByteBuffer value = ByteBuffer.allocateDirect(1000);
    ValueRef found = new ValueRef();
    long bytes =
        Allocations.bytesOfSecondRun(
            () -> {
              for (int index = 0; index < 100_000; index++) {
                key.putLong(0, index % 2000);
                engine.put(engine.hash(key, 0, 8), key, 0, 8, value, 0, index % 1000, index);
                engine.get(engine.hash(key, 0, 8), key, 0, 8, found);
                key.putLong(0, (index + 1000) % 2000);
                engine.delete(engine.hash(key, 0, 8), key, 0, 8);
              }
            });
    assertTrue(bytes < 10_000, "allocated " + bytes + " bytes");
  }

  @Test
  void extremeLengthsAreStored() {
    MemoryEngine engine = engine(10);
    Prng prng = new Prng(1);
    byte[] longKey = bytes(prng, 4096);
    byte[] longValue = bytes(prng, MAX_VALUE_BYTES);
    put(engine, longKey, longValue);
    put(engine, new byte[0], new byte[0]);
    put(engine, new byte[1], longValue);
    assertArrayEquals(longValue, get(engine, longKey));
    assertArrayEquals(new byte[0], get(engine, new byte[0]));
    assertArrayEquals(longValue, get(engine, new byte[1]));
    assertThrows(InvariantViolation.class, () -> put(engine, new byte[4097], new byte[0]));
    assertThrows(
        InvariantViolation.class, () -> put(engine, longKey, new byte[MAX_VALUE_BYTES + 1]));
  }

  @Test
  void itemsThatDoNotFitInAChunkAreRefusedAtConstruction() {
    Slabs slabs = new Slabs(new HeapMemory(CHUNK_BYTES, 1));
    int fits = CHUNK_BYTES - 4096 - 22 - 16; // with a lease and an expiry time
    byte[] key = new byte[4096];
    MemoryEngine largest = new MemoryEngine(slabs, fits, 0);
    put(largest, key, new byte[fits]);
    assertArrayEquals(new byte[fits], get(largest, key));
    IllegalArgumentException refusal =
        assertThrows(IllegalArgumentException.class, () -> new MemoryEngine(slabs, fits + 1, 0));
    assertEquals(
        "values of up to 61403 bytes do not fit, with a key of 4096 bytes, in one chunk of 65536",
        refusal.getMessage());
    assertThrows(IllegalArgumentException.class, () -> new MemoryEngine(slabs, 1 << 20, 0));
  }

  @Test
  void anEmptyEngineHoldsNoMemoryAndKeysAreAlwaysWithinReach() {
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 10);
    MemoryEngine engine = new MemoryEngine(new Slabs(memory), 1000, 0);
    ByteBuffer key = ByteBuffer.wrap(keyOf(1));
    assertEquals(Engine.READY, engine.prefetch(key, 0, 8));
    assertFalse(engine.get(engine.hash(key, 0, 8), key, 0, 8, new ValueRef()));
    assertFalse(engine.delete(engine.hash(key, 0, 8), key, 0, 8));
    assertEquals(0, memory.taken());
  }

  private static MemoryEngine engine(int chunks) {
    return new MemoryEngine(new Slabs(new HeapMemory(CHUNK_BYTES, chunks)), MAX_VALUE_BYTES, 42);
  }

  private static byte[] keyOf(long number) {
    return ByteBuffer.allocate(8).putLong(number).array();
  }

  private static byte[] bytes(Prng prng, int length) {
    byte[] bytes = new byte[length];
    for (int index = 0; index < length; index++) {
      bytes[index] = (byte) prng.next();
    }
    return bytes;
  }

  /** Offsets that are not zero, and buffers that are longer than the range. */
  private static ByteBuffer shifted(byte[] bytes) {
    return ByteBuffer.allocateDirect(bytes.length + 7).put(3, bytes);
  }

  private static void put(MemoryEngine engine, byte[] key, byte[] value) {
    put(engine, key, value, 1);
  }

  private static void put(MemoryEngine engine, byte[] key, byte[] value, long index) {
    ByteBuffer bytes = shifted(key);
    long hash = engine.hash(bytes, 3, key.length);
    engine.put(hash, bytes, 3, key.length, shifted(value), 3, value.length, index);
  }

  private static boolean delete(MemoryEngine engine, byte[] key) {
    ByteBuffer bytes = shifted(key);
    return engine.delete(engine.hash(bytes, 3, key.length), bytes, 3, key.length);
  }

  private static void assertHistory(long created, long changed, MemoryEngine engine, byte[] key) {
    ValueRef value = new ValueRef();
    ByteBuffer from = shifted(key);
    assertTrue(engine.get(engine.hash(from, 3, key.length), from, 3, key.length, value));
    assertEquals(created, value.created());
    assertEquals(changed, value.changed());
  }

  private static byte @Nullable [] get(MemoryEngine engine, byte[] key) {
    ValueRef value = new ValueRef();
    ByteBuffer from = shifted(key);
    if (!engine.get(engine.hash(from, 3, key.length), from, 3, key.length, value)) {
      return null;
    }
    byte[] bytes = new byte[value.length()];
    value.buffer().get(value.offset(), bytes);
    return bytes;
  }
}
