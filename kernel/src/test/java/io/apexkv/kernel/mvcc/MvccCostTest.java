package io.apexkv.kernel.mvcc;

import static io.apexkv.kernel.node.MiniHistory.clause;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.node.MiniHistory;
import io.apexkv.kernel.node.MiniHistory.Reply;
import io.apexkv.kernel.node.MiniHistory.Row;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.ForwardingEngine;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.lsm.LsmFixture;
import io.apexkv.kernel.store.lsm.LsmFixture.Setup;
import io.apexkv.kernel.wire.RevisionClause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of MVCC requests over SSTables: work charged, blocks read, and time in the log. */
final class MvccCostTest {

  private static final int KEYS = 10_000;
  private static final int BATCH = 200;
  private static final int READ_STEPS = 20;

  /** What some requests cost. A step is a turn of the event loop. */
  private record Cost(long workBytes, long blockReads, long steps) {}

  private long workBytes;
  private long steps;
  private long index;
  private int keyspace;

  private final LsmFixture lsm =
      new LsmFixture(
          new Setup(1, 1 << 20, 256 << 10, false, READ_STEPS),
          new LsmFixture.Model() {
            @Override
            public Runnable checkpoint() {
              return () -> {};
            }

            @Override
            public void step() {
              steps++;
            }
          });
  private MvccStore store = new MvccStore(lsm.engine(), lsm.knobs());

  MvccCostTest() {
    keyspace =
        (int)
            write(clause(RevisionClause.CREATE, 0, 0, LsmFixture.MAX_VALUE_BYTES, 0, "k", "", ""))
                .number();
  }

  @Test
  void anEntryWithATallyExaminesOnlyTheChangesSince() {
    fill(0, KEYS, 1, 0);
    String comparison =
        clause(RevisionClause.HAS_WRITES, RevisionClause.EQUAL, 1, 0, 0, "0", "9", "");
    write(MiniHistory.transact(MiniHistory.put(key(KEYS / 2), "mismatch", 0)));
    Reply page = read(MiniHistory.compare(comparison, ""));
    while (page.number() != 0) {
      page = read(MiniHistory.compare(comparison, page.tally()));
    }
    String tally = page.tally();
    write(MiniHistory.transact(MiniHistory.delete(key(KEYS / 2), "")));

    Cost scan = costOf(() -> assertTrue(holds(comparison)));
    Cost replay = costOf(() -> assertTrue(holds(comparison + tally)));

    assertAtMost(scan.workBytes / 1000, replay.workBytes);
  }

  @Test
  void aRepeatedCountScansOnlyTheEdgesOfItsRange() {
    fill(0, KEYS, 1, 0);
    Cost first = costOf(() -> assertEquals(KEYS, count("0")));
    write(MiniHistory.transact(MiniHistory.delete(key(2000), key(5000))));

    Cost second = costOf(() -> assertEquals(KEYS - 3100, count(key(100))));

    assertAtMost(first.workBytes / 8, second.workBytes);
  }

  @Test
  void aRepeatedListSkipsDeletedKeys() {
    fill(0, KEYS, 1, 0);
    write(MiniHistory.transact(MiniHistory.delete("0", key(KEYS - 1))));
    Cost first = costOf(() -> assertEquals(1, count("0")));

    Cost second =
        costOf(
            () ->
                assertEquals(
                    key(KEYS - 1),
                    read(MiniHistory.range("0", "9", 0, 0)).rows().getFirst().key()));

    assertAtMost(first.workBytes / 16, second.workBytes);
  }

  @Test
  void aRangeReadsNoValueBeyondItsLimit() {
    fill(0, BATCH, LsmFixture.MAX_VALUE_BYTES, 0);
    emptyCaches();
    Cost keys = costOf(() -> count("0"));
    emptyCaches();

    Cost one =
        costOf(
            () -> {
              read(
                  clause(
                      RevisionClause.RANGE,
                      RevisionClause.DETAILS | RevisionClause.COUNTS,
                      0,
                      RevisionClause.WHOLE,
                      1,
                      "0",
                      "9",
                      ""));
              lsm.idle(10 * READ_STEPS);
            });

    assertAtMost(keys.blockReads + 8, one.blockReads);
  }

