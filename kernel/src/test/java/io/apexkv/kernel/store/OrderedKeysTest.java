package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order of an engine's keys, against a sorted map. */
class OrderedKeysTest {

  private static final int CHUNK_BYTES = 64 << 10;

  /** An engine and a sorted map that get the same operations. */
  private static final class Pair {
    final Slabs slabs;
    final MemoryEngine engine;
    final NavigableMap<byte[], Integer> valueLengths = new TreeMap<>(Arrays::compareUnsigned);
    final ValueRef item = new ValueRef();

    Pair(int chunks, KeyHash hash) {
      slabs = new Slabs(new HeapMemory(CHUNK_BYTES, chunks));
      engine = new MemoryEngine(slabs, 1000, hash);
    }

    Pair(int chunks) {
      this(chunks, SipHash.of(1));
    }

    long hash(byte[] key) {
      return engine.hash(ByteBuffer.wrap(key), 0, key.length);
    }

    void put(byte[] key, int valueLength) {
      ByteBuffer value = ByteBuffer.allocate(valueLength);
      engine.put(hash(key), ByteBuffer.wrap(key), 0, key.length, value, 0, valueLength, 1);
      valueLengths.put(key, valueLength);
    }

    /** As a transaction does it. */
    void store(byte[] key, int valueLength) {
      ByteBuffer draft = ByteBuffer.allocate(Items.bytes(key.length, valueLength));
      Items.begin(draft, 0, ByteBuffer.wrap(key), 0, key.length, valueLength);
      engine.store(hash(key), draft, 0);
      valueLengths.put(key, valueLength);
    }

    void delete(byte[] key) {
      boolean wasThere = engine.delete(hash(key), ByteBuffer.wrap(key), 0, key.length);
      assertEquals(valueLengths.remove(key) != null, wasThere);
    }

    /** Walks both from a bound, for so many keys at most. */
    void assertSame(byte[] bound, boolean backwards, int keys) {
      ByteBuffer buffer = ByteBuffer.allocate(bound.length + 3).put(3, bound);
      NavigableMap<byte[], Integer> below =
          bound.length == 0 ? valueLengths : valueLengths.headMap(bound, false);
      Iterator<Map.Entry<byte[], Integer>> expected =
          (backwards ? below.descendingMap() : valueLengths.tailMap(bound, true))
              .entrySet()
              .iterator();
      boolean isFound =
          backwards
              ? engine.lastBefore(buffer, 3, bound.length, item)
              : engine.firstFrom(buffer, 3, bound.length, item);
      for (int i = 0; i < keys && expected.hasNext(); i++) {
        Map.Entry<byte[], Integer> next = expected.next();
        assertTrue(isFound);
        assertArrayEquals(next.getKey(), keyAt(item.buffer(), item.item()));
        assertEquals(next.getValue(), item.length());
        isFound = engine.step(backwards, item);
      }
      assertEquals(expected.hasNext(), isFound);
    }

    /** Checks all keys, and every invariant of the tree; returns its levels. */
    int assertValid() {
      assertSame(new byte[0], false, Integer.MAX_VALUE);
      assertSame(new byte[0], true, Integer.MAX_VALUE);
      long root = engine.order().root();
      if (root == Blocks.NONE) {
        return 0;
      }
      long most = KeyPageStock.pagesFor(engine.size());
      assertTrue(pagesBelow(root, 1) <= most);
      return engine.order().pages().level(root) + 1;
    }

    private int pagesBelow(long page, int least) {
      KeyPages pages = engine.order().pages();
      int count = pages.count(page);
      assertTrue(count >= least && count < KeyPages.FULL, count + " entries");
      int sum = 1;
      for (int i = 0; i < count; i++) {
        long address = pages.item(page, i);
        byte[] key = keyAt(slabs.buffer(address), Blocks.offset(address));
        assertEquals(i, pages.search(page, ByteBuffer.wrap(key), 0, key.length));
        if (pages.level(page) > 0) {
          int leastBelow = count > 2 ? KeySpread.LEAST : KeySpread.LEAST_OF_TWO;
          sum += pagesBelow(pages.target(page, i), leastBelow);
        }
      }
      return sum;
    }

    /** The bytes of all pages of the tree. */
    List<ByteBuffer> image(long page) {
      KeyPages pages = engine.order().pages();
      ByteBuffer copy = ByteBuffer.allocate(KeyPages.PAGE_BYTES);
      copy.put(0, slabs.buffer(page), Blocks.offset(page), KeyPages.PAGE_BYTES);
      List<ByteBuffer> all = new ArrayList<>(List.of(copy));
      for (int i = 0; pages.level(page) > 0 && i < pages.count(page); i++) {
        all.addAll(image(pages.target(page, i)));
      }
      return all;
    }
  }

