package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.Forward;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.ReadStep;
import io.apexkv.kernel.wire.ResultCodes;
import io.apexkv.kernel.wire.TxnStep;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads across partitions. Node n leads group n, and $n stands for a hash tag of that group. */
final class CrossPartitionReadTest {
  private final MiniCluster cluster = new MiniCluster(3, 3);
  private final MiniOperator operator = new MiniOperator(cluster);
  private final List<ByteBuffer> delayed = new ArrayList<>();
  private long lastConnection = 1_000_000;

  @BeforeEach
  void enable() {
    cluster.electAll();
    assertEquals("OK", operator.ask(1, new MapChange.EnableCrossPartitionTransactions()));
    for (int group = 1; group <= 3; group++) {
      lead(group, group);
    }
  }

  private void lead(int group, int node) {
    for (int i = 0; i < 20 && cluster.elect(group).node != node; i++) {
      operator.client(1).ask(ClientCommand.TRANSFER_LEADER, new Payload().u64(group).u64(node));
      cluster.run(200);
    }
    assertEquals(node, cluster.elect(group).node);
  }

  @AfterEach
  void nothingIsLeft() {
    cluster.healAll();
    cluster.await(() -> heldBytes() == 0, "all reads are forgotten");
  }

  private long heldBytes() {
    long[] sum = {0};
    for (MiniServer server : cluster.servers) {
      server.kernel.forEachHeldResource(
          (name, count) -> sum[0] += name.contains("read") ? count : 0);
    }
    return sum[0];
  }

  private String keys(String text) {
    for (int group = 1; group <= 3; group++) {
      text = text.replace("$" + group, "{" + cluster.keyOf(group, "k") + "}");
    }
    return text;
  }

  private MiniClient send(int node, String text) {
    MiniClient client = operator.client(node);
    MiniTransaction.send(client, keys(text));
    return client;
  }

  private String run(String text) {
    return MiniTransaction.answer(send(3, text));
  }

  private static int stepOf(ByteBuffer frame) {
    int request = PeerFrame.HEADER_BYTES + Forward.FIXED_BYTES;
    return PeerFrame.kind(frame, 0) == PeerFrame.FORWARD
            && ClientFrame.command(frame, request) == ClientCommand.TXN_STEP
        ? TxnStep.step(frame, request + TxnStep.ENTRY)
        : 0;
  }

  /** Starts a read at node 1, and delays its VALIDATE to node 2. */
  private MiniClient collect(String text) {
    return collect(() -> send(1, text));
  }

  private MiniClient collect(Supplier<MiniClient> read) {
    cluster.fate =
        (_, to, frame) ->
            to == 2 && stepOf(frame) == ReadStep.VALIDATE && delayed.add(frame) ? 0 : 1;
    MiniClient reader = read.get();
    cluster.await(() -> !delayed.isEmpty(), "the read validates");
    return reader;
  }

  /** Delivers the delayed VALIDATE, and delays the next one. */
  private void validate() {
    MiniCluster.Fate delaying = cluster.fate;
    cluster.fate = (_, _, _) -> 1;
    cluster.carry(1, 2, delayed.removeFirst());
    cluster.fate = delaying;
    cluster.run(15);
  }

  @Test
  void answersAsOnePartitionDoes() {
    String[] comparisons = {"ABSENT ?; ", "PRESENT ?; ", "VALUE ? 1; ", ""};
    String[] writes = {"PUT ? 1", "PUT ? 22", "DEL ?"};
    Random random = new Random(1);
    for (int i = 0; i < 60; i++) {
      String write = writes[random.nextInt(3)].replace("?", "$" + random.nextInt(1, 4));
      run(write);
      run(write.replace("$", "{one}"));
      String text =
          comparisons[random.nextInt(4)].replace("?", "$3")
              + comparisons[random.nextInt(4)].replace("?", "$1")
              + "GET $2; TTL $1 #1; GET $3; GET $2; ELSE; TTL $3; GET $1";
      assertEquals(run(text.replace("$", "{one}")), run(text), text);
    }
  }

