package io.apexkv.kernel.mvcc;

import static io.apexkv.kernel.node.MiniHistory.clause;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.kit.SeededRuns;
import io.apexkv.kernel.mvcc.MvccModel.Event;
import io.apexkv.kernel.node.MiniHistory;
import io.apexkv.kernel.node.MiniHistory.Reply;
import io.apexkv.kernel.node.MiniHistory.Row;
import io.apexkv.kernel.store.Cursor.State;
import io.apexkv.kernel.store.lsm.LsmFixture;
import io.apexkv.kernel.store.lsm.LsmFixture.Setup;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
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
 * MVCC over an LSM tree on a fake disk behaves like {@link MvccModel}. Reads run beside writes,
 * compactions and garbage collection, which must leave exactly the reachable versions.
 */
@Tag("full")
final class MvccModelTest {

  private static final int PART_BYTES = 2048;
  private static final int MAX_INLINE_BYTES = 512;
  private static final int GRACE_MILLIS = 20;
  private static final int LEASE_MILLIS = 100;
  private static final int MAX_PUTS = 400;

  /** A page may have only one row, and some runs read over 12,000 keys several times. */
  private static final int MAX_PAGES = 200_000;

  enum Kind {
    PUT,
    PUT_LEASED,
    OVERWRITE,
    DELETE,
    COMPARE,
    GRANT_OR_RENEW,
    REVOKE,
    COMPACT,
    TICK,
    RANGE,
    COUNT,
    TALLY,
    WATCH,
    SNAPSHOT,
    CRASH,
    CORRUPT
  }