  private static byte[] keyAt(ByteBuffer buffer, int item) {
    byte[] key = new byte[Items.keyLength(buffer, item)];
    buffer.get(item + Items.HEADER_BYTES, key);
    return key;
  }

  /** So many equal bytes, and then a number. */
  private static byte[] key(int commonBytes, int number) {
    byte[] key = new byte[commonBytes + Integer.BYTES];
    Arrays.fill(key, (byte) 0x9C);
    return ByteBuffer.wrap(key).putInt(commonBytes, number).array();
  }

  /** Keys with one of some stems, and few different bytes: many are prefixes of others. */
  private static byte[] drawn(Prng prng, int[] stems, int mostTailBytes) {
    int stem = stems[(int) prng.below(stems.length)];
    byte[] key = new byte[stem + (int) prng.below(mostTailBytes + 1)];
    Arrays.fill(key, (byte) 'x');
    for (int i = stem; i < key.length; i++) {
      key[i] = new byte[] {0, 1, 'x', (byte) 0xFF}[(int) prng.below(4)];
    }
    return key;
  }

  @Property(tries = 40)
  void theOrderIsThatOfASortedMap(@ForAll long seed) {
    Prng prng = new Prng(seed);
    // With 12 bits of a hash many keys have a twin, and many have none.
    long bits = prng.chance(1, 2) ? -1 : 0xF000_0000_0000_00FFL;
    SipHash strong = SipHash.of(seed);
    Pair pair = new Pair(600, (key, offset, length) -> strong.of(key, offset, length) & bits);
    int[] stems = new int[1 + (int) prng.below(3)];
    Arrays.setAll(stems, i -> new int[] {0, 3, 8, 54, 60, 300}[(int) prng.below(6)]);
    int tailBytes = 6 + (int) prng.below(14);
    for (int phase = 0; phase < 6; phase++) {
      for (long left = prng.below(3000); left > 0; left--) {
        byte[] key = drawn(prng, stems, tailBytes);
        byte[] near = pair.valueLengths.ceilingKey(key);
        if (prng.chance(phase % 2 == 0 ? 1 : 7, 8)) {
          pair.delete(near == null ? key : near);
        } else if (prng.chance(1, 4)) {
          pair.store((near == null || prng.chance(1, 2)) ? key : near, (int) prng.below(100));
        } else {
          pair.put(key, (int) prng.below(100));
        }
        pair.assertSame(drawn(prng, stems, tailBytes), prng.chance(1, 2), 3);
      }
      pair.assertValid();
    }
  }

  @Property(tries = 15)
  void ascendingRunsStayInOrderAmongDeletions(@ForAll long seed) {
    Prng prng = new Prng(seed);
    Pair pair = new Pair(600);
    int runs = 1 + (int) prng.below(5);
    for (int number = 0; number < 6000; number++) {
      int back = prng.chance(1, 20) ? (int) prng.below(8) : 0;
      byte[] key = key(20, Math.max(0, number - back));
      key[11] = (byte) prng.below(runs);
      pair.put(key, 0);
      byte[] earlier = pair.valueLengths.lowerKey(key);
      if (earlier != null && prng.chance(1, 6)) {
        pair.delete(prng.chance(1, 2) ? earlier : pair.valueLengths.firstKey());
      }
      if (number % 1000 == 999) {
        pair.assertValid();
      }
    }
  }

  @Test
  @Tag("full")
  void chosenOrdersLeaveATreeOfThreeLevelsValid() {
    int keys = 70_000;
    List<IntUnaryOperator> orders =
        List.of(
            i -> i,
            i -> keys - 1 - i,
            i -> i % 2 == 0 ? i / 2 : keys - 1 - i / 2,
            i -> (int) (i * 7919L % keys));
    for (int round = 0; round < orders.size(); round++) {
      Pair pair = new Pair(400);
      for (int i = 0; i < keys; i++) {
        pair.put(key(round * 21, orders.get(round).applyAsInt(i)), 0);
      }
      assertEquals(3, pair.assertValid());
      for (int i = 0; i < keys; i++) {
        pair.delete(key(round * 21, orders.get((round + 1) % orders.size()).applyAsInt(i)));
        if (i % 17_000 == 0) {
          pair.assertValid();
        }
      }
      assertEquals(0, pair.assertValid());
      assertEquals(1, pair.engine.keyPages().heldPages());
    }
  }