  @Test
  void needsNoSetting() {
    MiniCluster plain = new MiniCluster(3, 3);
    plain.electAll();
    MiniClient client = new MiniOperator(plain).client(1);
    client.write(keys("$2"), "a");
    MiniTransaction.send(client, keys("GET $1; GET $2"));
    assertEquals("THEN absent a", MiniTransaction.answer(client));
    MiniTransaction.send(client, keys("GET $1; DEL $2"));
    assertBegins("REFUSED", MiniTransaction.answer(client));
  }

  @Test
  void aNodeThatReadsItsLogBeginsNoRead() {
    MiniServer server = cluster.server(1);
    server.diskHeld = true;
    server.boot();
    MiniClient client = MiniClient.ordered(cluster, server, ++lastConnection);
    MiniTransaction.send(client, keys("GET $1; GET $2"));
    cluster.run(100);
    assertEquals(Long.MAX_VALUE, server.kernel.nextDeadlineNanos());
    assertBegins("BUSY", MiniTransaction.answer(client));
    server.diskHeld = false;
    cluster.restart(server);
  }

  @Test
  void readersNeedNoDiskAndDoNotWaitForEachOther() {
    run("PUT $1 a");
    run("GRANT $2 leased #90000");
    long session = operator.client(1).newSession();
    cluster.holdDisks(true);
    List<MiniClient> readers = new ArrayList<>(List.of(operator.client(1)));
    MiniTransaction.send(readers.getFirst(), session, 1, 1, keys("GET $1; GET $2"));
    for (int i = 0; i < 50; i++) {
      readers.add(send(1 + i % 3, "GET $1; GET $2"));
    }
    cluster.run(12);
    assertEquals(0, heldBytes());
    readers.forEach(reader -> assertEquals("THEN a leased", MiniTransaction.answer(reader)));
  }

  @ParameterizedTest
  @CsvSource({
    "PUT $2 a, GET $2, PUT $2other b, true",
    "PUT $2 a, GET $2, PUT $2 b, false",
    "PUT $2 a, GET $2, DEL $2, false",
    "PUT $2 a, GET $2, EXPIRE $2 #9000, false",
    "DEL $2, GET $2, PUT $2 b #1, false",
    "PUT $2 a #30, GET $2, GET $2, false",
    "GRANT $2 a #9000, GET $2, RENEW $2 #9000, true",
    "GRANT $2 a #9000, TTL $2, RENEW $2 #9000, false",
    "GRANT $2 a #9000, GET $2, RENEW $2 #1, false",
    "GRANT $2 a #9000, GET $2, REVOKE $2, false"
  })
  void validatesOnlyWhatHasNotChanged(String first, String read, String between, boolean isValid) {
    run(first);
    MiniClient reader = collect("GET $1; " + read);
    assertBegins("THEN", run(between));
    cluster.run(40);
    validate();
    assertEquals(isValid, reader.hasAnswer());
  }

  @Test
  void aDeposedLeaderValidatesNothing() {
    MiniClient reader = collect("GET $1; GET $2");
    cluster.fate = (_, to, _) -> to == 2 ? 0 : 1;
    validate();
    assertFalse(reader.hasAnswer());
    cluster.restart(cluster.server(2));
    cluster.healAll();
    assertEquals("THEN absent absent", MiniTransaction.answer(reader));
  }

  @Test
  void aLostReadDelaysAWriterOnlyOnce() {
    collect("GET $1; GET $2");
    run("PUT $2 a");
    validate();
    MiniClient writer = send(2, "INCR $2n #1; DEL $2");
    assertEquals("THEN a", run("GET $2"));
    assertBegins("THEN", run("PUT $2other b"));
    cluster.run(100);
    assertFalse(writer.hasAnswer());
    assertEquals("THEN #1 done", MiniTransaction.answer(writer));
    cluster.run(200);
    MiniClient next = send(2, "DEL $2");
    cluster.run(20);
    assertTrue(next.hasAnswer());
  }