  @Test
  void aRangeReadsAllValuesOfItsPageInOneBatch() {
    fill(0, BATCH, 3000, 0);
    emptyCaches();

    Cost cost = costOf(() -> assertEquals(BATCH, read(MiniHistory.range("0", "9", 0, 0)).number()));

    assertTrue(cost.blockReads > BATCH / 2, cost.toString());
    assertAtMost(cost.blockReads * READ_STEPS / 10, cost.steps);
  }

  @Test
  void concurrentRangesShareOneBatchOfLookups() {
    int readers = 8;
    fill(0, readers * BATCH, 1000, 0);
    emptyCaches();
    count("0");
    List<MvccReader> open = new ArrayList<>();
    for (int i = 0; i < readers; i++) {
      open.add(start(MiniHistory.range(key(i * BATCH), key((i + 1) * BATCH), 0, 0)));
    }
    List<MvccReader> all = List.copyOf(open);
    int[] peak = {0};

    lsm.await(
        () -> {
          open.removeIf(reader -> reader.resume(0) == State.END);
          int awaited = open.stream().mapToInt(MvccCostTest::awaitedValues).sum();
          peak[0] = Math.max(peak[0], awaited);
          return open.isEmpty();
        });

    assertTrue(peak[0] >= BATCH, peak[0] + " lookups");
    assertAtMost(256 + readers, peak[0]);
    all.forEach(reader -> assertEquals(BATCH, Reply.copyOf(reader.answer()).number()));
  }

  /** The rows of an unfinished page whose values have not arrived. */
  private static int awaitedValues(MvccReader reader) {
    return (int)
        Reply.copyOf(reader.answer()).rows().stream()
            .filter(row -> !row.value().startsWith("vvvv"))
            .count();
  }

  @Test
  void aWatchOfOneKeySkipsTheChangesOfOthers() {
    fill(0, KEYS, 1, 0);
    fill(0, KEYS, 1, 0);

    Reply page = read(MiniHistory.changes(key(KEYS / 2), 1, 0));

    assertEquals(2, page.rows().size());
    assertEquals(page.revision() + 1, page.number());
  }

  @Test
  void aTransactionReadsItsColdKeysInParallel() {
    fill(0, KEYS, 1, 0);
    StringBuilder comparisons = new StringBuilder();
    StringBuilder puts = new StringBuilder();
    for (int i = 0; i < KEYS; i += KEYS / BATCH) {
      comparisons.append(
          clause(RevisionClause.HAS_VALUE, RevisionClause.EQUAL, 0, 0, 0, key(i), "", "v"));
      puts.append(MiniHistory.put(key(i), "v", 0));
    }
    for (String request :
        List.of(MiniHistory.when(comparisons.toString(), "", ""), puts.toString())) {
      emptyCaches();

      Cost cost = costOf(() -> assertTrue(write(MiniHistory.transact(request)).held()));

      assertAtMost(cost.blockReads * READ_STEPS / 3, cost.steps);
    }
  }

  @Test
  void aRevocationScansTheHeadsOfAdjacentKeys() {
    write(clause(RevisionClause.GRANT, 1, 5));
    fill(0, KEYS, 1, 1);
    emptyCaches();
    long hits = lsm.report().cacheHits();

    write(clause(RevisionClause.REVOKE, 1, 0));

    assertAtMost(KEYS / 2, lsm.report().cacheHits() - hits);
  }

  @ParameterizedTest
  @CsvSource({"true, 3", "false, 8"})
  void aBoundedTickExpiresWholeLeasesUpToAKeyLimit(boolean isBounded, int expired) {
    for (int lease = 1; lease <= 8; lease++) {
      write(clause(RevisionClause.GRANT, lease, 5));
      fill(lease * BATCH, BATCH, 1, lease);
    }

    apply(() -> store.tick(index, 5, false, isBounded));

    assertEquals((8L - expired) * BATCH, count("0"));
  }

