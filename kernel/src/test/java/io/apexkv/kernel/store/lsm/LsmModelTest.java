package io.apexkv.kernel.store.lsm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ExpiryCursor;
import io.apexkv.kernel.store.GrowingBuffer;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.LsmFixture.Setup;
import io.apexkv.kernel.store.lsm.version.ApplyPosition;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.StatisticsReport;

/**
 * The LSM tree behaves like a {@link TreeMap}, through flushes, compactions, crashes and a full
 * disk. A read returns the state at its start, however late it ends. With corrupt tables a read may
 * fail, but is never wrong. Peers at any earlier index repair them.
 */
@Tag("full")
final class LsmModelTest {

  enum Kind {
    PUT,
    PUT_EXPIRING,
    PUT_LEASED,
    DELETE,
    GET,
    SCAN,
    SCAN_BACKWARDS,
    /** Deletes most keys of a range, and scans it until that may trigger a range compaction. */
    DRAIN,
    EXPIRE,
    RENEW,
    IDLE,
    SNAPSHOT,
    CRASH,
    CORRUPT,
    /** Corrupts some sectors, and repairs them from the oldest peer that qualifies. */
    REPAIR,
    FILL_DISK
  }

  /** Acts on {@code count} keys from {@code first} on, or lasts {@code count} steps. */
  record Action(Kind kind, int first, int count, int valueBytes) {}

  @Provide
  Arbitrary<Setup> setups() {
    return Setup.any();
  }

  @Provide
  Arbitrary<List<Action>> actions() {
    return Combinators.combine(
            Arbitraries.oneOf(
                Arbitraries.of(Kind.class),
                Arbitraries.of(Arrays.copyOf(Kind.values(), Kind.CRASH.ordinal()))),
            Arbitraries.integers().between(0, 600),
            Arbitraries.of(1, 2, 10, 40, 150, 400),
            Arbitraries.of(0, 10, 100, 500, 4000, LsmFixture.MAX_VALUE_BYTES))
        .as(Action::new)
        .list()
        .ofMinSize(40)
        .ofMaxSize(80);
  }

  @Example
  void fuzz() {
    SeededRuns runs = new SeededRuns();
    runs.run(
        1,
        random -> {
          Driver driver = new Driver(Setup.draw(runs, random));
          int scale = runs.size(1, 20);
          for (Action each : actions().generator(1000).next(random).value()) {
            driver.run(
                new Action(
                    each.kind(), scale * each.first(), scale * each.count(), each.valueBytes()));
          }
          driver.finish();
        });
  }

  @Property(tries = 60, seed = "1")
  @StatisticsReport(onFailureOnly = true)
  void behavesLikeASortedMap(
      @ForAll("setups") Setup setup, @ForAll("actions") List<Action> actions) {
    Driver driver = new Driver(setup);
    actions.forEach(driver::run);
    driver.finish();
    driver.lsm.requireReached(Knob.MEMTABLE_FLUSH_BYTES, Knob.LEASE_BATCH_KEYS);
  }

  /** More keys than an index partition, an eviction step, a lease batch or a scan pass takes. */
  @Example
  void crossesTheLimitsOfAServer() {
    Driver driver = new Driver(new Setup(1, 1 << 20, 1 << 20, false, 2));
    driver.run(new Action(Kind.PUT, 0, 90_000, 0));
    driver.run(new Action(Kind.PUT_LEASED, 70_000, 12_000, 10));
    driver.run(new Action(Kind.PUT_EXPIRING, 30_000, 40_000, 10));
    driver.run(new Action(Kind.RENEW, 70_000, 1, 0));
    driver.run(new Action(Kind.DELETE, 10, 12_000, 0));
    driver.run(new Action(Kind.GET, 10_000, 5000, 0));
    driver.nowMillis += 1000;
    driver.verifyAll();
    driver.run(new Action(Kind.EXPIRE, 0, 1, 0));
    driver.lsm.await(() -> driver.lsm.report().compactedBytes() > 0);
    driver.finish();
  }

