package io.apexkv.kernel.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.InvariantViolation;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.kit.HeapMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** A sweep gives the contents of the moment at which it began, each key once. */
class SweepTest {

  private static final int CHUNK_BYTES = 64 << 10;
  private static final int MAX_VALUE_BYTES = 8 << 10;

  /** An item as it is stored, and as it is given. */
  private record Item(long created, long changed, int valueHash) {}

  /** An engine, what has to be in it, and what the sweep has given. */
  private static final class Run implements ItemSink {
    private final Prng prng;
    private final MemoryEngine engine;
    private final Map<Long, Item> model = new HashMap<>();
    private final Map<Long, Item> given = new HashMap<>();
    private final ByteBuffer key = ByteBuffer.allocate(8);
    private long index;

    Run(Prng prng, int chunks, KeyHash hash) {
      this(prng, new MemoryEngine(slabs(chunks), MAX_VALUE_BYTES, hash));
    }

    Run(Prng prng, MemoryEngine engine) {
      this.prng = prng;
      this.engine = engine;
    }

    @Override
    public void item(ByteBuffer buffer, int offset, int length) {
      assertEquals(8, Items.keyLength(buffer, offset));
      assertEquals(Items.bytes(8, Items.valueLength(buffer, offset)), length);
      byte[] value = new byte[Items.valueLength(buffer, offset)];
      buffer.get(Items.valueOffset(buffer, offset), value);
      Item item =
          new Item(
              Items.created(buffer, offset), Items.changed(buffer, offset), Arrays.hashCode(value));
      assertNull(given.put(buffer.getLong(offset + Items.HEADER_BYTES), item), "given twice");
    }

    void put(long number) {
      byte[] value = new byte[(int) prng.below(1 + (1L << prng.below(13)))];
      Arrays.fill(value, (byte) prng.next());
      key.putLong(0, number);
      long hash = engine.hash(key, 0, 8);
      ByteBuffer bytes = ByteBuffer.wrap(value);
      engine.put(hash, key, 0, 8, bytes, 0, value.length, ++index);
      Item old = model.get(number);
      long created = old == null ? index : old.created;
      model.put(number, new Item(created, index, Arrays.hashCode(value)));
    }

    void delete(long number) {
      key.putLong(0, number);
      assertEquals(model.remove(number) != null, engine.delete(engine.hash(key, 0, 8), key, 0, 8));
    }

    /** Sweeps, with so many changes between two steps, of which some in a hundred are deletions. */
    void sweepBeside(int changes, int keys, int deletions) {
      Map<Long, Item> copy = new HashMap<>(model);
      given.clear();
      engine.beginSweep(this);
      while (!engine.sweep(1 + (int) prng.below(100_000))) {
        assertTrue(engine.isSweeping());
        change(changes, keys, deletions);
      }
      assertFalse(engine.isSweeping());
      assertEquals(copy, given);
      change(changes, keys, deletions);
      assertEquals(copy, given, "after its end a sweep gives nothing");
    }

    void change(int changes, int keys, int deletions) {
      for (int i = 0; i < changes; i++) {
        if (prng.chance(deletions, 100)) {
          delete(prng.below(keys));
        } else {
          put(prng.below(keys));
        }
      }
    }
  }

  /** All keys collide, or a few bits of their hashes differ. */
  private static KeyHash weakHash(Prng prng) {
    long bits = new long[] {0, 3L << 62, 0xFL << 60 | 0xF}[(int) prng.below(3)];
    SipHash strong = SipHash.of(prng.next());
    return (key, offset, length) -> strong.of(key, offset, length) & bits;
  }

  @Property(tries = 60)
  void itGivesTheCopyMadeAtItsBeginning(@ForAll long seed) {
    Prng prng = new Prng(seed);
    // Sometimes memory ends, and puts fail beside the sweep.
    int chunks = prng.chance(1, 4) ? 20 : 400;
    boolean weak = prng.chance(1, 3);
    Run run = new Run(prng, chunks, weak ? weakHash(prng) : SipHash.of(seed));
    int keys = 1 << (2 + prng.below(weak ? 8 : 11));
    for (int sweep = 0; sweep < 5; sweep++) {
      run.change(keys, keys, prng.chance(1, 2) ? 20 : 80);
      int changes = (int) prng.below(1 + keys / 4);
      run.sweepBeside(changes, keys, new int[] {3, 50, 97}[(int) prng.below(3)]);
      if (prng.chance(1, 3)) {
        run.given.clear();
        run.engine.beginSweep(run);
        run.engine.sweep(1 + (int) prng.below(50_000));
        run.engine.endSweep();
        run.given.clear();
        run.change(changes, keys, 50);
        while (!run.engine.sweep(100_000)) {
          run.change(1, keys, 50);
        }
        assertTrue(run.given.isEmpty(), "a sweep that was given up gives nothing");
      }
    }
  }

