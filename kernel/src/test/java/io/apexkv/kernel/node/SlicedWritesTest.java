package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.FeatureGate;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cross-partition writes in slices. In their text, $2 stands for a hash tag of group 2. */
final class SlicedWritesTest {

  private static final Pattern TAG = Pattern.compile("\\$(\\d)");

  private MiniCluster cluster = new MiniCluster(3, 3);
  private MiniOperator operator = new MiniOperator(cluster);

  private void start(MiniCluster started) {
    cluster = started;
    operator = new MiniOperator(cluster);
    cluster.electAll();
    assertEquals("OK", operator.ask(1, new MapChange.EnableCrossPartitionTransactions()));
    cluster.run(100);
  }

  private void startWithSlicesOf(int clauses) {
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.TXN_SLICE_CLAUSES, clauses));
    cluster.restartAll();
    start(cluster);
  }

  private String keys(String text) {
    return TAG.matcher(text)
        .replaceAll(found -> "{" + cluster.keyOf(Integer.parseInt(found.group(1)), "k") + "}");
  }

  private static String clauses(int count, IntFunction<String> clause) {
    return IntStream.range(0, count).mapToObj(clause).collect(joining("; "));
  }

  private MiniClient send(int node, String text) {
    MiniClient client = operator.client(node);
    Payload payload = new Payload(Math.min(8 * text.length(), ClientFrame.MAX_PAYLOAD_BYTES));
    client.send(ClientCommand.TXN, MiniTransaction.append(payload, keys(text)));
    return client;
  }

  private String run(String text) {
    return MiniTransaction.run(operator.client(1), keys(text));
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
    startWithSlicesOf(2);
    String[] comparisons = {"ABSENT ?", "PRESENT ?", "VALUE ? 1"};
    String[] operations = {"GET ?", "PUT ? 1", "PUT ? x", "DEL ?", "INCR ? #2", "APPEND ? 0"};
    Random random = new Random(1);
    for (int i = 0; i < 150; i++) {
      String text =
          (i % 2 == 0 ? draw(random, comparisons, 2) + "; " : "")
              + draw(random, operations, 10)
              + "; ELSE; "
              + draw(random, operations, 6);
      assertEquals(run(text.replace("$", "{one}")), run(text), text);
    }
    run(clauses(12, i -> "DEL $" + (1 + i % 3) + i / 3 + "; DEL {one}" + (1 + i % 3) + i / 3));
    assertOnlyKeysAreLeft(0);
  }

  private static String draw(Random random, String[] kinds, int count) {
    return clauses(
        count,
        _ ->
            kinds[random.nextInt(kinds.length)].replace(
                "?", "$" + random.nextInt(1, 4) + random.nextInt(4)));
  }

  @Test
  @Tag("full")
  void takesAWholeFrameOfClausesOrOfValues() {
    Limits limits = Limits.forMemory(0).but().walSegmentBytes(4 << 20).build();
    start(new MiniCluster(3, 3, limits, EngineFactory.MEMORY, 4 << 20, 64));
    int valueBytes = 128 - Clauses.FIXED_BYTES - keys("$1").length() - 5;
    String puts =
        clauses(16_384, i -> "PUT $" + (1 + i % 3) + (10_000 + i) + " " + "v".repeat(valueBytes));
    assertEquals(
        "THEN" + (" #" + valueBytes).repeat(16_384), MiniTransaction.answer(send(2, puts)));
    assertOnlyKeysAreLeft(16_384);

    IntFunction<String> deletion = i -> "DEL $" + (1 + i % 3) + (10_000 + i);
    assertEquals(Clauses.TOO_MANY, MiniTransaction.answer(send(1, clauses(16_385, deletion))));
    assertEquals(
        "THEN" + " done".repeat(16_384),
        MiniTransaction.answer(send(3, clauses(16_384, deletion))));

    String value = "v".repeat(400_000);
    String large = clauses(5, i -> "PUT $" + (i == 0 ? 1 : 2) + i + " " + value);
    assertBegins("THEN", MiniTransaction.answer(send(1, large + "; EXPIRE $21 #900000")));
    assertOnlyKeysAreLeft(5);
  }

  @Test
  void aKeyMayHaveMoreClausesThanASlice() {
    Limits limits = Configs.SMALL.but().maxValueBytes(12 << 10).build();
    start(new MiniCluster(3, 3, limits));
    String counts = "INCR $1a #1; " + "INCR $2n #1; ".repeat(299);
    assertTrue(run(counts + "GET $2n").endsWith(" #298 #299 299"));
    assertEquals("NOT_A_NUMBER " + 301 % 256, run(counts + "PUT $2n x; INCR $2n #1"));
    assertEquals("THEN 1 299", run("GET $1a; GET $2n"));
  }

  @Test
  void aKeyCountsOnceHoweverOftenItIsStored() {
    start(cluster);
    String value = "v".repeat(7000);
    assertEquals("THEN #1 #7000 done", run("PUT $1a v; PUT $2a " + value + "; EXPIRE $2a #900000"));
    assertTrue(
        run("PUT $1a v; " + "APPEND $2a ab; ".repeat(100) + "PERSIST $2a").endsWith(" #7200 done"));
    assertEquals("THEN " + value + "ab".repeat(100), run("GET $2a"));
    assertEquals(
        "THEN #7201 done #1 #2 #1",
        run("APPEND $2a x; DEL $2a; APPEND $2a y; APPEND $2a z; PUT $1a v"));
    assertEquals("THEN yz", run("GET $2a"));
    assertOnlyKeysAreLeft(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aSliceIsDividedIfItsStoredValuesAreTooLong(int coordinator) {
    start(cluster);
    String value = "v".repeat(7000);
    for (int i = 0; i < 8; i++) {
      run("PUT $" + (2 + i % 2) + i + " " + value);
    }
    String appends = clauses(8, i -> "APPEND $" + (2 + i % 2) + i + " " + i);
    assertEquals("THEN #1" + " #7001".repeat(8), run("INCR $" + coordinator + "n #1; " + appends));
    assertEquals("THEN " + value + 7, run("GET $37"));
    assertBegins("TOO_LARGE: a value", run(appends + "; APPEND $37 " + value));
    assertEquals("THEN " + value + 0, run("GET $20"));
    assertOnlyKeysAreLeft(9);
  }

  @Test
  void aDividedTransactionQueuesForLockedKeys() {
    start(cluster);
    for (int i = 0; i < 3; i++) {
      run("PUT $2" + i + " " + "v".repeat(7000));
    }
    lockAndStall("$2z");
    MiniClient writer =
        send(1, "PUT $1a w; APPEND $2z z; " + clauses(3, i -> "APPEND $2" + i + " x"));
    cluster.run(30);
    cluster.healAll();
    assertEquals("THEN #1 #2 #7001 #7001 #7001", MiniTransaction.answer(writer));
    assertOnlyKeysAreLeft(6);
  }

  @Test
  void onePartitionAndLevel4KeepTheirLimit() {
    String wide = clauses(65, i -> "PUT $" + (1 + i % 2) + i + " v");
    start(cluster);
    assertEquals(Clauses.TOO_MANY, run(wide.replace("$2", "$1")));
    start(RollingUpgradeTest.released(3, 3));
    assertEquals(FeatureGate.SLICES.refusal(), run(wide));
    String half = "v".repeat(5000);
    assertBegins("TOO_LARGE", run("PUT $1a v; PUT $2a " + half + "; PUT $2b " + half));
    assertBegins("TOO_LARGE", run("PUT $1a v; PUT $2a " + half + "; PERSIST $2a".repeat(2)));
    assertOnlyKeysAreLeft(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void appliesOnceWheneverALeaderCrashes(int group) {
    startWithSlicesOf(2);
    long session = operator.client(1).newSession();
    String text = keys(clauses(15, i -> "INCR $" + (1 + i % 3) + i + " #1"));
    for (int number = 1; number <= 20; number++) {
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
      assertEquals("THEN" + (" #" + number).repeat(15), answer);
    }
    assertOnlyKeysAreLeft(15);
  }

  @Test
  void aLaterSliceIsKeptWhileItsAttemptRuns() {
    startWithSlicesOf(1);
    MiniClient writer = send(cluster.elect(1).node, "PUT $1a v; PUT $2a v; PUT $2b v; PUT $3a v");
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) == 3 && isAppend(frame) ? 0 : 1;
    cluster.run(150);
    cluster.healAll();
    assertBegins("THEN", MiniTransaction.answer(writer));
    assertOnlyKeysAreLeft(4);
  }

  private static boolean isAppend(ByteBuffer frame) {
    return PeerFrame.kind(frame, 0) == PeerFrame.APPEND;
  }

  /** Returns the longest time between two answers to one of the clients, which never pause. */
  private int longestWaitMillis(List<String> texts) {
    List<MiniClient> clients = new ArrayList<>();
    texts.forEach(text -> clients.add(send(1 + clients.size() % 3, text)));
    int[] answeredMillis = new int[texts.size()];
    int longestMillis = 0;
    for (int millis = 0; millis < 2000; millis++) {
      cluster.step();
      for (int i = 0; i < texts.size(); i++) {
        longestMillis = Math.max(longestMillis, millis - answeredMillis[i]);
        if (clients.get(i).hasAnswer()) {
          assertBegins("THEN", MiniTransaction.answer(clients.get(i)));
          answeredMillis[i] = millis;
          MiniTransaction.send(clients.get(i), keys(texts.get(i)));
        }
      }
    }
    return longestMillis;
  }

  /** Writes 30 keys of each partition; the first key decides the coordinator. */
  private static String wideWrite(int first) {
    return clauses(90, i -> "PUT $" + (1 + (first + i) % 3) + (10 + i / 3) + " v");
  }

  /** A round trip for each slice would take over 250 ms for each transaction. */
  @Test
  void contendedSlicesNeedARoundTripOnlyForEachPartition() {
    startWithSlicesOf(1);
    int millis = longestWaitMillis(List.of(wideWrite(0), wideWrite(1), wideWrite(2)));
    assertTrue(millis < 150, millis + " ms");
  }

  /** Locks a key of group 2 until the cluster is healed. */
  private void lockAndStall(String key) {
    send(cluster.elect(3).node, "PUT $3u v; PUT " + key + " u");
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) == 3 && isAppend(frame) ? 0 : 1;
    cluster.run(15);
  }

  /** Its values are so long that the slices go one by one. */
  @Test
  void aLaterSlicePassesThoseWhoWaitForAnEarlierOne() {
    startWithSlicesOf(1);
    MiniServer participant = cluster.elect(2);
    long before = participant.kernel.view(2).lastIndex();
    String value = "v".repeat(5000);
    send(1, "PUT $1a v; PUT $2a " + value + "; PUT $2b v");
    cluster.await(() -> participant.kernel.view(2).lastIndex() > before, "the first slice");
    MiniClient waiter = send(participant.node, "DEL $2a; DEL $2b");
    assertEquals("THEN done done", MiniTransaction.answer(waiter));
  }

  /** Otherwise both would wait until the hold times out. */
  @Test
  void aHoldYieldsToTheSlicesAboveAnIntentThatItAwaits() {
    startWithSlicesOf(1);
    lockAndStall("$2b");
    send(1, "PUT $1a v; PUT $2a v; PUT $2b v");
    cluster.run(30);
    MiniClient reader = send(1, "GET $2a; GET $2b; GET $1x");
    cluster.run(15);
    cluster.healAll();
    cluster.await(() -> cluster.elect(3).keys(3) == 1, "the stalled transaction ends");
    cluster.run(50);
    assertTrue(reader.hasAnswer());
    assertEquals("THEN v v absent", MiniTransaction.answer(reader));
  }

  /** A read of one partition waits for its keys, and one of several holds them. */
  @ParameterizedTest
  @ValueSource(strings = {"", "; GET $1x"})
  void aLaterSliceDoesNotPassThoseWhoWaitForAHigherKey(String further) {
    startWithSlicesOf(1);
    lockAndStall("$2z");
    MiniClient reader = send(1, "GET $2b; GET $2z" + further);
    cluster.run(15);
    MiniClient writer = send(1, "PUT $1a v; PUT $2a v; PUT $2b v");
    cluster.run(30);
    cluster.healAll();
    assertBegins("THEN absent u", MiniTransaction.answer(reader));
    assertBegins("THEN", MiniTransaction.answer(writer));
  }
}