  /** Acts on {@code count} keys or leases from {@code first} on, or {@code count} times. */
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
            Arbitraries.integers().between(0, 80),
            Arbitraries.of(1, 2, 5, 17, 70),
            Arbitraries.of(
                0, 9, MAX_INLINE_BYTES, MAX_INLINE_BYTES + 1, PART_BYTES, PART_BYTES + 1))
        .as(Action::new)
        .list()
        .ofMinSize(40)
        .ofMaxSize(80);
  }

  @Example
  void fuzz() {
    SeededRuns runs = new SeededRuns();
    runs.run(1, random -> runRandomActions(runs, random));
  }

  /** Tiny limits split a watch into thousands of pages, and disk reads are slow. */
  @Example
  @Tag("long")
  void aSlowReadInTinyPagesEnds() {
    int keys = 3000;
    Driver driver = new Driver(new Setup(1, 64 << 10, 64 << 10, true, 20));
    driver.pageBytes = () -> 64;
    driver.run(new Action(Kind.PUT, 10, keys, 3000));
    driver.run(new Action(Kind.PUT, 10, keys, 3000));
    driver.lsm.snapshot();
    driver.lsm.restart();

    driver.watch("0", "9", 1);
    driver.awaitReads();

    assertTrue(driver.longestReadSteps > 200_000, "the read is not slow any more; add keys");
  }

  private void runRandomActions(SeededRuns runs, Random random) {
    Driver driver = new Driver(Setup.draw(runs, random));
    int scale = runs.size(1, 10);
    for (Action each : actions().generator(1000).next(random).value()) {
      driver.run(
          new Action(each.kind(), scale * each.first(), scale * each.count(), each.valueBytes()));
    }
    driver.finish();
  }

  /** Uses a server's chunk and page sizes, because tiny ones multiply the disk reads. */
  @Property
  @Tag("long")
  void aColdWatchReadsInProportionToItsResult(@ForAll("valueSizes") int valueBytes) {
    int keys = 2000;
    Driver driver = new Driver(new Setup(1, 4 << 20, 1 << 20, false, 20));
    driver.pageBytes = () -> Knob.MVCC_PAGE_BYTES.defaultValue();
    driver.run(new Action(Kind.PUT, 10, keys, valueBytes));
    driver.run(new Action(Kind.PUT, 10, keys, valueBytes));
    driver.lsm.snapshot();
    driver.lsm.restart();
    long before = driver.lsm.readBytes();

    driver.watch("0", "9", 1);
    driver.awaitReads();

    long returned = 3L * keys * valueBytes; // the second put also has a previous value
    long read = driver.lsm.readBytes() - before;
    assertTrue(read > returned / 2, "the values are on disk");
    assertTrue(read < 4 * returned, read + " bytes read for " + returned);
  }

  @Provide
  Arbitrary<Integer> valueSizes() {
    return Arbitraries.of(MAX_INLINE_BYTES, MAX_INLINE_BYTES + 1, PART_BYTES, PART_BYTES + 1);
  }

  @Property(tries = 100, seed = "1")
  @StatisticsReport(onFailureOnly = true)
  void behavesLikeAListOfChanges(
      @ForAll("setups") Setup setup, @ForAll("actions") List<Action> actions) {
    Driver driver = new Driver(setup);
    actions.forEach(driver::run);
    driver.finish();
    // MVCC_INLINE_BYTES limits a replica's responses, which this model does not include.
    driver.lsm.requireReached(Knob.MVCC_PAGE_BYTES, Knob.MVCC_PAGE_BYTES);
    driver.lsm.requireReached(Knob.MVCC_PAGE_VISITS, Knob.MVCC_EXPIRED_LEASES);
  }

  /** More keys, versions and leases than one page or one tick takes. */
  @Example
  void crossesTheLimitsOfAServer() {
    Driver driver = new Driver(new Setup(1, 1 << 20, 1 << 20, false, 1));
    driver.run(new Action(Kind.GRANT_OR_RENEW, 0, 300, 0));
    driver.run(new Action(Kind.PUT_LEASED, 0, 1500, 9));
    driver.run(new Action(Kind.PUT, 1500, 12_000, 0));
    driver.run(new Action(Kind.OVERWRITE, 3, 1100, 9));
    driver.run(new Action(Kind.TICK, 0, LEASE_MILLIS, 0));
    driver.run(new Action(Kind.DELETE, 1000, 12_000, 0));
    driver.verifyAll();
    driver.run(new Action(Kind.OVERWRITE, 3, 1, 9));
    driver.run(new Action(Kind.COMPACT, 0, 1, 0));
    assertTrue(driver.lsm.report().tables() > 0);
    driver.finish();
  }

  private record Read(MvccReader reader, Consumer<Reply> then) {}

  /** A range comparison, its meaning, and the TALLY steps that reads have returned so far. */
  private record Comparison(
      String from,
      String to,
      String clause,
      Predicate<Row> test,
      boolean holdsIfEmpty,
      List<String> tallies) {
    String lastTally() {
      return tallies.isEmpty() ? "" : tallies.getLast();
    }

    boolean holdsIn(TreeMap<String, Row> state) {
      Collection<Row> rows = state.subMap(from, to).values();
      return rows.isEmpty() ? holdsIfEmpty : rows.stream().allMatch(test);
    }
  }

  /** Applies each action to the store and to the model, and compares them. */
  private static final class Driver implements LsmFixture.Model {
    private final ArrayDeque<Read> reads = new ArrayDeque<>();
    private final ArrayDeque<Comparison> comparisons = new ArrayDeque<>();
    private final Random random;
    private final LsmFixture lsm;
    private MvccModel model = new MvccModel();
    private MvccStore store;
    private IntSupplier pageBytes;
    private int keyspace;
    private long index;
    private long nowMillis;
    private long endedPages;
    private long longestReadSteps;
    private boolean areReadsStalled;

    Driver(Setup setup) {
      random = new Random(setup.seed());
      pageBytes = () -> 1 << random.nextInt(6, 17);
      lsm = new LsmFixture(setup, this);
      store = new MvccStore(lsm.engine(), lsm.knobs());
      String create = clause(RevisionClause.CREATE, 0, 0, PART_BYTES, GRACE_MILLIS, "k", "", "");
      keyspace = (int) write(create, RevisionAnswer.OK).number();
      lsm.snapshot();
    }

    @Override
    public Runnable checkpoint() {
      MvccModel saved = model.copy();
      return () -> {
        model = saved.copy();
        store = new MvccStore(lsm.engine(), lsm.knobs());
        reads.clear();
        comparisons.clear();
      };
    }

    void run(Action action) {
      lsm.run(() -> perform(action));
      areReadsStalled = false;
    }

    private void perform(Action action) {
      int count = action.count();
      String from = key(action.first());
      String to = key(action.first() + count);
      long lease = 1L + action.first() % 4;
      switch (action.kind()) {
        case PUT -> put(action.first(), count, action.valueBytes(), 0);
        case PUT_LEASED -> {
          grantOrRenew(lease);
          put(action.first(), count, action.valueBytes(), lease);
        }
        case OVERWRITE -> {
          for (int i = 0; i < count; i++) {
            put(action.first(), 1, action.valueBytes(), 0);
          }
        }
        case DELETE -> {
          model.delete(row -> isIn(row, from, to));
          transact(MiniHistory.delete(from, count == 1 ? "" : to));
        }
        case COMPARE ->
            compare(comparisons.isEmpty() ? anyComparison(from, to) : comparisons.remove());
        case TALLY -> {
          comparisons.add(anyComparison(from, to));
          comparisons.forEach(this::tally);
        }
        case COUNT -> {
          count("0", "9", model.revision, 0);
          count(from, to, anyRevision(), random.nextInt(3));
        }
        case GRANT_OR_RENEW -> {
          for (int i = 0; i < count; i++) {
            grantOrRenew(lease + i);
          }
        }
        case REVOKE -> {
          int status =
              model.leases.containsKey(lease) ? RevisionAnswer.OK : RevisionAnswer.NO_LEASE;
          model.revoke(lease);
          write(clause(RevisionClause.REVOKE, lease, 0), status);
        }
        case COMPACT -> {
          range("0", "9", anyRevision());
          lsm.idle(1);
          areReadsStalled = true; // garbage collection overtakes the read
          compact(Math.max(1, model.revision + 1 - count));
          tick(random.nextInt(2 * GRACE_MILLIS));
        }
        case TICK -> tick(count);
        case RANGE -> range(from, to, anyRevision());
        case WATCH -> watch(from, count <= 2 ? "" : to, anyRevision());
        case SNAPSHOT -> lsm.snapshot();
        case CRASH -> lsm.crashIn(count);
        case CORRUPT -> lsm.corrupt();
      }
    }

    /** From just below the compact revision to the current one. */
    private long anyRevision() {
      return random.nextLong(Math.max(1, model.compactRevision - 1), model.revision + 1);
    }

    // Writes. The model changes first, because a snapshot may begin as soon as the entry ends.

    private void put(int first, int count, int valueBytes, long lease) {
      for (int done = 0; done < count; done += MAX_PUTS) {
        StringBuilder steps = new StringBuilder();
        for (int i = done; i < Math.min(count, done + MAX_PUTS); i++) {
          String value = (index + "." + i).repeat(valueBytes).substring(0, valueBytes);
          model.put(key(first + i), value, lease);
          steps.append(MiniHistory.put(key(first + i), value, lease));
        }
        transact(steps.toString());
      }
    }

    private Comparison anyComparison(String from, String to) {
      int orders = random.nextInt(1, 7);
      long bound = anyRevision();
      String value =
          model.current.subMap(from, to).values().stream().map(Row::value).findFirst().orElse("");
      boolean isOfValues = random.nextBoolean();
      int kind = isOfValues ? RevisionClause.HAS_VALUE : RevisionClause.HAS_REVISION;
      Predicate<Row> test =
          row -> {
            int order =
                isOfValues ? row.value().compareTo(value) : Long.compare(row.revision(), bound);
            return (orders & (1 << (1 + Integer.signum(order)))) != 0;
          };
      return new Comparison(
          from,
          to,
          clause(kind, orders, bound, 0, 0, from, to, value),
          test,
          !isOfValues && (orders & RevisionClause.LESS) != 0,
          new ArrayList<>());
    }

    /** Runs a comparison in a read-only transaction, and in one that writes its result. */
    private void compare(Comparison comparison) {
      String steps = comparison.clause() + comparison.lastTally();
      read(
          MiniHistory.transactWithTallies(MiniHistory.when(steps, "", "")),
          reply -> assertEquals(comparison.holdsIn(model.at(reply.revision())), reply.held()));
      boolean holds = comparison.holdsIn(model.current);
      String key = comparison.from();
      model.put(key, "" + holds, 0);
      model.commit();
      String choice =
          MiniHistory.when(
              steps, MiniHistory.put(key, "true", 0), MiniHistory.put(key, "false", 0));
      assertEquals(holds, write(MiniHistory.transactWithTallies(choice), RevisionAnswer.OK).held());
    }

    private void transact(String steps) {
      model.commit();
      write(MiniHistory.transact(steps), RevisionAnswer.OK);
    }

    private void grantOrRenew(long lease) {
      boolean isNew = model.leases.put(lease, nowMillis + LEASE_MILLIS) == null;
      int kind = isNew ? RevisionClause.GRANT : RevisionClause.RENEW;
      write(clause(kind, lease, LEASE_MILLIS), RevisionAnswer.OK);
    }

    private void compact(long revision) {
      int status = revision > model.compactRevision ? RevisionAnswer.OK : RevisionAnswer.COMPACTED;
      model.compactRevision = Math.max(model.compactRevision, revision);
      write(clause(RevisionClause.COMPACT, revision, 0), status);
    }

    private void tick(int millis) {
      nowMillis += millis;
      boolean isBounded = random.nextBoolean();
      model.expireLeases(nowMillis);
      lsm.apply(
          () ->
              lsm.await(
                  () -> {
                    applyEntry(() -> store.tick(index, nowMillis, false, isBounded));
                    return store.dueMillis() > nowMillis;
                  }));
    }

    private Reply write(String clause, int status) {
      ByteBuffer request = request(clause);
      lsm.apply(
          () -> applyEntry(() -> store.write(index, nowMillis, request, 0, request.capacity())));
      Reply reply = Reply.copyOf(store.results());
      assertEquals(status, reply.status());
      assertEquals(model.revision, reply.revision());
      assertEquals(model.compactRevision, reply.floor());
      return reply;
    }

    /** Interrupts the entry at random, as a used-up budget or a slow snapshot does. */
    private void applyEntry(BooleanSupplier entry) {
      index++;
      while (true) {
        store.resume(1 << random.nextInt(22), () -> lsm.mayChange() && random.nextInt(50) > 0);
        if (entry.getAsBoolean()) {
          store.end();
          lsm.engine().unpin();
          return;
        }
        lsm.awaitTicket(store.ticket());
      }
    }

    // Reads. They continue during later actions.

    private void range(String from, String to, long revision) {
      List<Row> expected = List.copyOf(model.at(revision).subMap(from, to).values());
      rangePage(from, to, revision, 0, expected);
      listedPage(from, to, revision, expected.reversed());
    }

    /** Reads the sizes of keys in another order. */
    private void listedPage(String from, String to, long revision, List<Row> expected) {
      List<Row> listed = expected.subList(0, Math.min(expected.size(), 50));
      String[] keys = listed.stream().map(Row::key).toArray(String[]::new);
      boolean withSizes = revision % 2 == 0;
      readAt(
          revision,
          0,
          MiniHistory.listed(
              from, to, revision, withSizes ? RevisionClause.SIZES : RevisionClause.DETAILS, keys),
          page -> {
            List<Row> rows = page.rows();
            boolean hasMore = !rows.isEmpty() && rows.getLast().kind() == RevisionRow.REST;
            if (hasMore) {
              assertEquals(keys[rows.size() - 1], rows.removeLast().key());
            }
            assertIterableEquals(
                listed.stream()
                    .limit(hasMore ? rows.size() : keys.length)
                    .map(row -> withSizes ? row.sized() : row)
                    .toList(),
                rows);
          });
    }

    private void rangePage(String from, String to, long revision, int options, List<Row> expected) {
      readAt(
          revision,
          options,
          MiniHistory.range(from, to, revision, options),
          page -> {
            List<Row> rows = page.rows();
            if (rows.isEmpty() || rows.getLast().kind() != RevisionRow.REST) {
              assertIterableEquals(expected, rows);
              return;
            }
            String next = rows.removeLast().key();
            assertIterableEquals(
                expected.stream().takeWhile(row -> isIn(row, from, next)).toList(), rows);
            List<Row> rest = List.copyOf(expected.subList(rows.size(), expected.size()));
            rangePage(next, to, revision, RevisionClause.BEGUN, rest);
          });
    }

    /** Advances a tally by one page, and checks its counts. */
    private void tally(Comparison comparison) {
      read(
          MiniHistory.compare(comparison.clause(), comparison.lastTally()),
          page -> {
            if (page.status() == RevisionAnswer.COMPACTED) {
              assertTrue(model.compactRevision > 0);
              return;
            }
            Row tally = page.rows().getFirst();
            Collection<Row> scanned =
                model
                    .before(tally.revision(), tally.created())
                    .subMap(
                        comparison.from(), tally.key().isEmpty() ? comparison.to() : tally.key())
                    .values();
            assertEquals(scanned.size(), tally.writes());
            assertEquals(
                scanned.stream().filter(comparison.test().negate()).count(), tally.lease());
            comparison.tallies().add(page.tally());
          });
    }

    private void count(String from, String to, long revision, int limit) {
      readAt(
          revision,
          0,
          MiniHistory.count(from, to, revision, limit),
          page -> {
            List<Row> rows = page.rows();
            boolean hasMore = !rows.isEmpty() && rows.getLast().kind() == RevisionRow.REST;
            String end = hasMore ? rows.removeLast().key() : to;
            Collection<String> keys = model.at(revision).subMap(from, end).keySet();
            assertEquals(keys.size(), page.number());
            assertEquals(keys.stream().limit(limit).toList(), rows.stream().map(Row::key).toList());
            if (hasMore) {
              count(end, to, revision, limit - rows.size());
            }
          });
    }

    private void watch(String from, String to, long first) {
      watchPage(from, to, first, first, 0, new ArrayList<>());
    }

    private void watchPage(
        String from, String to, long first, long revision, int position, List<Row> rows) {
      boolean hasPrevious = !rows.isEmpty() && rows.getLast().kind() == RevisionRow.PREVIOUS;
      int options = RevisionClause.DETAILS | (hasPrevious ? RevisionClause.HAS_PREVIOUS : 0);
      readAt(
          revision,
          options,
          clause(RevisionClause.CHANGES, options, revision, position, 0, from, to, ""),
          page -> {
            rows.addAll(page.rows());
            if (page.number() <= page.revision()) {
              int next = page.payload().getInt(RevisionAnswer.POSITION_AT);
              watchPage(from, to, first, page.number(), next, rows);
            } else {
              assertEvents(
                  row ->
                      isIn(row, from, to)
                          && row.revision() >= first
                          && row.revision() <= page.revision(),
                  new ArrayDeque<>(rows));
            }
          });
    }

    /** An event at or below the compact revision may lack its previous version. */
    private void assertEvents(Predicate<Row> filter, ArrayDeque<Row> rows) {
      for (Event event : model.events) {
        if (filter.test(event.version())) {
          Row previous = rows.element().kind() == RevisionRow.PREVIOUS ? rows.remove() : null;
          assertEquals(event.version(), rows.remove());
          if (previous != null || event.version().revision() > model.compactRevision) {
            assertEquals(event.previous(), previous == null ? null : asVersion(previous));
          }
        }
      }
      assertEquals(0, rows.size());
    }

    private void readAt(long revision, int options, String clause, Consumer<Reply> then) {
      read(
          clause,
          page -> {
            if (page.status() == RevisionAnswer.COMPACTED) {
              assertTrue(revision < model.compactRevision, "only compacted revisions are refused");
              return;
            }
            assertEquals(RevisionAnswer.OK, page.status());
            assertTrue(revision >= page.floor() || options == RevisionClause.BEGUN);
            then.accept(page);
          });
    }

    private void read(String clause, Consumer<Reply> then) {
      MvccReader reader = store.newReader(pageBytes.getAsInt());
      ByteBuffer request = request(clause);
      reader.start(request, request.capacity());
      reads.add(new Read(reader, then));
    }

    @Override
    public void step() {
      for (int left = reads.size(); left > 0; left--) {
        Read read = reads.remove();
        State state = areReadsStalled ? State.WAIT : read.reader().resume(nowMillis);
        if (state == State.WAIT) {
          reads.add(read);
          continue;
        }
        endedPages++;
        if (state == State.END) {
          read.then().accept(Reply.copyOf(read.reader().answer()));
        } else {
          assertTrue(lsm.isCorrupt(), "only corruption fails a read");
        }
      }
    }

    void verifyAll() {
      long oldest = Math.max(1, model.compactRevision);
      for (long revision : new long[] {oldest, anyRevision(), model.revision}) {
        range("0", "9", revision);
        count("0", "9", revision, 1);
      }
      watch("0", "9", oldest);
      awaitReads();
    }

    /** Each page has its own deadline, because tiny limits split a read into hundreds. */
    private void awaitReads() {
      long firstStep = lsm.steps();
      for (long last = endedPages + MAX_PAGES; !reads.isEmpty(); ) {
        long before = endedPages;
        assertTrue(before < last, "a read has a last page");
        lsm.await(() -> endedPages > before);
      }
      longestReadSteps = Math.max(longestReadSteps, lsm.steps() - firstStep);
    }

    void finish() {
      lsm.heal();
      assertNoGarbage();
      verifyAll();
      for (int first = 0; first < 2; first++) {
        run(new Action(Kind.PUT_LEASED, 9 * first, 9, 0));
      }
      tick(LEASE_MILLIS);
      run(new Action(Kind.DELETE, 10, 100, 0));
      compact(model.revision);
      assertNoGarbage();
      put(0, 1, 0, 0);
      compact(model.revision);
      assertNoGarbage();
      verifyAll();
      write(clause(RevisionClause.DROP, 0, 0), RevisionAnswer.OK);
      tick(0);
      assertEquals(0, lsm.engine().size());
      lsm.awaitObsoleteFilesDeleted();
    }

    private void assertNoGarbage() {
      tick(GRACE_MILLIS);
      tick(GRACE_MILLIS); // a second compaction waits for the grace period of the first
      List<Row> versions = model.reachable();
      long heads = versions.stream().map(Row::key).distinct().count();
      long members = model.current.values().stream().filter(row -> row.lease() != 0).count();
      long parts =
          versions.stream()
              .mapToLong(row -> row.value().length())
              .map(bytes -> bytes > MAX_INLINE_BYTES ? Math.ceilDiv(bytes, PART_BYTES) : 0)
              .sum();
      long items = 1 + heads + versions.size() + parts + members + 2L * model.leases.size();
      assertEquals(items, lsm.engine().size());

      KeyspaceMetadata metadata = new KeyspaceMetadata(lsm.engine());
      assertTrue(metadata.load(keyspace));
      assertEquals(model.current.size(), metadata.keys);
      assertEquals(versions.size(), metadata.versions);
      assertEquals(
          versions.stream().mapToInt(row -> row.key().length() + row.value().length()).sum(),
          metadata.bytes);
    }

    private ByteBuffer request(String clause) {
      return MiniHistory.request(keyspace, clause);
    }
  }

  private static Row asVersion(Row row) {
    return new Row(
        RevisionRow.VERSION,
        row.revision(),
        row.created(),
        row.writes(),
        row.lease(),
        row.key(),
        row.value());
  }

  private static boolean isIn(Row row, String from, String to) {
    return to.isEmpty()
        ? row.key().equals(from)
        : row.key().compareTo(from) >= 0 && row.key().compareTo(to) < 0;
  }

  /** Keys ascend with their numbers. One has the maximum length. */
  private static String key(int number) {
    return (10_000 + number) + "\377".repeat(number == 9 ? RevisionRequest.MAX_KEY_BYTES - 5 : 0);
  }
}