  @Test
  void pagesMaySplitAndMergeMeanwhile() {
    Prng prng = new Prng(3);
    Run run = new Run(prng, 1000, SipHash.of(1));
    run.change(6000, 4000, 10);
    int pages = run.engine.table().pages();
    run.sweepBeside(1000, 30_000, 0);
    assertTrue(run.engine.table().pages() >= 2 * pages, "pages were split");
    pages = run.engine.table().pages();
    run.sweepBeside(4000, 30_000, 100);
    assertTrue(run.engine.table().pages() <= pages / 2, "pages were merged");
  }

  @Test
  void pagesMayOverflowMeanwhile() {
    Prng prng = new Prng(4);
    Run run = new Run(prng, 1000, (key, offset, length) -> key.getLong(offset) % 3);
    run.change(1000, 5000, 0);
    run.sweepBeside(500, 5000, 0);
    assertTrue(run.engine.table().firstOverflow() >= 0);
    run.sweepBeside(500, 5000, 90);
  }

  @Test
  void itStopsWhenItsBudgetIsUsedUp() {
    Run run = new Run(new Prng(5), 1000, SipHash.of(1));
    run.change(5000, 5000, 0);
    run.engine.beginSweep(run);
    int steps = 0;
    int before = 0;
    while (!run.engine.sweep(1)) {
      assertTrue(run.given.size() <= before + 1, "the last item may exceed the budget");
      before = run.given.size();
      steps++;
    }
    assertEquals(run.model, run.given);
    assertTrue(steps >= run.model.size());
  }

  @Test
  void anEmptyEngineIsSweptAtOnce() {
    Run run = new Run(new Prng(6), 10, SipHash.of(1));
    run.engine.beginSweep(run);
    assertThrows(InvariantViolation.class, () -> run.engine.beginSweep(run));
    assertTrue(run.engine.sweep(1));
    run.put(1);
    run.delete(1);
    run.sweepBeside(1, 1, 0);
  }

  @Test
  void whatASweepGaveIsLoadedElsewhere() {
    Run run = new Run(new Prng(7), 1000, SipHash.of(1));
    run.change(20_000, 10_000, 20);
    DigestingEngine copy =
        new DigestingEngine(new MemoryEngine(slabs(1000), MAX_VALUE_BYTES, SipHash.of(2)));
    run.engine.beginSweep(copy::load);
    assertTrue(run.engine.sweep(Integer.MAX_VALUE));
    assertEquals(run.engine.size(), copy.size());
    assertEquals(run.engine.bytes(), copy.bytes());
    copy.beginSweep(run);
    assertTrue(copy.sweep(Integer.MAX_VALUE));
    assertEquals(run.model, run.given);

    long digest = copy.digest();
    DigestingEngine second =
        new DigestingEngine(new MemoryEngine(slabs(1000), MAX_VALUE_BYTES, SipHash.of(3)));
    copy.beginSweep(second::load);
    assertTrue(copy.sweep(Integer.MAX_VALUE));
    assertEquals(digest, second.digest());
  }

  @Property(tries = 30)
  void aClearedEngineIsLikeANewOne(@ForAll long seed) {
    Prng prng = new Prng(seed);
    HeapMemory memory = new HeapMemory(CHUNK_BYTES, 1000);
    boolean weak = prng.chance(1, 3);
    KeyHash hash = weak ? weakHash(prng) : SipHash.of(seed);
    MemoryEngine engine = new MemoryEngine(new Slabs(memory), MAX_VALUE_BYTES, hash);
    Run run = new Run(prng, engine);
    int keys = 1 << prng.below(weak ? 11 : 13);
    run.change(2 * keys, keys, 10);
    if (prng.chance(1, 2)) {
      engine.beginSweep(run);
      engine.sweep(1 + (int) prng.below(100_000));
      run.given.clear();
    }
    while (!engine.clear()) {
      assertTrue(engine.size() > 0);
    }
    assertTrue(run.given.isEmpty(), "a sweep is given up");
    assertEquals(0, engine.size());
    assertEquals(0, engine.bytes());
    assertTrue(memory.taken() <= 2, "one chunk for the page, one empty: " + memory.taken());
    run.model.clear();
    run.change(keys, keys, 10);
    run.sweepBeside(keys, keys, 50);
  }

  @Test
  void aLargeEngineIsClearedInSmallSteps() {
    MemoryEngine engine = new MemoryEngine(slabs(1000), MAX_VALUE_BYTES, SipHash.of(1));
    new Run(new Prng(1), engine).change(15_000, 1 << 20, 0);
    assertTrue(engine.size() > 8 * TablePage.SLOTS);

    for (long before = engine.size(); !engine.clear(); before = engine.size()) {
      assertTrue(before > engine.size() && before - engine.size() <= 128);
    }

    assertEquals(0, engine.bytes());
  }

  private static Slabs slabs(int chunks) {
    return new Slabs(new HeapMemory(CHUNK_BYTES, chunks));
  }
}