  /** The renewal starts in the memtable, and must find the remaining keys in a table. */
  @Example
  void aFlushOvertakesTheRenewalOfALease() {
    Driver driver = new Driver(new Setup(1, 1 << 20, 4 << 10, false, 2));
    Action put = new Action(Kind.PUT_LEASED, 0, 2000, 10);
    for (int i = 0; i < put.count(); i++) {
      driver.write(put, key(i), 1);
    }
    assertEquals(0, driver.lsm.report().tables());
    driver.run(new Action(Kind.RENEW, 0, 1, 0));
    assertTrue(driver.lsm.report().tables() > 0);
    driver.finish();
  }

  @Example
  void aCorruptSectorFailsOnlyTheReadsThatNeedIt() {
    Driver driver = new Driver(new Setup(1, 64 << 10, 4 << 10, false, 2));
    driver.run(new Action(Kind.PUT, 0, 2000, 500));
    driver.lsm.idle(1000);
    driver.lsm.snapshot();
    driver.lsm.restart();
    driver.run(new Action(Kind.CORRUPT, 0, 3, 0));
    driver.run(new Action(Kind.GET, 0, 2000, 0));
    driver.lsm.await(() -> driver.pendingReads == 0);
    assertTrue(driver.failedReads > 0 && driver.failedReads < 2000, "" + driver.failedReads);
    driver.finish();
  }

  /**
   * The peer has keys that were created after the last flush, and are deleted before or after the
   * repair.
   */
  @Example
  void aLaggingPeerResurrectsNoKey() {
    repairFromALaggingPeer(1);
  }

  @Example
  void aLaggingPeerRestoresAKeyThatCollidesWithADeletedKey() {
    repairFromALaggingPeer(Setup.COLLIDING_SEED);
  }

  private static void repairFromALaggingPeer(long seed) {
    Driver driver = new Driver(new Setup(seed, 64 << 10, 4 << 10, false, 2));
    driver.run(new Action(Kind.PUT, 0, 1, 6000));
    driver.lsm.idle(200);
    driver.peers.clear();
    driver.run(new Action(Kind.PUT, 1, 4, 0));
    driver.run(new Action(Kind.DELETE, 1, 2, 0));
    driver.lsm.idle(200);
    for (int i = 0; i < 200; i++) {
      driver.lsm.corrupt(); // the Bloom filter too
    }
    driver.lsm.repairAll();
    assertTrue(driver.lsm.repairedPages() > 0);
    driver.verifyAll();
    driver.run(new Action(Kind.DELETE, 3, 2, 0));
    driver.lsm.idle(200);
    driver.verifyAll();
    assertEquals(0, driver.failedReads);
  }

  private record Item(
      String key, String value, long created, long changed, long expiresAtMillis, long lease) {

    static Item of(ValueRef item) {
      return new Item(
          text(item.buffer(), item.keyOffset(), item.keyLength()),
          text(item.buffer(), item.offset(), item.length()),
          item.created(),
          item.changed(),
          item.expiresAtMillis(),
          item.lease());
    }

    /** An item from a read without values. A value repeats its version, so it can be restored. */
    static Item ofMetadata(ValueRef item) {
      Item read = of(item);
      if (!item.isTruncated()) {
        return read;
      }
      String value =
          read.value.substring(0, Items.VALUE_PREFIX_BYTES)
              + valueOf(read.changed, item.fullLength()).substring(Items.VALUE_PREFIX_BYTES);
      return new Item(
          read.key, value, read.created, read.changed, read.expiresAtMillis, read.lease);
    }

    static String valueOf(long version, int bytes) {
      return (version + ",").repeat(bytes).substring(0, bytes);
    }

    ByteBuffer encode() {
      ByteBuffer item = ByteBuffer.allocate(Items.bytes(key.length(), value.length()) + 16);
      Items.begin(item, 0, bytes(key), 0, key.length(), value.length());
      item.put(Items.valueOffset(item, 0), value.getBytes(ISO_8859_1));
      Items.setHistory(item, 0, created, changed);
      if (lease == Items.NO_LEASE) {
        Items.setExpiry(item, 0, expiresAtMillis);
      } else {
        Items.setLease(item, 0, lease, expiresAtMillis);
      }
      return item;
    }
  }

