package io.apexkv.checker.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.checker.transactions.Submission.Ending;
import io.apexkv.checker.transactions.Submission.Kind;
import io.apexkv.checker.transactions.Submission.Moment;
import io.apexkv.checker.transactions.Submission.Seen;
import io.apexkv.checker.transactions.Submission.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each anomaly is found, and its harmless twin is not. */
class SerializabilityCheckerTest {

  private static final Seen ABSENT = new Seen(false, 0, 0, 0, "");

  private static Term term(Kind kind, String key, long number) {
    return new Term(kind, key, number, kind == Kind.PUT ? "1" : "");
  }

  private static Term put(String key) {
    return term(Kind.PUT, key, 0);
  }

  private static Term get(String key) {
    return term(Kind.GET, key, 0);
  }

  private static Seen stored(long version, long number) {
    return new Seen(true, version, 0, number, "");
  }

  private static Seen one(long version) {
    return new Seen(true, version, 0, 0, "1");
  }

  /** A leader is elected each second, and one stalls at 900. */
  private static Moment at(long time) {
    return new Moment(time, time * 1_000_000, time / 1000, time < 900 ? 0 : 1);
  }

  private static Submission ran(long from, long to, List<Term> terms, Seen... results) {
    List<Term> comparisons =
        terms.stream().filter(term -> term.kind().compareTo(Kind.GET) < 0).toList();
    List<Term> then = terms.subList(comparisons.size(), terms.size());
    return new Submission(
        comparisons, then, List.of(), at(from), at(to), Ending.THEN_RAN, List.of(results));
  }

  private static Submission ended(long from, Moment to, Ending ending, Term... then) {
    return new Submission(List.of(), List.of(then), List.of(), at(from), to, ending, List.of());
  }

  private static Submission plainPut(long from, long to, String value) {
    return ran(from, to, List.of(new Term(Kind.PUT, "a", 0, value)), stored(0, value.length()));
  }

  private static Submission plainGet(long from, long to, String value) {
    return ran(from, to, List.of(get("a")), new Seen(true, 0, 0, 0, value));
  }

  /** Puts two keys of different partitions. */
  private static Submission across(String first, long version, String second, long otherVersion) {
    List<Term> puts =
        List.of(new Term(Kind.PUT, first, 0, "1"), new Term(Kind.PUT, second, 0, "1"));
    return ran(1, 9, puts, stored(version, 1), stored(otherVersion, 1));
  }

  @Test
  void onlyTransactionsWithoutACommonKeyMayCommitInDifferentOrders() {
    Submission first = across("a", 1, "b", 8);
    assertEquals(
        Verdict.LINEARIZABLE,
        SerializabilityChecker.check(
                List.of(first, across("c", 2, "d", 7), across("a", 3, "d", 9)),
                key -> key.charAt(0) % 2,
                100)
            .verdict());
    assertEquals(
        Verdict.NOT_LINEARIZABLE,
        SerializabilityChecker.check(
                List.of(first, across("a", 2, "b", 7)), key -> key.charAt(0) % 2, 100)
            .verdict());
  }

  /** Odd and even letters are partitions, whose slices have so many terms. */
  private record Slices(int maxTerms) implements Partitions {
    @Override
    public long of(String key) {
      return key.charAt(0) % 2;
    }

    @Override
    public boolean maySlice(List<Term> terms) {
      return terms.size() > maxTerms;
    }

    Verdict verdict(Submission... history) {
      return SerializabilityChecker.check(List.of(history), this, 100).verdict();
    }
  }

  @Test
  void theKeysOfOneSliceShareAVersion() {
    List<Term> puts = List.of(put("a"), put("b"), put("c"));
    Submission whole = ran(1, 9, puts, stored(4, 1), stored(8, 1), stored(4, 1));
    Submission split = ran(1, 9, puts, stored(4, 1), stored(8, 1), stored(5, 1));
    assertEquals(Verdict.LINEARIZABLE, new Slices(2).verdict(whole));
    assertEquals(Verdict.NOT_LINEARIZABLE, new Slices(2).verdict(split));
    assertEquals(Verdict.LINEARIZABLE, new Slices(1).verdict(split));
  }

  @Test
  void aTransactionInOnePartitionHasNoSlices() {
    Submission split = ran(1, 9, List.of(put("a"), put("c")), stored(4, 1), stored(5, 1));
    assertEquals(Verdict.NOT_LINEARIZABLE, new Slices(1).verdict(split));
  }

