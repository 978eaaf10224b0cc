package io.apexkv.kernel.store.lsm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.store.Cursor;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ExpiryCursor;
import io.apexkv.kernel.store.ItemPage;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.KeySpan;
import io.apexkv.kernel.store.Presence;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the bytes read, the items visited and the disk space used, with a server's limits. */
final class LsmCostTest {
  private static final int LARGE_BYTES = 200_000;
  private static final long NOW_MILLIS = 1000;

  private final LsmFixture lsm =
      new LsmFixture(new LsmFixture.Setup(1, 1 << 20, 1 << 20, false, 1), () -> () -> {});
  private long index;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScanReadsOnlyTheLargeValuesThatItReturns(boolean isBackwards) {
    put(0, 60, LARGE_BYTES, 2 * NOW_MILLIS);
    restart();
    long before = lsm.readBytes();
    assertEquals(60, scan(0, 60, isBackwards, 100, false));
    assertAtMost(60 * (20 << 10), lsm.readBytes() - before);

    before = lsm.readBytes();
    assertEquals(1, scan(10, 20, isBackwards, 1, true));
    assertAtMost(LARGE_BYTES * 5 / 4, lsm.readBytes() - before);
  }

  @Test
  void aFlushOfAnIdleNodeWaitsForNoTimer() {
    for (int i = 0; lsm.fileCount() == 0; i++) {
      put(key(i), 100, 2 * NOW_MILLIS);
    }
    for (; lsm.report().flushedBytes() == 0; lsm.step()) {
      assertFalse(lsm.isAsleep());
    }
  }

  @Test
  void metadataDoesNotNeedTheValue() {
    put(0, 20, LARGE_BYTES, 2 * NOW_MILLIS);
    restart();
    long before = lsm.readBytes();
    ByteBuffer key = key(3);
    ValueRef item = new ValueRef();
    lsm.await(
        () ->
            lsm.engine().peekMetadata(hash(key), key, 0, key.capacity(), item) == Presence.PRESENT);
    assertEquals(LARGE_BYTES, item.fullLength());
    assertEquals(2 * NOW_MILLIS, item.expiresAtMillis());
    assertAtMost(LARGE_BYTES / 2, lsm.readBytes() - before);
  }