  /** No wait comes near the timeout of a hold, so none ends by it. */
  @Test
  void nobodyStarves() {
    List<String> texts =
        new ArrayList<>(
            List.of(
                "INCR $1a #1; INCR $2a #1",
                "INCR $2a #1; INCR $1a #1",
                "INCR $1unread #1; INCR $3b #1",
                "INCR $1unread2 #1; INCR $3b #1",
                "INCR $2c #1; INCR $3c #1",
                "INCR $1d #1",
                "INCR $3d #1"));
    texts.addAll(
        Collections.nCopies(12, "GET $1a; GET $2a; GET $3b; GET $2c; GET $3c; GET $1d; GET $3d"));
    List<MiniClient> clients = new ArrayList<>();
    texts.forEach(text -> clients.add(send(1 + clients.size() % 3, text)));
    int[] sentMillis = new int[texts.size()];
    for (int millis = 0; millis < 3000; millis++) {
      cluster.step();
      for (int i = 0; i < texts.size(); i++) {
        assertTrue(millis - sentMillis[i] < 300, texts.get(i));
        if (clients.get(i).hasAnswer()) {
          String answer = MiniTransaction.answer(clients.get(i));
          assertTrue(answer.matches("THEN (#.*|(\\w+) \\2 \\w+ (\\w+) \\3 .*)"), answer);
          MiniTransaction.send(clients.get(i), keys(texts.get(i)));
          sentMillis[i] = millis;
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void longResultsComeInPieces(boolean isOnDisk) {
    if (isOnDisk) {
      restartWithTables(Knobs.DEFAULT.with(Knob.READ_TXN_BYTES, 1));
    }
    List<String> values = new ArrayList<>();
    Payload read = new Payload();
    int maxBytes = cluster.server(1).config.limits().maxValueBytes();
    for (int i = 0; i < 80; i++) {
      values.add(i % 8 == 0 ? "x".repeat(maxBytes - i) : "v" + i);
      operator.client(1).write("key" + i, values.getLast());
      MiniTransaction.append(read, "GET key" + i);
    }
    List<MiniClient> clients = List.of(operator.client(1), operator.client(1));
    clients.forEach(client -> client.send(ClientCommand.LONG_READ, read));
    for (MiniClient client : clients) {
      ByteBuffer results = fetch(client).position(1);
      for (String value : values) {
        assertEquals(
            value,
            MiniClient.string(results.position(results.position() + ResultCodes.NUMBER_BYTES)));
      }
      assertBegins("BUSY: no results wait", client.ask(ClientCommand.LONG_READ, new Payload()));
    }
    assertBegins("TOO_LARGE", operator.client(1).ask(ClientCommand.READ_TXN, read));
    MiniClient idle = operator.client(1);
    idle.send(ClientCommand.LONG_READ, read);
    assertEquals(ClientAnswer.RESULTS_PIECE, ClientFrame.command(idle.frame(), 0));
    assertBegins("BUSY: an earlier", idle.ask(ClientCommand.LONG_READ, read));
  }

  private void restartWithTables(Knobs knobs) {
    for (MiniServer server : cluster.servers) {
      server.config =
          server.config.with(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 16 << 10));
    }
    cluster.setKnobs(knobs);
    cluster.restartAll();
    cluster.electAll();
    for (int group = 1; group <= 3; group++) {
      lead(group, group);
    }
  }

  /** Starts a read at node 1 of $1t, $2t, and of $1k1, $2k1, $1k2, ... */
  private MiniClient sendWide(int pairs) {
    Payload read = new Payload();
    for (int i = 0; i <= pairs; i++) {
      MiniTransaction.append(read, keys(i == 0 ? "GET $1t" : "GET $1k" + i));
      MiniTransaction.append(read, keys(i == 0 ? "GET $2t" : "GET $2k" + i));
    }
    MiniClient reader = operator.client(1);
    reader.send(ClientCommand.LONG_READ, read);
    return reader;
  }

  /** Increments $1t and $2t together until the read ends, and checks that it shows both or none. */
  private ByteBuffer raceWriter(MiniClient reader, int maxMillis, IntConsumer eachMillisecond) {
    String increment = "INCR $1t #1; INCR $2t #1";
    MiniClient writer = send(3, increment);
    for (int millis = 0; !reader.hasAnswer(); millis++) {
      assertTrue(millis < maxMillis, "the read ends");
      eachMillisecond.accept(millis);
      cluster.step();
      if (writer.hasAnswer()) {
        MiniTransaction.answer(writer);
        MiniTransaction.send(writer, keys(increment));
      }
    }
    ByteBuffer results = fetch(reader).position(1);
    assertEquals(nextValue(results), nextValue(results));
    return results;
  }

  private static String nextValue(ByteBuffer results) {
    assertEquals(ResultCodes.ITEM, results.get(results.position()));
    return MiniClient.string(results.position(results.position() + ResultCodes.NUMBER_BYTES));
  }

  @Test
  void aWideReadEndsAlthoughKeysExpireInEveryRound() {
    run("PUT $1t 0; PUT $2t 0");
    for (int first = 1; first < 128; first += 32) {
      List<String> puts = new ArrayList<>();
      for (int i = first; i < first + 32; i++) {
        puts.add("PUT $1k" + i + " v #" + 8 * i + "; PUT $2k" + i + " v #" + 8 * i);
      }
      assertBegins("THEN", run(String.join("; ", puts)));
    }
    cluster.delayMillis = 10;
    ByteBuffer results = raceWriter(sendWide(128), 700, _ -> {});
    assertEquals(ResultCodes.NOT_FOUND, results.get(results.position()));
    assertEquals('v', results.get(results.limit() - 1));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWideReadOutlastsASlowDiskAndItsWriters(boolean losesLeader) {
    restartWithTables(Knobs.DEFAULT.with(Knob.MULTI_GET_LOOKUPS, 1));
    String value = "x".repeat(2000);
    for (int i = 1; i <= 100; i++) {
      run("PUT $1k" + i + " v");
      run("PUT $2k" + i + " " + value);
    }
    run("PUT $1t 0; PUT $2t 0");
    int[] tookMillis = {0};
    ByteBuffer results =
        raceWriter(
            sendWide(100),
            30_000,
            millis -> {
              cluster.server(2).tableReadsHeld = millis % 150 != 0;
              tookMillis[0] = millis;
              if (losesLeader && millis == 4000) {
                operator.client(1).send(ClientCommand.TRANSFER_LEADER, new Payload().u64(1).u64(3));
              }
            });
    cluster.server(2).tableReadsHeld = false;
    assertTrue(tookMillis[0] > Timing.LATE_ANSWER_NANOS / 1_000_000);
    for (int i = 1; i <= 100; i++) {
      assertEquals(List.of("v", value), List.of(nextValue(results), nextValue(results)));
    }
  }

  @Test
  void aWriteChangesEveryClauseOfItsKey() {
    MiniClient reader = collect("GET $2; GET $1; GET $2");
    run("PUT $2 a");
    validate();
    validate();
    assertEquals("THEN a absent a", MiniTransaction.answer(reader));
  }

  @Test
  void aKeyOfAnEarlierPageMayChange() {
    restartWithTables(Knobs.DEFAULT.with(Knob.READ_PAGE_BYTES, 1));
    for (int millis = 0; millis < 12; millis++) {
      MiniClient reader = send(1, "ABSENT $2a; GET $1; GET $2b; GET $2c; ELSE; GET $2d; GET $2e");
      cluster.run(millis);
      run("PUT $2a 1; PUT $2d 1; PUT $2e 1");
      assertTrue(MiniTransaction.answer(reader).matches("THEN( absent){3}|ELSE 1 1"));
      run("DEL $2a; DEL $2d; DEL $2e");
    }
  }

  @Test
  void largeReadsWaitTheirTurnWithoutATimeout() {
    restartWithTables(Knobs.DEFAULT.with(Knob.READ_TXN_BYTES, 1));
    run("PUT $2t " + "x".repeat(3000));
    cluster.delayMillis = 20;
    List<MiniClient> readers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      readers.add(sendWide(0));
    }
    for (MiniClient reader : readers) {
      assertEquals('x', fetch(reader).get(2000));
    }
  }

  @Test
  void aReadWithoutALeaderLeavesTheMemoryToOthers() {
    restartWithTables(Knobs.DEFAULT.with(Knob.READ_TXN_BYTES, 1));
    run("PUT $1 " + "x".repeat(1100));
    MiniClient stuck = collect("GET $1; GET $1; GET $2");
    cluster.kill(cluster.server(2));
    cluster.fate = (_, _, frame) -> PeerFrame.group(frame, 0) == 2 ? 0 : 1;
    cluster.run(5);
    assertBegins("THEN x", MiniTransaction.answer(send(1, "GET $1; GET $1; GET $3")));
    assertFalse(stuck.hasAnswer());
    cluster.restart(cluster.server(2));
  }

  private MiniClient countAll(int node) {
    MiniClient counter = MiniClient.ordered(cluster, cluster.server(node), ++lastConnection);
    counter.send(ClientCommand.COUNT_ALL);
    return counter;
  }

  private static long count(MiniClient counter) {
    ByteBuffer answer = counter.frame();
    assertEquals(ClientAnswer.INDEX, ClientFrame.command(answer, 0), () -> MiniClient.text(answer));
    return answer.getLong(ClientFrame.HEADER_BYTES);
  }

  @ParameterizedTest
  @CsvSource({
    "PUT $2 a, GET $2, true, 1",
    "PUT $2 a, PUT $2other b, false, 2",
    "PUT $2 a, DEL $2, false, 0",
    "PUT $2 a, DEL $2other, true, 1",
    "PUT $2 a #100, GET $2, true, 0",
    "GRANT $2 a #9000, RENEW $2 #9000, true, 1",
    "GRANT $2 a #9000, REVOKE $2, false, 0"
  })
  void aCutIsRepeatedOnlyAfterAWrite(String first, String between, boolean isValid, long keys) {
    run(first);
    MiniClient counter = collect(() -> countAll(1));
    assertBegins("THEN", run(between));
    cluster.run(300);
    validate();
    assertEquals(isValid, counter.hasAnswer());
    cluster.healAll();
    delayed.forEach(frame -> cluster.carry(1, 2, frame));
    assertEquals(keys, count(counter));
  }

  /**
   * One key moves between two partitions in transactions. Another is written to its new partition
   * before it is deleted from the old one, so it exists once or twice.
   */
  @Test
  void countsShowOneMomentAndLeaveWritersMostOfTheTime() {
    run("PUT $1a 1; PUT $2b 1; PUT $3c 1");
    List<List<String>> programs =
        List.of(
            List.of("PUT $3c 1"),
            List.of("DEL $1a; PUT $3a 1", "PUT $1a 1; DEL $3a"),
            List.of("PUT $1b 1", "DEL $2b", "PUT $2b 1", "DEL $1b"));
    int[] alone = race(programs, 0);
    int[] polled = race(programs, 12);
    for (int i = 0; i < alone.length; i++) {
      assertTrue(polled[i] >= 0.75 * alone[i], polled[i] + " of " + alone[i] + " writes");
    }
  }

  /** Repeats the programs beside clients that count on all nodes; returns each one's writes. */
  private int[] race(List<List<String>> programs, int counterCount) {
    List<MiniClient> writers = new ArrayList<>();
    programs.forEach(program -> writers.add(send(1 + writers.size(), program.getFirst())));
    List<MiniClient> counters = new ArrayList<>();
    for (int i = 0; i < counterCount; i++) {
      counters.add(countAll(1 + i % 3));
    }
    int[] writes = new int[programs.size()];
    int[] sentMillis = new int[counterCount];
    for (int millis = 0; millis < 2000; millis++) {
      cluster.step();
      for (int i = 0; i < writes.length; i++) {
        if (writers.get(i).hasAnswer()) {
          assertBegins("THEN", MiniTransaction.answer(writers.get(i)));
          List<String> program = programs.get(i);
          MiniTransaction.send(writers.get(i), keys(program.get(++writes[i] % program.size())));
        }
      }
      for (int i = 0; i < counterCount; i++) {
        assertTrue(millis - sentMillis[i] < 400, "no count starves");
        if (counters.get(i).hasAnswer()) {
          long keys = count(counters.get(i));
          assertTrue(keys == 3 || keys == 4, keys + " keys");
          counters.get(i).send(ClientCommand.COUNT_ALL);
          sentMillis[i] = millis;
        }
      }
    }
    writers.forEach(MiniTransaction::answer);
    counters.forEach(CrossPartitionReadTest::count);
    run("PUT $1a 1; DEL $3a; PUT $2b 1; DEL $1b");
    return writes;
  }

  /** The first transaction outlasts the longest delay of a plain write. A long rest follows. */
  @Test
  void aCutOutwaitsASlowTransactionWhilePlainWritesContinue() {
    cluster.fate =
        (from, _, frame) -> from == 3 && PeerFrame.kind(frame, 0) == PeerFrame.APPEND ? 0 : 1;
    MiniClient first = send(1, "PUT $1a 1; PUT $2a 1; PUT $3a 1");
    cluster.run(20);
    MiniClient counter = countAll(1);
    cluster.run(50);
    MiniClient second = send(1, "PUT $1b 1; PUT $2b 1");
    MiniClient besideIntent = send(2, "PUT $2c 1");
    MiniClient elsewhere = send(1, "PUT $1c 1");
    cluster.run(50);
    assertTrue(besideIntent.hasAnswer() && elsewhere.hasAnswer());

    cluster.run(700);
    assertFalse(second.hasAnswer());
    cluster.healAll();
    assertEquals(2, count(counter), "the first transaction meets the hold, and starts again");
    assertBegins("THEN", MiniTransaction.answer(first));
    assertBegins("THEN", MiniTransaction.answer(second));

    MiniClient resting = countAll(1);
    while (!resting.hasAnswer()) {
      send(2, "PUT $2c 1");
      cluster.step();
    }
    assertTrue(ErrorCause.AWAITS_TURN.matches(MiniClient.text(resting.frame())));
  }

  @Test
  void aCutOfOnePartitionSucceedsDespiteAWrite() {
    MiniCluster single = new MiniCluster(3, 1);
    single.electAll();
    single.run(1000);
    MiniClient client = new MiniClient(single, single.elect(1), 1);
    MiniClient counter = new MiniClient(single, single.elect(1), 2);
    for (int millis = 0; millis < 20; millis++) {
      client.put("key" + millis, "");
      single.step();
      if (millis == 10) {
        counter.send(ClientCommand.COUNT_ALL);
      }
      assertTrue(millis < 15 || counter.hasAnswer(), "one ReadIndex is enough");
    }
    assertTrue(count(counter) > 0);
  }

  @Test
  void aCutNeedsLevelFive() {
    MiniCluster held = RollingUpgradeTest.released(3, 2);
    MiniClient client = new MiniClient(held, held.elect(1), 1);
    assertTrue(
        ErrorCause.LEVEL_TOO_LOW.matches(client.ask(ClientCommand.COUNT_ALL, new Payload())));
    assertBegins("MALFORMED", client.ask(ClientCommand.COUNT_ALL, new Payload().u64(1)));
  }

  private static ByteBuffer fetch(MiniClient client) {
    ByteBuffer piece = client.frame();
    assertEquals(
        ClientAnswer.RESULTS_PIECE, ClientFrame.command(piece, 0), () -> MiniClient.text(piece));
    piece.position(ClientFrame.HEADER_BYTES);
    ByteBuffer results = ByteBuffer.allocate(piece.getInt() + piece.remaining()).put(piece);
    while (results.hasRemaining()) {
      client.send(ClientCommand.LONG_READ);
      results.put(client.frame().position(ClientFrame.HEADER_BYTES + Integer.BYTES));
    }
    return results;
  }
}