  @Test
  void theVersionOfASliceAlsoOrdersTheKeysThatItReads() {
    Submission reader =
        ran(1, 9, List.of(put("a"), put("b"), get("c")), stored(4, 1), stored(8, 1), one(5));
    Submission writer = ran(1, 9, List.of(put("c")), stored(5, 1));
    assertEquals(Verdict.NOT_LINEARIZABLE, new Slices(2).verdict(reader, writer));
    assertEquals(Verdict.LINEARIZABLE, new Slices(1).verdict(reader, writer));
  }

  /** 24 puts of v0 to v23. All begin before 100, and end after it. */
  private static List<Submission> concurrentPuts() {
    List<Submission> puts = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      puts.add(plainPut(10 + i, 110 + i, "v" + i));
    }
    return puts;
  }

  private static void assertValid(boolean isValid, List<Submission> first, Submission... more) {
    List<Submission> all = new ArrayList<>(first);
    all.addAll(List.of(more));
    assertValid(isValid, all.toArray(Submission[]::new));
  }

  private static void assertValid(boolean isValid, Submission... submissions) {
    assertEquals(
        isValid ? Verdict.LINEARIZABLE : Verdict.NOT_LINEARIZABLE,
        SerializabilityChecker.check(List.of(submissions), 1000).verdict());
  }

  @Test
  void aReadSeesAllOfATransactionOrNothing() {
    Submission write = ran(1, 4, List.of(put("a"), put("b")), stored(5, 1), stored(5, 1));
    List<Term> both = List.of(get("a"), get("b"));
    assertValid(true, write, ran(2, 3, both, one(5), one(5)));
    assertValid(true, write, ran(2, 3, both, ABSENT, ABSENT));
    assertValid(false, write, ran(2, 3, both, one(5), ABSENT));
    assertValid(false, write, ran(5, 6, both, ABSENT, ABSENT));
  }

  @Test
  void writeSkewIsFound() {
    Submission one = ran(1, 4, List.of(term(Kind.ABSENT, "a", 0), put("b")), stored(5, 1));
    assertValid(false, one, ran(2, 3, List.of(term(Kind.ABSENT, "b", 0), put("a")), stored(6, 1)));
    assertValid(true, one, ran(2, 3, List.of(term(Kind.PRESENT, "b", 0), put("a")), stored(6, 1)));
  }

  @Test
  void anUnknownTransactionRunsOnceOrNever() {
    Term increment = term(Kind.INCR, "n", 1);
    Submission unknown = ended(1, Moment.NEVER, Ending.UNKNOWN, increment);
    assertValid(true, unknown, ran(2, 3, List.of(increment), stored(5, 1)));
    assertValid(true, unknown, ran(2, 3, List.of(increment), stored(5, 2)));
    assertValid(false, unknown, ran(2, 3, List.of(increment), stored(5, 3)));
  }

  @Test
  void versionsGrowAndAreWhatWasTold() {
    Submission first = ran(1, 2, List.of(put("a")), stored(5, 1));
    assertValid(false, first, ran(3, 4, List.of(put("a")), stored(4, 1)));
    assertValid(false, first, ran(3, 4, List.of(put("a")), stored(5, 1)));
    assertValid(false, first, ran(3, 4, List.of(get("a")), one(6)));
    Submission plain = ran(3, 4, List.of(put("a")), stored(0, 1));
    assertValid(true, first, plain, ran(5, 6, List.of(term(Kind.VERSION, "a", 6))));
    assertValid(false, first, plain, ran(5, 6, List.of(term(Kind.VERSION, "a", 5))));
  }

  @Test
  void anAbortNeedsAReasonAndChangesNothing() {
    Submission abort =
        ended(3, at(4), Ending.ABORTED, put("b"), term(Kind.INCR, "a", Long.MAX_VALUE));
    Submission reason = ran(1, 2, List.of(put("a")), stored(5, 1));
    assertValid(false, abort);
    assertValid(true, reason, abort, ran(5, 6, List.of(get("b")), ABSENT));
    assertValid(false, reason, abort, ran(5, 6, List.of(get("b")), one(6)));
  }

  @Test
  void aKeyExpiresNeitherEarlyNorLateAndStaysGone() {
    Submission write = ran(1, 2, List.of(term(Kind.PUT, "a", 100)), stored(5, 1));
    List<Term> read = List.of(get("a"));
    assertValid(false, write, ran(80, 81, read, ABSENT));
    assertValid(true, write, ran(90, 91, read, ABSENT));
    assertValid(true, write, ran(115, 116, read, one(5)));
    assertValid(false, write, ran(125, 126, read, one(5)));
    assertValid(true, write, ran(1125, 1126, read, one(5)));
    assertValid(false, write, ran(90, 91, read, ABSENT), ran(92, 93, read, one(5)));
  }

  @Test
  void aStallExcusesOnlyLeasesAndLocks() {
    List<Term> read = List.of(get("a"));
    Submission put = ran(1, 2, List.of(term(Kind.PUT, "a", 100)), stored(5, 1));
    assertValid(false, put, ran(950, 951, read, one(5)));
    Submission grant = ran(1, 2, List.of(new Term(Kind.GRANT, "a", 100, "1")), stored(5, 1));
    assertValid(false, grant, ran(850, 851, read, one(5)));
    assertValid(true, grant, ran(950, 951, read, one(5)));
    Submission lock = ran(1, 2, List.of(term(Kind.LOCK, "l", 100)), stored(5, 0));
    List<Term> renew = List.of(term(Kind.RENEW_LOCK, "l", 5));
    assertValid(false, lock, ran(850, 851, renew, stored(5, 0)));
    assertValid(true, lock, ran(950, 951, renew, stored(5, 0)));
  }

  @Test
  void onlyPutAndPersistEndATimeToLive() {
    Submission write = ran(1, 2, List.of(term(Kind.PUT, "a", 100)), stored(5, 1));
    Submission gone = ran(200, 201, List.of(get("a")), ABSENT);
    Seen found = new Seen(true, 0, 0, 0, "");
    assertValid(true, write, ran(3, 4, List.of(term(Kind.INCR, "a", 0)), stored(6, 1)), gone);
    assertValid(false, write, ran(3, 4, List.of(put("a")), stored(6, 1)), gone);
    assertValid(false, write, ran(3, 4, List.of(term(Kind.PERSIST, "a", 0)), found), gone);
    assertValid(false, write, ran(3, 4, List.of(term(Kind.EXPIRE, "a", 500)), found), gone);
    List<Term> timeToLive = List.of(term(Kind.TTL, "a", 0));
    assertValid(true, write, ran(3, 4, timeToLive, stored(5, 98)));
    assertValid(false, write, ran(3, 4, timeToLive, stored(5, 101)));
    assertValid(false, write, ran(3, 4, timeToLive, stored(5, -1)));
  }

  @Test
  void putKeepTtlKeepsATimeToLive() {
    Submission write = ran(1, 2, List.of(term(Kind.PUT, "a", 100)), stored(5, 1));
    Submission keep = ran(3, 4, List.of(new Term(Kind.PUT_KEEP_TTL, "a", 0, "1")), stored(6, 1));
    assertValid(true, write, keep, ran(200, 201, List.of(get("a")), ABSENT));
    assertValid(false, write, keep, ran(200, 201, List.of(get("a")), one(6)));
  }

  @Test
  void expireIfAppliesExactlyInItsCasesAsFarAsTheyAreKnown() {
    Submission write = ran(1, 2, List.of(term(Kind.PUT, "a", 100)), stored(5, 1));
    Seen found = new Seen(true, 0, 0, 0, "");
    long never = 1L << 56;
    long sooner = 2L << 56;
    long later = 8L << 56;
    for (long number : List.of(sooner | 500, later | 10, later)) {
      assertValid(true, write, expireIf(number, found));
      assertValid(false, write, expireIf(number, ABSENT));
    }
    for (long number : List.of(never | 500, later | 500, sooner | 10)) {
      assertValid(false, write, expireIf(number, found));
      assertValid(true, write, expireIf(number, ABSENT));
    }
    assertValid(true, write, expireIf(sooner | 98, found));
    assertValid(true, write, expireIf(sooner | 98, ABSENT));
    assertValid(false, write, expireIf(later, found), ran(5, 6, List.of(get("a")), one(5)));
  }

  private static Submission expireIf(long number, Seen result) {
    return ran(3, 4, List.of(term(Kind.EXPIRE_IF, "a", number)), result);
  }

  @Test
  void anUnknownOutcomeDoesNotExcuseAnEarlyExpiry() {
    Submission write = ran(1, 2, List.of(term(Kind.PUT, "a", 100)), stored(5, 1));
    Submission unknown = ended(3, Moment.NEVER, Ending.UNKNOWN, get("a"));
    assertValid(false, write, unknown, ran(80, 81, List.of(get("a")), ABSENT));
    assertValid(true, write, unknown, ran(90, 91, List.of(get("a")), ABSENT));
  }

  /** As in seed 2836: only the last answer shows that the search has to go back to the start. */
  @Test
  void aLongQueueOfTicketsThatMayHaveExpiredIsDecided() {
    List<Submission> history = new ArrayList<>();
    history.add(ran(1, 2, List.of(term(Kind.LOCK, "l", 10)), stored(1, 0)));
    history.add(ran(3, 4, List.of(put("a")), stored(2, 1)));
    List<Term> fence = List.of(term(Kind.FENCE, "l", 1));
    List<Term> delete = List.of(term(Kind.DEL, "a", 0));
    history.add(
        new Submission(fence, delete, List.of(), at(5), Moment.NEVER, Ending.UNKNOWN, List.of()));
    history.add(ran(20, 21, List.of(term(Kind.LOCK, "l", 5000)), stored(3, 0)));
    for (int i = 0; i < 12; i++) {
      history.add(
          ran(900 + 2 * i, 901 + 2 * i, List.of(term(Kind.LOCK, "l", 200)), stored(4 + i, 1)));
    }
    for (int i = 0; i < 12; i++) { // after an election, no ticket must have expired
      history.add(
          ran(2000 + 2 * i, 2001 + 2 * i, List.of(term(Kind.RENEW_LOCK, "l", 3)), stored(3, 0)));
    }
    assertValid(true, history, ran(2100, 2101, List.of(get("a")), ABSENT));
    assertValid(false, history, ran(2100, 2101, List.of(get("a")), one(1)));
  }

  @Test
  void anyExpiredTicketMakesRoomInAFullQueue() {
    List<Submission> history = new ArrayList<>();
    for (int i = 0; i < 256; i++) {
      Term lock = term(Kind.LOCK, "l", i == 100 ? 1000 : 5000);
      history.add(ran(2 * i + 1, 2 * i + 2, List.of(lock), stored(i + 1, i)));
    }
    List<Term> oneMore = List.of(term(Kind.LOCK, "l", 5000));
    assertValid(false, history, ran(600, 601, oneMore, stored(300, 1)));
    assertValid(true, history, ran(2000, 2001, oneMore, stored(300, 1)));
  }

  @Test
  void manyConcurrentPutsThatNobodySeesAreDecided() {
    assertValid(true, concurrentPuts(), plainGet(200, 201, "v0"));
    assertValid(true, concurrentPuts(), plainGet(200, 201, "v23"));
    assertValid(false, concurrentPuts(), plainGet(200, 201, "v24"));
    assertValid(false, concurrentPuts(), ran(200, 201, List.of(get("a")), ABSENT));
  }

  @Test
  void anUnseenPutCanComeLastIfItEndsLastOrExpires() {
    Submission delete = ran(4, 5, List.of(term(Kind.DEL, "a", 0)), stored(0, 0));
    Submission present = ran(11, 12, List.of(term(Kind.PRESENT, "a", 0)));
    assertValid(true, plainPut(1, 10, "slow"), plainPut(2, 3, "fast"), delete, present);
    Submission brief = ran(1, 3, List.of(term(Kind.PUT, "a", 10)), stored(0, 1));
    assertValid(true, brief, plainPut(2, 4, "lasts"), ran(100, 101, List.of(get("a")), ABSENT));
  }

  @Test
  void manyConcurrentPutsThatAreAllReadAreDecided() {
    List<Submission> history = concurrentPuts();
    for (int i = 0; i < 24; i++) {
      history.add(plainGet(50 + i, 150 + i, "v" + (23 - i)));
    }
    assertValid(true, history, plainGet(200, 201, "v7"));
  }

  @Test
  void aStaleReadIsTheCulpritAndNotTheWriteBeforeIt() {
    Submission stale = plainGet(5, 6, "old");
    List<Submission> history = List.of(plainPut(1, 2, "old"), plainPut(3, 4, "new"), stale);
    assertEquals(Optional.of(stale), SerializabilityChecker.check(history, 1000).culprit());
  }

  @Test
  void aBudgetThatRunsOutIsNoVerdict() {
    List<Submission> submissions = List.of(ran(1, 2, List.of(get("a")), ABSENT));
    assertEquals(Verdict.UNKNOWN, SerializabilityChecker.check(submissions, 0).verdict());
  }
}