  /** Applies each action to the tree and to the model, and compares them. */
  private static final class Driver implements LsmFixture.Model {
    private final ValueRef found = new ValueRef();
    private final long[] leaseEnds = new long[3];
    private final LsmFixture lsm;
    private TreeMap<String, Item> model = new TreeMap<>();

    /** By applied index: the states of lagging peers. */
    private TreeMap<Long, NavigableMap<String, Item>> peers = new TreeMap<>();

    private long index;
    private long nowMillis;
    private int reads;
    private int pendingReads;
    private int failedReads;

    Driver(Setup setup) {
      lsm = new LsmFixture(setup, this);
    }

    @Override
    public Runnable checkpoint() {
      TreeMap<String, Item> items = new TreeMap<>(model);
      long[] ends = leaseEnds.clone();
      TreeMap<Long, NavigableMap<String, Item>> states = new TreeMap<>(peers);
      long millis = nowMillis;
      return () -> {
        peers = new TreeMap<>(states);
        model = new TreeMap<>(items);
        System.arraycopy(ends, 0, leaseEnds, 0, ends.length);
        nowMillis = millis;
        pendingReads = 0;
      };
    }

    void run(Action action) {
      lsm.run(() -> perform(action));
      assertEquals(model.size(), lsm.engine().size());
      peers.put(lsm.appliedIndex(), new TreeMap<>(model));
    }

    @Override
    public List<RangePage> peerPages(KeySpan span, ApplyPosition now) {
      List<RangePage> pages = new ArrayList<>(List.of(page(now, span, model)));
      peers.descendingMap().entrySet().stream()
          .limit(8)
          .forEach(
              peer -> pages.add(page(new ApplyPosition(peer.getKey(), 0), span, peer.getValue())));
      return pages;
    }

    private static RangePage page(
        ApplyPosition position, KeySpan span, NavigableMap<String, Item> state) {
      GrowingBuffer items = new GrowingBuffer();
      slice(state, span).values().stream()
          .map(Item::encode)
          .forEach(item -> items.add(item, 0, Items.bytes(item, 0)));
      return new RangePage(position, span, items.buffer().slice(0, items.length()));
    }

    private void perform(Action action) {
      int end = action.first() + action.count();
      int lease = 1 + action.first() % 2;
      switch (action.kind()) {
        case PUT, PUT_EXPIRING, PUT_LEASED, DELETE -> {
          int last = action.valueBytes() > 500 ? Math.min(end, action.first() + 40) : end;
          for (int i = action.first(); i < last; i++) {
            String key = key(i);
            lsm.apply(() -> write(action, key, lease));
          }
        }
        case GET -> {
          for (int i = action.first(); i < end; i++) {
            get(key(i));
            get(key(i / 2)); // lookups of one key queue up
          }
        }
        case SCAN, SCAN_BACKWARDS -> {
          boolean isBackwards = action.kind() == Kind.SCAN_BACKWARDS;
          KeySpan span = new KeySpan(bytes(key(action.first())), bytes(key(2 * end)), isBackwards);
          scan(span, action.count(), _ -> {});
        }
        case DRAIN -> {
          lsm.apply(
              () -> {
                for (int i = action.first(); i < end; i += i % 20 == 0 ? 2 : 1) {
                  lsm.await(lsm::mayChange);
                  write(new Action(Kind.DELETE, i, 1, 0), key(i), lease);
                  write(new Action(Kind.PUT, i, 1, 0), "new" + i, lease);
                  write(new Action(Kind.DELETE, i, 1, 0), "new" + i, lease);
                  lsm.engine().unpin();
                }
              });
          for (int i = 0; i < 12; i++) {
            scan(new KeySpan(bytes(key(action.first())), bytes(key(end)), i % 3 == 0), 30, _ -> {});
            lsm.idle(3);
          }
        }
        case EXPIRE -> lsm.apply(() -> expire(nowMillis + action.count()));
        case RENEW -> lsm.apply(() -> renew(lease));
        case IDLE -> lsm.idle(action.count());
        case SNAPSHOT -> lsm.snapshot();
        case CRASH -> lsm.crashIn(action.count());
        case CORRUPT, REPAIR -> {
          for (int i = 0; i < Math.min(action.count(), 5); i++) {
            lsm.corrupt();
          }
          if (action.kind() == Kind.REPAIR) {
            lsm.repairAll();
            verifyAll();
          }
        }
        case FILL_DISK -> lsm.fillDisk(action.count());
      }
    }