  @Test
  void keysThatWereNeverFlushedLeaveNoTombstones() {
    put(0, 10, LARGE_BYTES, Items.NEVER);
    restart();
    for (int job = 100; job < 3000; job++) {
      put(job, job + 1, 10, Items.NEVER);
      put(job, job + 1, 100, Items.NEVER);
      delete(job, job + 1);
    }
    lsm.idle(5);
    assertEquals(0, scan(100, 3000, false, 1, true));
    assertEquals(0, visited());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void skippedTombstonesAreCompactedAtTheCostOfTheirRange(boolean isBackwards) {
    put(0, 1000, 10_000, Items.NEVER);
    put(1000, 4000, 10, Items.NEVER);
    put(4000, 5000, 10_000, Items.NEVER);
    delete(1000, 2000);
    put(5000, 5200, 10_000, Items.NEVER);
    delete(2000, 4000);
    restart();
    long compactedBytes = lsm.report().compactedBytes();
    for (int i = 0; i < 30; i++) {
      assertEquals(0, scan(1000, 4000, isBackwards, 1, true));
      lsm.idle(20);
    }
    long before = visited();
    assertEquals(0, scan(1000, 4000, isBackwards, 1, true));
    assertEquals(before, visited());
    assertAtMost(1 << 20, lsm.report().compactedBytes() - compactedBytes);
    restart();
    assertEquals(2200, scan(0, 9000, isBackwards, 9000, false));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScanAmongDueKeysYields(boolean isBackwards) {
    put(0, 16_000, 0, NOW_MILLIS);
    restart();
    assertEquals(0, scan(0, 16_000, isBackwards, 1, true)); // fills the cache
    long before = visited();
    lsm.engine()
        .scan(new KeySpan(key(0), key(16_000), isBackwards), 1, 1, NOW_MILLIS, true, _ -> {});
    assertAtMost(Knob.RANGE_PASS_SKIPS.defaultValue(), visited() - before);
  }

  @ParameterizedTest
  @CsvSource({"300, false, 1.3", "1000, true, 1.3", "4000, false, 1.3", "4000, true, 1.6"})
  void longKeysThatExpireAreStoredOnce(int keyBytes, boolean sharePrefix, double maxRatio) {
    int keys = (4 << 20) / keyBytes;
    putLongKeys(0, keys, keyBytes, sharePrefix);
    restart();
    long flushedKeys = keys - lsm.engine().memtable().size();
    assertTrue(flushedKeys > keys / 2);
    assertAtMost(
        (long) (maxRatio * flushedKeys * (Items.bytes(keyBytes, 0) + Long.BYTES)),
        lsm.tables().stream().mapToLong(SsTable::fileBytes).sum());
  }

  @Test
  void keysBehindIndirectIndexesExpireInOrder() {
    putLongKeys(0, 4000, 1000, false);
    restart();
    assertTrue(lsm.tables().stream().anyMatch(SsTable::hasIndirectIndex));
    ExpiryCursor due = new ExpiryCursor(lsm.engine());
    for (int version = 1; version <= 4000; version++) {
      long expected = version;
      lsm.apply(
          () -> {
            due.openDue(NOW_MILLIS);
            lsm.await(() -> due.peek() == Cursor.State.ITEM);
            assertEquals(expected, due.item().changed());
            ByteBuffer key = KeySpan.keyOf(due.item());
            lsm.engine().delete(hash(key), key, 0, key.capacity());
          });
    }
  }

  @Test
  void deletingAllKeysFreesADiskThatIsTooFullToFlush() {
    put(0, 2000, 1000, Items.NEVER);
    restart();
    lsm.fillDisk(Integer.MAX_VALUE);
    delete(0, 2000);
    lsm.await(() -> lsm.report().bytes() == 0 && lsm.engine().memtable().size() == 0);
  }

  /** Found by seed 93204: a digest sought in all runs for each key, and held up the log. */
  @Test
  void seeksDoNotUseUpThePageBudget() {
    put(0, 4000, 500, Items.NEVER);
    lsm.lower(Knob.RANGE_PAGE_BLOCKS, 1);
    restart();
    List<ItemPage> pages = new ArrayList<>();
    lsm.engine()
        .scan(new KeySpan(key(0), key(4000), false), 4000, 1 << 20, NOW_MILLIS, true, pages::add);
    lsm.await(() -> !pages.isEmpty());
    ByteBuffer rest = pages.getFirst().rest();
    assertTrue(KeySpan.compare(rest, key(2)) > 0 && KeySpan.compare(rest, key(400)) < 0);
  }

  /** Found by seed 93072: a part of a snapshot starved compactions, and deletions stopped. */
  @Test
  void aFetchThatCannotFinishHoldsNoSpace() {
    put(0, 400, 10_000, Items.NEVER);
    restart();
    LsmVersion offered = Objects.requireNonNull(lsm.transfers().saved(1));
    SsTable first = offered.tables().getFirst();
    LsmFixture follower =
        new LsmFixture(new LsmFixture.Setup(2, 1 << 20, 1 << 20, false, 1), () -> () -> {});

    follower.setReclaimableBytes(offered.fileBytes() - 1);
    assertFalse(fetch(follower, offered, first));
    follower.setReclaimableBytes(offered.fileBytes());
    assertTrue(fetch(follower, offered, first));

    follower.setReclaimableBytes(offered.fileBytes() - first.fileBytes() - 1);
    assertFalse(fetch(follower, offered, offered.tables().get(1)));
    assertEquals(1, follower.fileCount(), "the shortage may pass");
    follower.fillDisk(1000);
    assertFalse(fetch(follower, offered, offered.tables().get(1)));
    assertEquals(0, follower.fileCount());
  }

  private static boolean fetch(LsmFixture follower, LsmVersion offered, SsTable table) {
    List<Boolean> created = new ArrayList<>();
    follower.transfers().expect(1, offered);
    follower.transfers().begin(table, 0, created::add);
    follower.await(() -> !created.isEmpty());
    follower.transfers().end(table, created.getFirst());
    follower.idle(20);
    return created.getFirst();
  }

  private void putLongKeys(int from, int to, int keyBytes, boolean sharePrefix) {
    for (int i = from; i < to; i++) {
      put(
          ByteBuffer.allocate(keyBytes)
              .put(0, (byte) 'k')
              .putInt(sharePrefix ? keyBytes - Integer.BYTES : 1, i),
          0,
          NOW_MILLIS);
    }
  }

  private void put(int from, int to, int valueBytes, long expiresAtMillis) {
    for (int i = from; i < to; i++) {
      put(key(i), valueBytes, expiresAtMillis);
    }
  }

  private void put(ByteBuffer key, int valueBytes, long expiresAtMillis) {
    ByteBuffer item = ByteBuffer.allocate(Items.bytes(key.capacity(), valueBytes) + Long.BYTES);
    Items.begin(item, 0, key, 0, key.capacity(), valueBytes);
    index++;
    Items.setHistory(item, 0, index, index);
    Items.setExpiry(item, 0, expiresAtMillis);
    write(key, () -> lsm.engine().store(hash(key), item, 0));
  }

  private void delete(int from, int to) {
    for (int i = from; i < to; i++) {
      ByteBuffer key = key(i);
      write(key, () -> assertTrue(lsm.engine().delete(hash(key), key, 0, key.capacity())));
    }
  }

  private void write(ByteBuffer key, Runnable change) {
    lsm.apply(
        () -> {
          lsm.await(() -> lsm.engine().pin(key, 0, key.capacity()) == Engine.READY);
          change.run();
        });
  }

  /** Lets flushes and compactions finish, and empties the block cache. */
  private void restart() {
    lsm.idle(3000);
    lsm.snapshot();
    lsm.restart();
  }

  /** Reads pages until it has enough keys; returns their number. */
  private int scan(int from, int to, boolean isBackwards, int limit, boolean withValues) {
    KeySpan span = new KeySpan(key(from), key(to), isBackwards);
    ValueRef item = new ValueRef();
    for (int keys = 0; ; ) {
      List<ItemPage> pages = new ArrayList<>();
      lsm.engine()
          .scan(
              span,
              limit - keys,
              64 << 10,
              NOW_MILLIS,
              withValues,
              page -> pages.add(Objects.requireNonNull(page)));
      lsm.await(() -> !pages.isEmpty());
      ItemPage page = pages.getFirst();
      for (boolean has = page.first(item); has; has = page.step(item)) {
        keys++;
      }
      if (keys == limit || page.rest().capacity() == 0) {
        return keys;
      }
      span = span.from(page.rest());
    }
  }

  private long visited() {
    return Objects.requireNonNull(lsm.engine().diskTier()).visitedEntries();
  }

  private long hash(ByteBuffer key) {
    return lsm.engine().hash(key, 0, key.capacity());
  }

  private static ByteBuffer key(int number) {
    return ByteBuffer.wrap(("k" + (100_000 + number)).getBytes(ISO_8859_1));
  }

  private static void assertAtMost(long limit, long actual) {
    assertTrue(actual <= limit, actual + " exceeds " + limit);
  }
}
