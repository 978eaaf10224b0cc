package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.TxnReport;
import io.apexkv.kernel.backup.LeaderPosition;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserCodec;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cross-partition transactions. In their text, $2 stands for a key of group 2. */
final class TwoPhaseCommitTest {

  private static final Pattern KEY = Pattern.compile("\\$(\\d)");

  private final MiniCluster cluster = new MiniCluster(3, 3);
  private final MiniOperator operator = new MiniOperator(cluster);

  @BeforeEach
  void enable() {
    cluster.electAll();
    assertBegins("REFUSED: all keys", run("PUT $1 a; PUT $2 b"));
    assertEquals("OK", operator.ask(1, new MapChange.EnableCrossPartitionTransactions()));
    cluster.run(100);
  }

  private String keys(String text) {
    return KEY.matcher(text)
        .replaceAll(found -> cluster.keyOf(Integer.parseInt(found.group(1)), "k"));
  }

  private String run(String text) {
    return MiniTransaction.run(operator.client(1), keys(text));
  }

  private MiniClient send(MiniServer server, String text) {
    MiniClient client = operator.client(server.node);
    MiniTransaction.send(client, keys(text));
    return client;
  }

  /** Two puts. A comparison that fails at the coordinator keeps it from fusing its steps. */
  private static String putsDecidedBy(int entries) {
    return (entries == 1 ? "" : "PRESENT $1; GET $1; ELSE; ") + "PUT $1 a; PUT $2 b";
  }