    private void write(Action action, String key, int lease) {
      Engine engine = lsm.engine();
      ByteBuffer name = bytes(key);
      long hash = engine.hash(name, 0, key.length());
      awaitReady(() -> engine.prefetch(name, 0, key.length()));
      Item old = model.remove(key);
      assertEquals(old, engine.get(hash, name, 0, key.length(), found) ? Item.of(found) : null);
      if (action.kind() == Kind.DELETE) {
        assertEquals(old != null, engine.delete(hash, name, 0, key.length()));
        return;
      }
      index++;
      String value = Item.valueOf(index, action.valueBytes());
      long created = old == null ? index : old.created();
      if (action.kind() == Kind.PUT) {
        engine.put(hash, name, 0, key.length(), bytes(value), 0, value.length(), index);
        model.put(key, new Item(key, value, created, index, Items.NEVER, Items.NO_LEASE));
        return;
      }
      leaseEnds[lease] = leaseEnds[lease] > nowMillis ? leaseEnds[lease] : nowMillis + 200;
      Item item =
          action.kind() == Kind.PUT_LEASED
              ? new Item(key, value, created, index, leaseEnds[lease], lease)
              : new Item(key, value, created, index, nowMillis + index * 31 % 600, Items.NO_LEASE);
      engine.store(hash, item.encode(), 0);
      model.put(key, item);
    }

    private void awaitReady(LongSupplier request) {
      for (long ticket = request.getAsLong(); ticket != Engine.READY; ) {
        lsm.awaitTicket(ticket);
        ticket = request.getAsLong();
      }
    }

    private void expire(long millis) {
      Engine engine = lsm.engine();
      ExpiryCursor keys = new ExpiryCursor(engine);
      keys.openDue(millis);
      nowMillis = millis;
      visit(
          keys,
          item -> item.expiresAtMillis() <= millis,
          item -> {
            assertTrue(engine.firstExpiryMillis() <= item.expiresAtMillis());
            engine.delete(engine.hash(keys.item()), bytes(item.key()), 0, item.key().length());
            model.remove(item.key());
          });
    }

    private void renew(int lease) {
      Engine engine = lsm.engine();
      ExpiryCursor keys = new ExpiryCursor(engine);
      keys.openLease(lease, leaseEnds[lease], true);
      leaseEnds[lease] += 1000;
      long end = leaseEnds[lease];
      visit(
          keys,
          item -> item.lease() == lease,
          item -> {
            String key = item.key();
            engine.replaceExpiry(engine.hash(keys.item()), bytes(key), 0, key.length(), end);
            model.put(key, new Item(key, item.value(), item.created(), item.changed(), end, lease));
          });
    }

    /** The cursor must return exactly the matching items, in expiry order. */
    private void visit(Cursor cursor, Predicate<Item> filter, Consumer<Item> change) {
      Comparator<Item> order =
          Comparator.comparingLong(Item::expiresAtMillis).thenComparingLong(Item::changed);
      for (Item expected : model.values().stream().filter(filter).sorted(order).toList()) {
        lsm.idle(expected.changed() % 8 == 0 ? 1 : 0);
        assertEquals(expected, next(cursor));
        change.accept(expected);
        cursor.advance();
      }
      assertEquals(null, next(cursor));
    }

    private @Nullable Item next(Cursor cursor) {
      while (cursor.peek() == Cursor.State.WAIT) {
        lsm.awaitTicket(cursor.suspend());
      }
      return cursor.peek() == Cursor.State.ITEM ? Item.ofMetadata(cursor.item()) : null;
    }