  @ParameterizedTest
  @ValueSource(ints = {RevisionClause.COMPACT, RevisionClause.DROP})
  void garbageIsDeletedWithoutReadingItsValues(int kind) {
    fill(0, BATCH, LsmFixture.MAX_VALUE_BYTES, 0);
    write(clause(kind, write(MiniHistory.transact(MiniHistory.delete("0", "9"))).revision(), 0));
    emptyCaches();
    // Bytes read would include the compactions that the deletions trigger.
    List<Boolean> truncated = new ArrayList<>();
    Engine observed =
        new ForwardingEngine(lsm.engine()) {
          @Override
          public boolean delete(long hash, ByteBuffer key, int keyOffset, int keyLength) {
            ValueRef old = new ValueRef();
            if (get(hash, key, keyOffset, keyLength, old)
                && old.fullLength() == LsmFixture.MAX_VALUE_BYTES
                && mayWait(hash, key, keyOffset, keyLength)) {
              truncated.add(old.isTruncated());
            }
            return super.delete(hash, key, keyOffset, keyLength);
          }
        };
    store = new MvccStore(observed, lsm.knobs());

    while (store.dueMillis() == 0) {
      apply(() -> store.tick(index, 0, false, true));
    }

    assertAtMost(2 * BATCH + 1, lsm.engine().size());
    assertEquals(Set.of(true), Set.copyOf(truncated));
  }

  private static void assertAtMost(long limit, long cost) {
    assertTrue(cost <= limit, cost + " exceeds " + limit);
  }

  private Cost costOf(Runnable requests) {
    workBytes = 0;
    steps = 0;
    long reads = lsm.report().blockReads();
    requests.run();
    return new Cost(workBytes, lsm.report().blockReads() - reads, steps);
  }

  private void emptyCaches() {
    lsm.idle(3000); // lets compactions finish
    lsm.snapshot();
    lsm.restart();
    store = new MvccStore(lsm.engine(), lsm.knobs());
  }

  private void fill(int first, int count, int valueBytes, long lease) {
    for (int batch = first; batch < first + count; batch += BATCH) {
      StringBuilder puts = new StringBuilder();
      for (int i = batch; i < batch + BATCH; i++) {
        puts.append(MiniHistory.put(key(i), "v".repeat(valueBytes), lease));
      }
      write(MiniHistory.transact(puts.toString()));
    }
  }

  private boolean holds(String comparisons) {
    return write(MiniHistory.transactWithTallies(MiniHistory.when(comparisons, "", ""))).held();
  }

  private long count(String from) {
    Reply page = read(MiniHistory.count(from, "9", 0, 0));
    List<Row> rest = page.rows();
    return page.number() + (rest.isEmpty() ? 0 : count(rest.getFirst().key()));
  }

  private Reply write(String clause) {
    ByteBuffer request = MiniHistory.request(keyspace, clause);
    apply(() -> store.write(index, 0, request, 0, request.capacity()));
    return Reply.copyOf(store.results());
  }

  private void apply(BooleanSupplier entry) {
    index++;
    lsm.apply(
        () -> {
          for (boolean isDone = false; !isDone; lsm.awaitTicket(store.ticket())) {
            store.resume(Knob.APPLY_BYTES.defaultValue(), lsm::mayChange);
            isDone = entry.getAsBoolean();
            workBytes += store.workBytes();
          }
          store.end();
        });
  }

  private MvccReader start(String clause) {
    MvccReader reader = store.newReader(Knob.MVCC_PAGE_BYTES.defaultValue());
    ByteBuffer request = MiniHistory.request(keyspace, clause);
    reader.start(request, request.capacity());
    return reader;
  }

  private Reply read(String clause) {
    MvccReader reader = start(clause);
    lsm.await(() -> reader.resume(0) == State.END);
    workBytes += reader.workBytes();
    return Reply.copyOf(reader.answer());
  }

  private static String key(int number) {
    return Integer.toString(100_000 + number);
  }
}