  /** Leaves group 1 without a quorum, after a transaction has locked its key of group 2. */
  private void stall(String text) {
    send(cluster.elect(1), text);
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) == 1 ? 0 : 1;
    cluster.run(20);
  }

  private TxnReport report(MiniServer server) {
    return report(operator.client(server.node));
  }

  private static TxnReport report(MiniClient client) {
    client.send(ClientCommand.GET_REPAIRS);
    ByteBuffer payload = client.frame().position(ClientFrame.HEADER_BYTES);
    return Objects.requireNonNull(RepairReport.decode(payload)).transactions();
  }

  private MiniClient asMonitor(MiniServer server) {
    Secret token = new Secret(Secret.Kind.TOKEN, "digest");
    UserTable table =
        UserTable.OPEN.with(
            UserTable.OPEN.newUser("m").withRoles(List.of("monitor")).withSecrets(List.of(token)));
    Payload change = new Payload().u64(0).raw(UserCodec.encode(table));
    assertEquals("OK", operator.client(cluster.elect(0).node).ask(ClientCommand.SET_USERS, change));
    cluster.run(100);
    long connection = 1 << 20;
    MiniClient client = new MiniClient(cluster, server, connection);
    server.kernel.identified(cluster.now, connection, new Principal(1, token.id(), 1, false));
    return client;
  }

  private void assertOnlyKeysAreLeft(long keys) {
    for (MiniServer server : cluster.servers) {
      cluster.await(
          () -> server.keys(1) + server.keys(2) + server.keys(3) == keys, "no record is left");
    }
    for (int group = 1; group <= 3; group++) {
      cluster.assertEqualReplicas(group);
    }
  }

  @Test
  void answersAsOnePartitionDoes() {
    String[] comparisons = {"ABSENT ?", "PRESENT ?", "PRESENT ?", "VALUE ? 1", "FENCE ? #1"};
    String[] operations = {
      "GET ?", "PUT ? 1", "PUT ? x", "DEL ?", "INCR ? #2", "APPEND ? 0", "PERSIST ?"
    };
    Random random = new Random(1);
    TreeSet<String> statuses = new TreeSet<>();
    for (int i = 0; i < 300; i++) {
      String text =
          draw(random, comparisons, 3)
              + draw(random, operations, 6)
              + "ELSE; "
              + draw(random, operations, 4)
              + "GET $1";
      String expected = run(text.replace("$", "{one}"));
      assertEquals(expected, run(text), text);
      statuses.add(expected.split(" ")[0]);
    }
    assertEquals("[ELSE, FENCED, NOT_A_NUMBER, THEN]", statuses.toString());
    run("DEL $1; DEL $2; DEL $3; DEL {one}1; DEL {one}2; DEL {one}3");
    assertOnlyKeysAreLeft(0);
  }

  @Test
  void fusesTheCoordinatorsStepsUnlessItsClausesObject() {
    assertEquals(2, coordinatorEntries("PUT $1 a; PUT $2 b", "THEN"));
    assertEquals(2, coordinatorEntries("PRESENT $1; ABSENT $2; DEL $2; ELSE; GET $1", "ELSE a"));
    assertEquals(4, coordinatorEntries("ABSENT $1; PUT $2 c; ELSE; GET $2", "ELSE b"));
    assertEquals(4, coordinatorEntries("INCR $1 #1; PUT $2 c", "NOT_A_NUMBER"));
    String value = "x".repeat(5000);
    run("PUT $1 " + value);
    assertEquals(4, coordinatorEntries("GET $1; PUT $2 c", "THEN " + value));
  }

  private long coordinatorEntries(String text, String answer) {
    MiniServer coordinator = cluster.elect(1);
    long first = coordinator.kernel.view(1).lastIndex();
    assertBegins(answer, run(text));
    assertOnlyKeysAreLeft(2);
    return coordinator.kernel.view(1).lastIndex() - first;
  }

  private static String draw(Random random, String[] clauses, int bound) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextInt(bound); left > 0; left--) {
      text.append(clauses[random.nextInt(clauses.length)].replace("?", "$" + random.nextInt(1, 4)))
          .append("; ");
    }
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void appliesOnceWheneverALeaderCrashes(int group) {
    long session = operator.client(1).newSession();
    String text = keys("INCR $1 #1; INCR $2 #1; INCR $3 #1");
    for (int number = 1; number <= 25; number++) {
      cluster.electAll();
      MiniTransaction.send(operator.client(cluster.elect(1).node), session, number, number, text);
      cluster.run(number);
      cluster.restart(cluster.elect(group));
      String answer = "BUSY";
      for (int i = 0; i < 10 && answer.matches("(BUSY|UNKNOWN).*"); i++) {
        MiniClient retry = operator.client(cluster.elect(1).node);
        MiniTransaction.send(retry, session, number, number, text);
        answer = MiniTransaction.answer(retry);
      }
      assertEquals("THEN" + (" #" + number).repeat(3), answer);
    }
    assertOnlyKeysAreLeft(3);
  }

  /** The groups that a backup's cut would have to wait for. */
  private List<Long> pauseWrites() {
    List<MiniClient> backups =
        Arrays.stream(cluster.servers).map(server -> operator.client(server.node)).toList();
    backups.forEach(
        backup -> backup.send(ClientCommand.PAUSE_WRITES, new MiniClient.Payload().u64(500)));
    return backups.stream()
        .flatMap(
            backup ->
                LeaderPosition.decode(backup.frame().position(ClientFrame.HEADER_BYTES)).stream())
        .filter(row -> row.lastWriteIndex() == LeaderPosition.BUSY)
        .map(LeaderPosition::group)
        .toList();
  }

  @Test
  void aRunningTransactionPassesTheWritesThatABackupHasPaused() {
    cluster.holdDisks(true);
    MiniClient running = send(cluster.elect(1), "PUT $1 a; PUT $2 a");
    cluster.run(5);
    pauseWrites();
    MiniClient later = send(cluster.elect(1), "PUT $2 b; PUT $3 b");
    cluster.run(5);
    cluster.holdDisks(false);
    cluster.run(100);
    assertTrue(running.hasAnswer());
    assertFalse(later.hasAnswer());
    assertEquals(List.of(), pauseWrites());
    assertBegins("THEN", MiniTransaction.answer(later));
  }

  /** With one hot key, each queued transaction already has an intent in group 1. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aPauseDrainsAQueueOnHotKeys(int hotKeys) {
    List<MiniClient> clients = new ArrayList<>();
    for (int i = 0; i < 48; i++) {
      String first = hotKeys == 2 ? "$1" : cluster.keyOf(1, "own" + i + ":");
      clients.add(send(cluster.server(1 + i % 3), "INCR " + first + " #1; INCR $2 #1"));
    }
    cluster.run(30);
    assertFalse(pauseWrites().isEmpty());
    cluster.run(40);
    assertEquals(List.of(), pauseWrites());
    assertFalse(clients.stream().allMatch(MiniClient::hasAnswer));
    clients.forEach(client -> assertBegins("THEN", MiniTransaction.answer(client)));
    assertEquals("THEN 48", run("GET $2"));
  }

  @Test
  void aBackupWaitsForAnIntent() {
    stall("PUT $1 a; PUT $2 b");
    assertTrue(pauseWrites().contains(2L));
  }

  @Test
  void aBackupOfSeveralMomentsIsRefused() {
    MiniClient.Payload released = new MiniClient.Payload().u64(1).u64(1).u64(1);
    assertBegins(
        "REFUSED: not allowed: cross-partition transactions are on",
        operator.client(1).ask(ClientCommand.SAVE_SNAPSHOT, released));
  }

  @Test
  void recoversWithoutItsClient() {
    run("PUT $1 0; PUT $2 0");
    for (int millis = 1; millis <= 20; millis++) {
      send(cluster.elect(1), "INCR $1 #1; INCR $2 #1");
      cluster.run(millis);
      cluster.restartAll();
      cluster.electAll();
      assertOnlyKeysAreLeft(2);
      assertEquals(run("GET $1"), run("GET $2"));
    }
    int committed = Integer.parseInt(operator.client(1).read(keys("$1")));
    assertTrue(committed > 0 && committed < 20, committed + " have committed");
  }

  @Test
  void noClientStarvesOnTwoHotKeys() {
    List<String> texts = List.of("INCR $1 #1; INCR $2 #-1", "INCR $2 #1; INCR $1 #-1");
    List<MiniClient> clients = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      clients.add(send(cluster.server(1 + i % 3), texts.get(i % 2)));
    }
    int[] commits = new int[16];
    for (int millis = 0; millis < 4000; millis++) {
      cluster.step();
      for (int i = 0; i < 16; i++) {
        if (clients.get(i).hasAnswer()) {
          assertBegins("THEN", MiniTransaction.answer(clients.get(i)));
          commits[i]++;
          MiniTransaction.send(clients.get(i), keys(texts.get(i % 2)));
        }
      }
    }
    Arrays.sort(commits);
    assertTrue(commits[0] >= 5 && commits[15] <= 3 * commits[0], Arrays.toString(commits));
  }

  @Test
  void waitersAtTheAdmissionLimitDoNotKeepTheirKeyLocked() {
    MiniServer participant = cluster.elect(2);
    stall("PUT $1 a; PUT $2 b");
    MiniClient reader = operator.client(participant.node);
    reader.get(keys("$2"));
    fillWithWaiters(participant);
    cluster.healAll();
    assertEquals("b", reader.text());
  }

  /** Sends ever shorter writes of $2 to its leader, until they fill its buffers. */
  private void fillWithWaiters(MiniServer leader) {
    for (int bytes = leader.config.limits().maxValueBytes(); bytes > 0; bytes /= 2) {
      MiniClient waiter;
      do {
        waiter = operator.client(leader.node);
        waiter.put(keys("$2"), "x".repeat(bytes));
        leader.kernel.flush(cluster.now);
      } while (!waiter.hasAnswer());
      assertBegins("BUSY", waiter.text());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPipelineWaitsInOrderWhileOtherConnectionsPass(boolean isForwarded) {
    String other = cluster.keyOf(2, "other");
    int node = isForwarded ? cluster.elect(2).node % 3 + 1 : cluster.elect(2).node;
    stall("PUT $1 a; PUT $2 b");
    MiniClient pipeline = operator.client(node);
    pipeline.get(keys("$2"));
    pipeline.put(other, "second");
    operator.client(node).write(other, "first");
    assertFalse(pipeline.hasAnswer());
    cluster.healAll();
    assertEquals("b OK", pipeline.text() + " " + pipeline.text());
    assertEquals("second", pipeline.read(other));
  }

  @Test
  void aPlainRequestWaitsForTheLockHolderAndNotForItsQueue() {
    List<MiniClient> queued = new ArrayList<>();
    for (int i = 0; i < 48; i++) {
      queued.add(send(cluster.server(1 + i % 3), "INCR $1 #1; INCR $2 #1"));
    }
    cluster.run(50);
    MiniClient plain = operator.client(1);
    int commits = Integer.parseInt(plain.read(keys("$1")));
    assertTrue(commits < 12, commits + " transactions went first");
    while (!queued.stream().allMatch(MiniClient::hasAnswer)) {
      plain.write(keys("$1"), "0");
    }
    queued.forEach(client -> assertBegins("THEN", MiniTransaction.answer(client)));
  }

  @Test
  void aLaterTransactionDoesNotFailDeferredGets() {
    cluster.setKnobs(
        Knobs.DEFAULT
            .with(Knob.APPLY_BYTES, 2000)
            .with(Knob.READ_BURST_BYTES, 1)
            .with(Knob.READ_TURN_BYTES, 1));
    cluster.restartAll();
    cluster.electAll();
    String old = "x".repeat(1000);
    MiniClient reader = operator.client(cluster.elect(2).node);
    reader.write(keys("$2"), old);
    for (int i = 0; i < 60; i++) {
      reader.get(keys("$2"));
    }
    MiniClient writer = send(cluster.elect(1), "PUT $1 a; PUT $2 b");
    for (int i = 0; i < 60; i++) {
      assertEquals(old, reader.text());
    }
    assertBegins("THEN", MiniTransaction.answer(writer));
  }

  @Test
  void aLockedKeyExpiresOnlyAfterItsTransaction() {
    run("PUT $2 7 #40");
    stall("PUT $1 a; INCR $2 #1; PERSIST $2");
    cluster.run(60);
    cluster.healAll();
    assertEquals("THEN 8", run("GET $2"));
    assertOnlyKeysAreLeft(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aBlockedKeyNamesItsCoordinator(int entriesToDecide) {
    MiniServer participant = cluster.elect(2);
    MiniServer coordinator = cluster.elect(1);
    long first = coordinator.kernel.view(1).lastIndex();
    send(coordinator, putsDecidedBy(entriesToDecide));
    cluster.fate =
        (_, _, frame) ->
            PeerFrame.group(frame, 0) == 1
                    && coordinator.kernel.view(1).lastIndex() >= first + entriesToDecide
                ? 0
                : 1;
    cluster.run(3000);
    assertEquals(
        ErrorCause.KEY_BLOCKED.message("1"),
        operator.client(participant.node % 3 + 1).read(keys("$2")));
    TxnReport.Blocked row = report(participant).blocked().getFirst();
    List<ByteBuffer> sample = List.of(StandardCharsets.UTF_8.encode(keys("$2")));
    assertEquals(new TxnReport.Blocked(2, 1, 1, row.ageMillis(), sample), row);
    assertEquals(List.of(), report(cluster.server(participant.node % 3 + 1)).blocked());
    row = report(asMonitor(participant)).blocked().getFirst();
    assertEquals(new TxnReport.Blocked(2, 1, 1, row.ageMillis(), List.of()), row);
    cluster.healAll();
    cluster.run(3000);
    assertEquals(List.of(), report(participant).blocked());
    assertTrue(run("GET $1; GET $2").matches("THEN (a b|absent absent)"));
  }

  @Test
  void answersALibraryBeforeItDropsItsConnection() {
    MiniClient library = new MiniClient(cluster, cluster.elect(1), 1000);
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) == 2 ? 0 : 1;
    MiniTransaction.send(library, keys("PUT $1 a; PUT $2 b"));
    cluster.run(1100);
    assertTrue(library.hasAnswer());
    assertBegins("BUSY: the transaction did not run", library.text());
  }

  @Test
  void countsCommitsAndConflicts() {
    MiniServer coordinator = cluster.elect(1);
    MiniClient first = send(coordinator, "PUT $1 a; PUT $2 b");
    MiniClient second = send(coordinator, "GET $1; PUT $2 c");
    assertBegins("THEN", MiniTransaction.answer(first));
    assertBegins("THEN", MiniTransaction.answer(second));
    assertBegins("NOT_A_NUMBER", run("INCR $1 #1; INCR $2 #1"));
    assertEquals(new TxnReport(2, 1, List.of()), report(coordinator));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void keepsItsIntentsWhileTheDecisionIsInDoubt(int entriesToDecide) {
    MiniServer coordinator = cluster.elect(1);
    long decideIndex = coordinator.kernel.view(1).lastIndex() + entriesToDecide;
    MiniClient client = send(coordinator, putsDecidedBy(entriesToDecide));
    // The followers store DECIDE, but the leader does not learn of that.
    cluster.fate =
        (_, _, frame) ->
            PeerFrame.group(frame, 0) == 1
                    && PeerFrame.kind(frame, 0) == PeerFrame.APPEND_ANSWER
                    && coordinator.kernel.view(1).lastIndex() >= decideIndex
                ? 0
                : 1;
    cluster.run(3500);
    assertBegins("UNKNOWN", client.text());
    cluster.healAll();
    cluster.run(1000);
    assertEquals("THEN a b", run("GET $1; GET $2"));
  }

  @Test
  void fencesAWriteInAnotherPartition() {
    run("LOCK $1 #9000");
    long token = cluster.elect(1).kernel.view(1).lastIndex();
    assertEquals("THEN #1", run("FENCE $1 #" + token + "; INCR $2 #1"));
    run("UNLOCK $1 #" + token);
    assertEquals("FENCED 0", run("FENCE $1 #" + token + "; INCR $2 #1"));
    assertEquals("THEN 1", run("GET $2"));
  }

  @Test
  void refusesWhatItsRecordsCannotHold() {
    String full = "x".repeat(cluster.server(1).config.limits().maxValueBytes());
    assertBegins("TOO_LARGE", run("VALUE $2 " + full + "; PUT $1 a; PUT $2 " + full));
    assertEquals("THEN #1 #" + full.length(), run("PUT $1 a; PUT $2 " + full));
    assertBegins("THEN", run("PUT $1 " + full + "; PUT $3 a"));
    assertBegins("TOO_LARGE", run("GET $1; GET $2; PUT $3 a"));
    assertEquals("THEN #1 " + full + " #1", run("PUT $3 b; GET $2; PUT $2 b"));
    assertOnlyKeysAreLeft(3);
  }

  @Test
  void theLongestIntentSurvivesARestart() {
    int maxBytes = cluster.server(1).config.limits().maxValueBytes();
    String key = "{" + cluster.keyOf(2, "k") + "}";
    key += "k".repeat(3998 - key.length());
    String full = "x".repeat(maxBytes);
    assertBegins("TOO_LARGE", run("PUT $1 a; PUT " + key + "k " + full));
    stall("PUT $1 a; PUT " + key + " " + full);
    MiniServer participant = Objects.requireNonNull(cluster.leader(2));
    assertEquals(1, participant.keys(2));
    MiniClient saver = operator.client(participant.node);
    Payload saving = new Payload().u64(2).u64(participant.kernel.view(2).lastIndex()).u64(3);
    String offer = "0x" + Integer.toHexString(ClientAnswer.SNAPSHOT);
    cluster.await(
        () -> saver.ask(ClientCommand.SAVE_SNAPSHOT, saving).equals(offer), "a snapshot has it");
    cluster.restart(participant);
    cluster.healAll();
    cluster.electAll();
    cluster.run(3_000);
    assertBegins("THEN", run("PUT $1 a; PUT " + key + " " + full));
    assertOnlyKeysAreLeft(2);
  }

  @Test
  void clientsReachNeitherStepsNorRecords() {
    MiniClient client = operator.client(1);
    ByteBuffer release = TxnStep.frame(TxnStep.RELEASE, 1, 1, 7, ByteBuffer.allocate(0));
    assertBegins(
        "UNSUPPORTED",
        client.ask(
            ClientCommand.TXN_STEP, new Payload().raw(release.position(ClientFrame.HEADER_BYTES))));
    assertBegins(
        "MALFORMED",
        client.ask(
            ClientCommand.DEL,
            new Payload().u32(HiddenKeys.BYTES).raw(HiddenKeys.txnRecord(1, 7))));
  }
}