    /** Starts a point read, which may end during later actions. */
    private void get(String key) {
      Engine engine = lsm.engine();
      boolean withValue = ++reads % 3 > 0;
      Item stored = model.get(key);
      Item expected = stored != null && stored.expiresAtMillis() > nowMillis ? stored : null;
      Engine.ReadCallback reader =
          new Engine.ReadCallback() {
            @Override
            public void found(int cookie, @Nullable ValueRef item) {
              pendingReads--;
              assertEquals(
                  expected,
                  item == null ? null : withValue ? Item.of(item) : Item.ofMetadata(item));
            }

            @Override
            public void failed(int cookie) {
              readFailed();
            }
          };
      pendingReads++;
      if (withValue) {
        engine.read(bytes(key), 0, key.length(), nowMillis, reader, 0);
      } else {
        engine.readMetadata(bytes(key), 0, key.length(), nowMillis, reader, 0);
      }
    }

    /** Starts to read a page. It may end anywhere, but must have all keys up to its end. */
    private void scan(KeySpan span, int maxKeys, Consumer<ByteBuffer> then) {
      Engine engine = lsm.engine();
      awaitReady(() -> engine.admitRead(KeySpan.OPEN, 0, 0, true));
      long dueMillis = nowMillis;
      boolean withValues = ++reads % 3 > 0;
      boolean isBounded = engine.mayWait();
      NavigableMap<String, Item> before = new TreeMap<>(slice(model, span));
      before.values().removeIf(item -> item.expiresAtMillis() <= nowMillis);
      pendingReads++;
      Consumer<@Nullable ItemPage> reader =
          page -> {
            if (page == null) {
              readFailed();
              return;
            }
            pendingReads--;
            List<Item> items = new ArrayList<>();
            ValueRef item = new ValueRef();
            for (boolean has = page.first(item); has; has = page.step(item)) {
              items.add(withValues ? Item.of(item) : Item.ofMetadata(item));
            }
            items.removeIf(each -> !isBounded && each.expiresAtMillis() <= dueMillis);
            KeySpan covered = page.rest().capacity() == 0 ? span : span.until(page.rest());
            List<Item> expected = List.copyOf(slice(before, covered).values());
            assertIterableEquals(span.isBackwards() ? expected.reversed() : expected, items);
            assertTrue(!isBounded || items.size() <= maxKeys);
            then.accept(page.rest());
          };
      engine.scan(span, maxKeys, 256 << 10, nowMillis, withValues, reader);
    }

    private void readFailed() {
      assertTrue(lsm.isCorrupt(), "only corruption fails a read");
      pendingReads--;
      failedReads++;
    }

    /** Pages through all keys, in both directions. */
    void verifyAll() {
      ArrayDeque<KeySpan> spans = new ArrayDeque<>();
      spans.add(new KeySpan(KeySpan.OPEN, KeySpan.OPEN, false));
      spans.add(new KeySpan(KeySpan.OPEN, KeySpan.OPEN, true));
      while (!spans.isEmpty()) {
        KeySpan span = spans.remove();
        scan(
            span,
            10 + model.size() / 4,
            rest -> {
              if (rest.capacity() > 0) {
                assertNotEquals(span, span.from(rest), "each page advances");
                spans.add(span.from(rest));
              }
            });
        lsm.await(() -> pendingReads == 0);
      }
    }

    void finish() {
      lsm.heal();
      verifyAll();
      lsm.awaitObsoleteFilesDeleted();
      lsm.restart();
      verifyAll();
      long itemBytes =
          model.values().stream().mapToLong(item -> Items.bytes(item.encode(), 0)).sum();
      assertEquals(itemBytes - (long) model.size() * Items.HEADER_BYTES, lsm.engine().bytes());
    }
  }

  /** Keys ascend with their numbers. Some have the maximum length and differ only at the end. */
  private static String key(int number) {
    String padding = number / 10 == 7 ? "\377".repeat(Items.MAX_KEY_BYTES - 6) : "";
    return (10_000 + number / 10) + padding + (number % 10 == 0 ? "" : number % 10);
  }

  private static NavigableMap<String, Item> slice(NavigableMap<String, Item> items, KeySpan span) {
    String upper = text(span.upper(), 0, span.upper().capacity());
    String lower = text(span.lower(), 0, span.lower().capacity());
    return upper.isEmpty() ? items.tailMap(lower, true) : items.subMap(lower, true, upper, false);
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
  }

  private static String text(ByteBuffer buffer, int offset, int length) {
    return new String(buffer.array(), buffer.arrayOffset() + offset, length, ISO_8859_1);
  }
}
