package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static io.apexkv.kernel.node.MiniHistory.ENDLESS;
import static io.apexkv.kernel.node.MiniHistory.changes;
import static io.apexkv.kernel.node.MiniHistory.clause;
import static io.apexkv.kernel.node.MiniHistory.delete;
import static io.apexkv.kernel.node.MiniHistory.put;
import static io.apexkv.kernel.node.MiniHistory.range;
import static io.apexkv.kernel.node.MiniHistory.transact;
import static io.apexkv.kernel.node.MiniHistory.when;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.node.MiniHistory.Row;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.RevisionAnswer;
import io.apexkv.kernel.wire.RevisionClause;
import io.apexkv.kernel.wire.RevisionKeys;
import io.apexkv.kernel.wire.RevisionRequest;
import io.apexkv.kernel.wire.RevisionRow;
import io.apexkv.kernel.wire.ScanRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keyspaces with history in planned situations. */
final class HistoryKeyspaceTest {

  private static final int GRACE_MILLIS = 200;

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniHistory history = start(cluster);

  private static MiniHistory start(MiniCluster cluster) {
    cluster.setKnobs(
        Knobs.DEFAULT.with(Knob.MVCC_DROP_ITEMS, 128).with(Knob.MVCC_EXPIRED_KEYS, 128));
    cluster.spill(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 32 << 10));
    return new MiniHistory(cluster, GRACE_MILLIS);
  }

  private long grant(long millis) {
    return history.ok(clause(RevisionClause.GRANT, 0, millis)).number();
  }

  private void restartWith(Knobs knobs) {
    cluster.setKnobs(knobs);
    cluster.restartAll();
    history.connect(cluster.elect(1));
  }

  private void fill(int keys, long lease) {
    for (int first = 0; first < keys; first += 20) {
      history.write(
          IntStream.range(first, Math.min(keys, first + 20))
              .mapToObj(i -> put("k" + i, i % 2 == 0 ? "v".repeat(200) : "", lease))
              .toArray(String[]::new));
    }
  }

  @Test
  void aRangeListsOnlyKeysOfItsRange() {
    history.write(put("a", "1", 0), put("b", "2", 0), put("secret", "3", 0));

    var rows =
        history.ok(MiniHistory.listed("a", "c", 0, RevisionClause.DETAILS, "b", "ab", "a")).rows();
    history.send(MiniHistory.listed("a", "c", 0, RevisionClause.DETAILS, "a", "secret"));

    assertEquals(List.of("2", "1"), rows.stream().map(MiniHistory.Row::value).toList());
    assertBegins("MALFORMED", history.client.text());
  }

  @Test
  void sizesNeedLevelFive() {
    MiniHistory old = start(RollingUpgradeTest.released(3, 1));

    old.send(MiniHistory.range("a", "b", 0, RevisionClause.SIZES));

    assertEquals(FeatureGate.RANGE_SIZES.refusal(), old.client.text());
  }

  @Test
  void allComparisonsSeeTheStateBeforeTheTransaction() {
    String isAbsent =
        clause(RevisionClause.HAS_CREATED, RevisionClause.EQUAL, 0, 0, 0, "a", "", "");
    String nested =
        when(
            isAbsent,
            put("a", "", 0) + when(isAbsent, put("b", "", 0), put("c", "", 0)),
            when("", delete("b", ""), put("d", "", 0)));
    assertEquals(2, history.write(nested));
    assertEquals(List.of("a", "b"), history.keys());
    assertEquals(3, history.write(nested));
    assertEquals(3, history.write(nested), "no change makes no revision");
    assertEquals(List.of("a"), history.keys());
  }

  @Test
  void aReadOnlyTransactionTakesNoEntryAndKeepsItsPlaceInAPipeline() {
    String isOld = clause(RevisionClause.HAS_VALUE, RevisionClause.EQUAL, 0, 0, 0, "a", "b", "old");
    long before = cluster.elect(1).kernel.services().get(1).applied();

    history.client = MiniClient.ordered(cluster, cluster.elect(1), 1);
    history.send(transact(put("a", "old", 0)));
    history.send(transact(when(isOld, "", "")));
    history.send(transact(put("a", "new", 0)));

    assertEquals(2, history.reply().revision());
    assertTrue(history.reply().held());
    assertEquals(3, history.reply().revision());
    assertEquals(before + 2, cluster.elect(1).kernel.services().get(1).applied());
  }

  @Test
  void anIsolatedFollowerServesStaleRangesButNoWritesOrLeases() {
    history.write(put("a", "old", 0));
    cluster.assertEqualReplicas(1);
    MiniServer follower = cluster.follower(1);
    cluster.isolate(follower);
    history.write(put("a", "new", 0));
    cluster.run(1000);
    history.connect(follower);

    sendStale(MiniHistory.range("a", "", 0, 0));
    assertEquals("old", history.reply().rows().getFirst().value());
    sendStale(MiniHistory.changes("a", 1, 0));
    assertEquals("old", history.reply().rows().getLast().value());
    sendStale(transact(when("", "", "")));
    assertEquals(2, history.reply().revision());
    for (String request :
        List.of(
            transact(put("a", "", 0)),
            clause(RevisionClause.LEASES, 0, 0),
            MiniHistory.changes("a", 1, 100))) {
      sendStale(request);
      assertBegins("NO_LEADER", history.client.text());
    }
  }

  private void sendStale(String clause) {
    history.client.send(
        MiniHistory.command(clause),
        ClientFrame.FLAG_STALE | ClientFrame.FLAG_REDIRECT,
        history.payload(new Payload(), clause));
  }

  @Test
  void aTransactionWithTalliesMayBeLongerAndItsResultIsCached() {
    Payload write =
        history.payload(
            MiniClient.head(1, history.client.newSession(), 1, 1).u8(ClientCommand.HISTORY_WRITE),
            MiniHistory.transactWithTallies(put("a", "", 0).repeat(550)));
    for (int attempt = 0; attempt < 2; attempt++) {
      history.client.send(ClientCommand.COMMAND, write);
      MiniHistory.Reply reply = history.reply();
      assertEquals(2, reply.revision());
      assertEquals(550 * Integer.BYTES, reply.payload().remaining());
      cluster.restartAll();
      history.connect(cluster.elect(1));
    }
  }

  @Test
  void smallResultsOfReadsComeWithTheTransactionEvenFromDisk() {
    history.write(put("a", "old", 0), put("large", "v".repeat(600), 0));
    fill(400, 0);
    restartWith(Knobs.DEFAULT.with(Knob.MVCC_INLINE_BYTES, 512));
    assertEquals(
        List.of("old", "new"), inlineValues(read("a", "b"), put("a", "new", 0), read("a", "")));
    assertEquals(List.of("new"), inlineValues(read("a", ""), read("large", ""), read("a", "")));
    assertEquals(List.of(), inlineValues(clause(RevisionClause.READ, 0, 0, 0, 0, "a", "", "")));
  }

  private static String read(String key, String end) {
    return clause(
        RevisionClause.READ, RevisionClause.INLINE | RevisionClause.DETAILS, 0, 0, 9, key, end, "");
  }

  private List<String> inlineValues(String... steps) {
    ByteBuffer results = history.ok(transact(steps)).payload();
    List<String> values = new ArrayList<>();
    int at = RevisionAnswer.MARKS_AT + steps.length * Integer.BYTES;
    for (; at < results.limit(); at += Integer.BYTES + results.getInt(at)) {
      ByteBuffer page = results.slice(at + Integer.BYTES, results.getInt(at));
      MiniHistory.Reply.copyOf(page.position(page.limit()))
          .rows()
          .forEach(row -> values.add(row.value()));
    }
    return values;
  }

  @Test
  void onlyReadsOfTheRevokedLeaseWaitForALongRevocation() {
    restartWith(Knobs.DEFAULT.with(Knob.APPLY_BYTES, 512));
    long large = grant(600_000);
    long other = grant(600_000);
    fill(200, large);
    long before = history.write();
    history.send(clause(RevisionClause.REVOKE, large, 0));
    cluster.run(10);
    history.connect(cluster.elect(1));
    MiniClient waiting = history.client;
    for (int i = 0; i < Knob.MVCC_CONCURRENT_READS.defaultValue(); i++) {
      history.send(clause(RevisionClause.LEASE, large, 0));
    }

    history.connect(cluster.elect(1));
    assertEquals(before, history.ok(clause(RevisionClause.LEASE, other, 0)).revision());
    history.client = waiting;
    assertEquals(before + 1, history.reply().revision());
  }

  @Test
  void aMissingLeaseFailsTheWholeTransaction() {
    assertEquals(
        RevisionAnswer.NO_LEASE, history.ask(transact(put("a", "", 0), put("b", "", 7))).status());
    assertEquals(List.of(), history.keys());
  }

  @Test
  void aRepeatedWriteIsAppliedOnce() {
    long session = history.client.newSession();
    Payload write =
        history.payload(
            MiniClient.head(1, session, 1, 1).u8(ClientCommand.HISTORY_WRITE),
            transact(put("a", "", 0)));
    history.client.send(ClientCommand.COMMAND, write);
    history.client.send(ClientCommand.COMMAND, write);
    assertEquals(List.of(2L, 2L), List.of(history.reply().revision(), history.reply().revision()));
    cluster.restartAll();
    history.connect(cluster.elect(1));
    history.client.send(ClientCommand.COMMAND, write);
    assertEquals(2, history.reply().revision());
  }

  @Test
  void aLeaseTakesTheKeysThatItStillHasInOneRevision() {
    long lease = grant(5000);
    fill(200, lease);
    long last = history.write(put("k7", "free", 0));
    history.ok(clause(RevisionClause.RENEW, lease, 0));
    cluster.run(4900);
    assertEquals(List.of(), history.changesFrom(last + 1));
    cluster.run(200);
    assertEquals(List.of("k7"), history.keys());
    assertEquals(last + 1, history.write());
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aLeaseGetsItsWholeTimeAfterAnOutage() {
    history.write(put("a", "", grant(1000)));
    cluster.run(900);
    cluster.restartAll();
    history.connect(cluster.elect(1));
    cluster.run(900);
    assertEquals(List.of("a"), history.keys());
    cluster.run(200);
    assertEquals(List.of(), history.keys());
  }

  @Test
  void outagesDoNotKeepALongLeaseForEver() {
    long lease = grant(3_600_000);
    cluster.run(2000);
    cluster.restartAll();
    history.connect(cluster.elect(1));
    long leftMillis = history.ok(clause(RevisionClause.LEASE, lease, 0)).rows().getFirst().writes();
    assertTrue(leftMillis > 3_590_000 && leftMillis <= 3_598_000, leftMillis + " ms");
  }

  @Test
  void aLongDeletionEndsNoOtherLease() {
    long large = grant(600_000);
    fill(200, large);
    restartWith(Knobs.DEFAULT.with(Knob.APPLY_BYTES, 512));
    long lease = grant(1500);
    long beganNanos = cluster.now;
    history.send(clause(RevisionClause.REVOKE, large, 0));
    cluster.await(
        () -> {
          cluster.now += 9 * MiniCluster.MILLI; // a slow machine
          return history.client.hasAnswer();
        },
        "the keys are deleted");
    assertTrue(cluster.now - beganNanos > 1600 * MiniCluster.MILLI, "it took long");
    assertEquals(RevisionAnswer.OK, history.reply().status());
    history.ok(clause(RevisionClause.RENEW, lease, 0));
  }

  @Test
  void othersReadTheRevisionBeforeALongDeletionUntilItEnds() {
    restartWith(Knobs.DEFAULT.with(Knob.APPLY_BYTES, 4096));
    long before = 0;
    for (int i = 0; i < 120; i++) {
      before = history.write(put(Integer.reverse(i) + "k".repeat(700), "v", 0));
    }
    String first = history.keys().getFirst();
    MiniClient deleter = history.client;
    history.send(transact(delete("", ENDLESS)));
    history.send(range(first, "", 0, 0));
    history.connect(cluster.elect(1));
    int reads = 0;
    while (!deleter.hasAnswer()) {
      MiniHistory.Reply read = history.ok(range(first, "", 0, 0));
      assertEquals(read.revision() == before ? 1 : 0, read.rows().size());
      reads += read.revision() == before ? 1 : 0;
    }
    assertTrue(reads > 10, "only " + reads + " reads came before its end");
    history.client = deleter;
    assertEquals(120, history.reply().number());
    assertEquals(List.of(), history.reply().rows(), "its own connection sees the deletion");
  }

  @Test
  void aGuardedWriteFailsIfItsLeaseHasAKeyInTheRanges() {
    long lease = grant(600_000);
    long empty = grant(600_000);
    fill(400, lease);
    history.write(delete("k1", "k3"));
    String misses = range("a", "k0", 0, 0) + range("k1", "k3", 0, 0) + range("l", "\0", 0, 0);
    restartWith(Knobs.DEFAULT.with(Knob.APPLY_BYTES, 512));
    history.send(guarded(RevisionClause.REVOKE, lease, misses + "x", ""));
    assertBegins("MALFORMED: a lease guard", history.client.text());

    String puts = put("x", "", empty) + put("k0", "", lease);
    for (int kind : List.of(RevisionClause.TRANSACT, RevisionClause.RENEW, RevisionClause.REVOKE)) {
      long before = history.write();
      var refused = history.ask(guarded(kind, lease, misses + range("k1", "k30", 0, 0), puts));
      assertEquals(RevisionAnswer.LEASE_GUARDED, refused.status());
      assertEquals(before, refused.revision());
      history.ok(guarded(kind, lease, misses, puts));
    }
    assertEquals(List.of("x"), history.keys());
    cluster.assertEqualReplicas(1);
  }

  private static String guarded(int kind, long lease, String ranges, String steps) {
    return clause(kind, RevisionClause.GUARDS_LEASES, lease, 0, 0, "", ranges, steps);
  }

  @Test
  void anOwnerKnowsOnlyItsOwnLeases() {
    history.owner = 5;
    long lease = grant(1000);
    history.owner = 6;
    assertEquals(
        RevisionAnswer.NO_LEASE, history.ask(clause(RevisionClause.REVOKE, lease, 0)).status());
    assertEquals(List.of(), history.ok(clause(RevisionClause.LEASES, 0, 0)).rows());
    history.owner = 0;
    assertEquals(1, history.ok(clause(RevisionClause.LEASES, 0, 0)).rows().size());
  }

  @Test
  void aReadThatHasBegunOutlivesACompactionForTheGrace() {
    history.write(put("a", "old", 0));
    history.ok(clause(RevisionClause.COMPACT, history.write(put("a", "new", 0)), 0));
    assertEquals(RevisionAnswer.COMPACTED, history.ask(range("a", "", 2, 0)).status());
    assertEquals(
        "old", history.ok(range("a", "", 2, RevisionClause.BEGUN)).rows().getFirst().value());
    cluster.run(GRACE_MILLIS + 20);
    assertEquals(
        RevisionAnswer.COMPACTED, history.ask(range("a", "", 2, RevisionClause.BEGUN)).status());
  }

  @Test
  void aHoldRestartsTheGraceOnlyForARevisionThatItWouldEnd() {
    history.write(put("a", "old", 0));
    history.ok(clause(RevisionClause.COMPACT, history.write(put("a", "new", 0)), 0));

    assertEquals(RevisionAnswer.OK, readWhileHolding(2));
    assertEquals(RevisionAnswer.COMPACTED, history.ask(range("a", "", 2, 0)).status());
    assertEquals(RevisionAnswer.COMPACTED, readWhileHolding(3));
    assertEquals(RevisionAnswer.COMPACTED, readWhileHolding(2));
    cluster.assertEqualReplicas(1);
  }

  /** Holds a revision for two grace periods, and then continues a read at revision 2. */
  private int readWhileHolding(long revision) {
    for (int i = 0; i < 4; i++) {
      history.ok(clause(RevisionClause.HOLD, revision, 0));
      cluster.run(GRACE_MILLIS / 2);
    }
    return history.ask(range("a", "", 2, RevisionClause.BEGUN)).status();
  }

  @Test
  void aReadOfChangesWaitsForOneOfItsKeys() {
    history.send(changes("a", 2, 1000));
    history.write(put("other", "", 0));
    cluster.run(300);
    assertFalse(history.client.hasAnswer());
    history.write(put("a", "", 0));
    assertTrue(history.client.hasAnswer());
    assertEquals(3, history.reply().rows().getFirst().revision());
    assertEquals(4, history.ok(changes("a", 4, 100)).number());
    history.send(changes("a", 4, 1000));
    cluster.run(20);
    cluster.isolate(cluster.elect(1));
    assertBegins("NO_LEADER", history.client.text());
  }

  @Test
  void aPageEndsAmongManyFreedKeysAndADeletionPassesThem() {
    restartWith(Knobs.DEFAULT.with(Knob.RANGE_PASS_SKIPS, 1).with(Knob.RANGE_PAGE_PASSES, 4));
    for (int i = 0; i < 20; i++) {
      history.write(put("a" + i, "", 0));
    }
    fill(600, 0); // flushes those keys, so that their deletion leaves tombstones
    history.write(delete("a", "b"));
    history.ok(clause(RevisionClause.COMPACT, history.write(put("b", "", 0)), 0));
    cluster.run(GRACE_MILLIS + 50);
    assertEquals(RevisionRow.REST, history.ok(range("a", "c", 0, 0)).rows().getFirst().kind());
    assertEquals(601, history.keys().size());
    assertEquals(1, history.ok(transact(delete("a", "c"))).number());
  }

  @Test
  void aDroppedKeyspaceLeavesNoItem() {
    fill(200, grant(60_000));
    history.ok(clause(RevisionClause.DROP, 0, 0));
    assertEquals(RevisionAnswer.NO_KEYSPACE, history.ask(range("k1", "", 0, 0)).status());
    cluster.await(() -> history.items() == 0, "all is removed");
    cluster.assertEqualReplicas(1);
  }

  private void refoundOn(MiniServer survivor) {
    List<Integer> lost = new ArrayList<>(List.of(1, 2, 3));
    lost.removeIf(node -> node == survivor.node);
    lost.forEach(node -> cluster.kill(cluster.server(node)));
    MiniOperator operator = new MiniOperator(cluster);
    assertEquals("OK", operator.refound(survivor.node, 0, 50, lost.get(0), lost.get(1)));
    assertEquals("OK", operator.ask(survivor.node, new MapChange.GiveUp(lost, List.of())));
    assertEquals("OK", operator.refound(survivor.node, 1, 50));
    cluster.await(() -> cluster.leader(1) == survivor, "the survivor leads");
    history.connect(survivor);
  }

  @Test
  void aRefoundingDropsAnUnfinishedImport() {
    MiniServer survivor = cluster.elect(1);
    history.connect(survivor);
    String create =
        clause(RevisionClause.CREATE, RevisionClause.FOR_LOADING, 0, 0, 0, "import", "", "");
    history.ok(create);
    cluster.isolate(survivor);
    cluster.run(1000);
    refoundOn(survivor);
    assertEquals(RevisionAnswer.OK, history.ask(create).status());
  }

  @Test
  void aRefoundingUsesNoRevisionThatALostServerMayHaveGiven() {
    MiniServer survivor = cluster.elect(1);
    history.write(put("sure", "1", 0));
    cluster.isolate(survivor);
    history.send(transact(put("doubtful", "2", 0)));
    cluster.run(1000);
    refoundOn(survivor);
    List<Row> rows = history.all(0);
    assertEquals(List.of("2", "1"), rows.stream().map(Row::value).toList());
    assertTrue(rows.get(0).revision() > 1_000_000);
    assertEquals(2, rows.get(1).revision());
    assertEquals(RevisionAnswer.COMPACTED, history.ask(changes("sure", 3, 0)).status());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 400})
  void otherCommandsNeverMeetItsItems(int keys) {
    history.client.write("a", "");
    assertEquals(
        "OK", history.client.ask(ClientCommand.PUT, new Payload().u32(4).u32(-1).string("")));
    fill(keys, 0);
    List<String> own = List.of("a", "\377".repeat(4));
    assertEquals(own, scan(0));
    assertEquals(own.reversed(), scan(ScanRange.BACKWARDS));
    Payload reserved = new Payload().u32(RevisionKeys.PREFIX_BYTES).raw(RevisionKeys.prefix());
    assertBegins("MALFORMED: keys that begin", history.client.ask(ClientCommand.DEL, reserved));
    Payload inTransaction = reserved.u8(Clauses.THEN).u8(ClauseKind.DEL.code()).u64(0).u32(0);
    assertBegins(
        "MALFORMED: keys that begin", history.client.ask(ClientCommand.TXN, inTransaction));
  }

  @ParameterizedTest
  @CsvSource({"0, false", "3000, false", "3000, true"})
  void otherKeysAreCountedOnceWhileTheyChange(int valueBytes, boolean countsAll) {
    int command = countsAll ? ClientCommand.COUNT_ALL : ClientCommand.COUNT_KEYS;
    Payload payload = countsAll ? new Payload() : new Payload().u64(1);
    restartWith(Knobs.DEFAULT.with(Knob.RANGE_PAGE_KEYS, 8));
    MiniServer leader = cluster.elect(1);
    MiniClient client = history.client;
    fill(2, 0);
    client.ask(ClientCommand.PUT, new Payload().u32(4).u32(-1).string("after the MVCC items"));
    for (int i = 10; i < 70; i++) {
      client.write("k" + i, "v".repeat(valueBytes));
    }
    List<String> changing = List.of("k12x", "k25x", "k38x", "k51x", "k64x");
    int pages = 0;
    for (boolean isCounted = false; !isCounted; pages++) {
      assertTrue(pages < 100, "the count ends");
      for (String key : changing) {
        client.write(key, "");
      }
      leader.tableReadsHeld = true;
      client.send(command, payload);
      isCounted = ClientFrame.command(client.frame(), 0) == ClientAnswer.INDEX;
      changing.forEach(client::delete);
      cluster.run(10);
      leader.tableReadsHeld = false;
      changing.forEach(_ -> assertEquals("OK", client.text()));
    }
    assertTrue(pages > 5, pages + " pages");
    MiniTransaction.run(client, "PUT new 1; PUT newer 1; PUT k11 1; DEL k10; DEL none");
    fill(4, 0);
    leader.tableReadsHeld = true;
    client.send(command, payload);
    assertEquals(62, client.frame().getLong(ClientFrame.HEADER_BYTES));
  }

  private List<String> scan(int options) {
    List<String> keys = new ArrayList<>();
    String rest = "";
    do {
      Payload scan = new Payload().u64(1).u8(options).u32(0).string("");
      for (String bound : options == 0 ? List.of(rest, "") : List.of("", rest)) {
        scan.u32(bound.length()).raw(StandardCharsets.ISO_8859_1.encode(bound));
      }
      history.client.send(ClientCommand.SCAN, scan);
      ByteBuffer page = history.client.frame().position(ClientFrame.HEADER_BYTES + 9);
      for (int left = page.getInt(); left > 0; left--) {
        keys.add(MiniClient.string(page));
      }
      rest = MiniClient.string(page);
    } while (!rest.isEmpty());
    return keys;
  }

  @Test
  void theLongestKeyAndValueFitAndLongerOnesAreRefused() {
    String key = "k".repeat(RevisionRequest.MAX_KEY_BYTES);
    String value = "v".repeat(12 << 10);
    long lease = grant(60_000);
    for (int i = 0; i < 8; i++) {
      history.write(put(key, value, lease));
    }
    assertEquals(15, history.changesFrom(1).size());
    assertEquals(List.of(), history.ok(range(key + "\0", ENDLESS, 0, 0)).rows());
    for (String step :
        List.of(put(key + "k", "", 0), put("k", value + "v", 0), put("k", "", 0).repeat(513))) {
      history.send(transact(step));
      assertBegins("TOO_LARGE", history.client.text());
    }
  }

  @Test
  void noDamagedRequestStopsANode() {
    String compare = clause(RevisionClause.HAS_VALUE, RevisionClause.LESS, 0, 0, 0, "a", "c", "v");
    String tally = history.ok(MiniHistory.compare(compare, "")).tally();
    List<String> good =
        List.of(
            transact(
                when(compare, when("", put("a", "v", 0), ""), delete("a", ENDLESS)),
                put("b", "w", 0)),
            MiniHistory.compare(compare, tally),
            MiniHistory.transactWithTallies(when(compare + tally, put("b", "v", 0), "")),
            transact(when(compare, "", "")),
            range("a", ENDLESS, 0, 0),
            changes("a", 2, 0),
            clause(RevisionClause.GRANT, 1, 5),
            clause(RevisionClause.LEASE, 1, 0),
            clause(RevisionClause.COMPACT, 2, 0));
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 2000; i++) {
      char[] bytes = good.get(random.nextBoolean() ? 0 : random.nextInt(good.size())).toCharArray();
      int at = 1 + random.nextInt(bytes.length - 1);
      bytes[at] = (char) (bytes[at] ^ (1 << random.nextInt(8)));
      history.send(new String(bytes));
      refused += ClientFrame.command(history.client.frame(), 0) == ClientAnswer.ERROR ? 1 : 0;
    }
    assertTrue(refused > 200 && refused < 1800, refused + " were refused");
    cluster.assertNobodyHalted();
    cluster.assertEqualReplicas(1);
  }
}