  @Test
  void theLongestKeysCostTheTreeNoMoreThanShortOnes() {
    Pair pair = new Pair(400);
    int keys = 3000;
    for (int i = 0; i < keys; i++) {
      // Every tenth key leaves the common prefix earlier than all before it.
      pair.put(i % 10 == 0 ? key(4092 - i, -1) : key(4092, i), 0);
    }
    assertEquals(2, pair.assertValid());
    assertEquals(KeyPageStock.pagesFor(keys), pair.engine.keyPages().heldPages());
  }

  @Test
  void aKeyThatComesAndGoesDoesNotSpreadPagesEachTime() {
    Pair pair = new Pair(100);
    for (int keys = 0; keys < 1200; keys++) {
      pair.put(key(0, keys), 0);
      pair.put(key(0, keys + 1), 0);
      pair.delete(key(0, keys + 1));
      List<Integer> shape = shape(pair);
      pair.put(key(0, keys + 1), 0);
      pair.delete(key(0, keys + 1));
      pair.put(key(0, keys + 1), 0);
      shape.set(shape.size() - 1, shape.getLast() + 1);
      assertEquals(shape, shape(pair));
      pair.delete(key(0, keys + 1));
    }
  }

  /** The entries of each leaf, of a tree with one or two levels. */
  private static List<Integer> shape(Pair pair) {
    KeyPages pages = pair.engine.order().pages();
    long root = pair.engine.order().root();
    List<Integer> counts = new ArrayList<>();
    for (int i = 0; i < (pages.level(root) == 0 ? 1 : pages.count(root)); i++) {
      counts.add(pages.count(pages.level(root) == 0 ? root : pages.target(root, i)));
    }
    return counts;
  }

  @Test
  void anOverwriteThatMovesItsItemChangesNoByteOfTheTree() {
    Pair pair = new Pair(100);
    for (int i = 0; i < 2000; i++) {
      pair.put(key(70, i), 0);
    }
    List<ByteBuffer> before = pair.image(pair.engine.order().root());
    for (int i = 0; i < 2000; i++) {
      pair.put(key(70, i), 500);
      pair.store(key(70, i), 200);
    }
    assertEquals(before, pair.image(pair.engine.order().root()));
    pair.assertValid();
  }

  /** A snapshot has them in the order of their hashes, which gives the tree another shape. */
  @Test
  void theKeysOfAFullMemoryFitIntoItAgainWhenTheyAreLoaded() {
    Pair full = new Pair(30);
    MemoryDemand growth = new MemoryDemand().item(MemoryDemand.Kind.VALUE, 4, 0);
    for (int i = 0; full.slabs.hasRoomFor(growth); i++) {
      full.put(key(0, i), 0);
    }
    Pair loaded = new Pair(30);
    full.engine.beginSweep(loaded.engine::load);
    assertTrue(full.engine.sweep(Integer.MAX_VALUE));
    assertEquals(full.slabs.overflowBytes(), loaded.slabs.overflowBytes());
    loaded.valueLengths.putAll(full.valueLengths);
    loaded.assertValid();
    assertEquals(KeyPageStock.pagesFor(full.engine.size()), loaded.engine.keyPages().heldPages());
    while (!loaded.engine.clear()) {
      assertTrue(loaded.engine.size() > 0);
    }
    assertEquals(0, loaded.engine.keyPages().heldPages());
  }

  @Test
  void markedItemsLeaveInRunsOfAnyLength() {
    Random random = new Random(5);
    KeyHash twins = (key, offset, length) -> SipHash.of(1).of(key, offset, length) & -1L << 48;
    for (int unmarkedOneIn : new int[] {2, 100, Integer.MAX_VALUE}) {
      Pair pair = new Pair(400, twins);
      for (int i = 0; i < 45_000; i++) {
        pair.put(key(i % 3 * 10, i), 0);
      }
      assertEquals(3, pair.assertValid());
      for (byte[] key : List.copyOf(pair.valueLengths.keySet())) {
        if (random.nextInt(unmarkedOneIn) > 0) {
          pair.engine.get(pair.hash(key), ByteBuffer.wrap(key), 0, key.length, pair.item);
          pair.engine.mark(pair.item);
          pair.valueLengths.remove(key);
        }
      }
      boolean hasItem = pair.engine.firstFrom(KeySpan.OPEN, 0, 0, pair.item);
      while (hasItem) {
        ByteBuffer first = KeySpan.keyOf(pair.item);
        hasItem =
            pair.engine.removeMarked(pair.item, () -> true) == 0
                ? pair.engine.step(false, pair.item)
                : pair.engine.firstFrom(first, 0, first.capacity(), pair.item);
      }
      assertEquals(pair.valueLengths.size(), pair.engine.size());
      pair.assertValid();
    }
  }
}
