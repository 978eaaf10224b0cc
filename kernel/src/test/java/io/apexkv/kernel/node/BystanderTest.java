package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemtableFlushPolicy;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.state.DueKeys;
import io.apexkv.kernel.state.StateMachine;
import io.apexkv.kernel.store.Engine;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Work on many cold keys does not block other clients. A disk read takes one millisecond here. */
final class BystanderTest {
  private static final int KEYS = 600;
  private static final String VALUE = "v".repeat(3000);
  static final Limits LIMITS =
      Configs.SMALL
          .but()
          .maxValueBytes(60_000)
          .appendBytes(128 << 10)
          .appendWindowBytes(512 << 10)
          .walSegmentBytes(1 << 20)
          .logBudgetBytes(64 << 20)
          .build();

  private final MiniCluster cluster =
      new MiniCluster(1, 1, LIMITS, EngineFactory.MEMORY, 1 << 20, 64);
  private final MiniServer server = cluster.server(1);
  private final MiniClient client;
  private final MiniClient bystander;
  private int connections;

  BystanderTest() {

    server.config =
        server.config.with(new MemtableFlushPolicy(MemtableFlushPolicy.Mode.ALWAYS, 256 << 10));
    cluster.setKnobs(Knobs.DEFAULT.with(Knob.EXPIRY_BATCH_KEYS, KEYS / 2));
    cluster.restartEach();
    cluster.elect(1);
    client = connect();
    bystander = connect();
  }

  private MiniClient connect() {
    return MiniClient.ordered(cluster, server, ++connections);
  }

  private String run(String transaction) {
    return MiniTransaction.run(client, transaction);
  }

  private static String clauses(int keys, String format) {
    return IntStream.range(0, keys).mapToObj(format::formatted).collect(Collectors.joining("; "));
  }

  private void load(int keys, String format) {
    for (int i = 0; i < keys; i++) {
      MiniClient.assertBegins("THEN", run(format.formatted(i)));
    }
    flushMemtable();
  }

  private void flushMemtable() {
    long flushes = server.traced("SPILLED");
    for (int i = 0; server.traced("SPILLED") < flushes + 2; i++) {
      bystander.write("z" + i, "f".repeat(50_000));
    }
    cluster.run(300);
    bystander.write("hot", "1");
  }

  private Payload stage(String text) {
    return MiniTransaction.stage(client, text);
  }

  private void prefetch(Payload transaction) {
    MiniTransaction.prefetch(cluster, client, transaction);
  }

  private String runLong(Payload transaction) {
    client.send(ClientCommand.LONG_TXN, transaction);
    return MiniTransaction.answer(client);
  }

  private long countKeys() {
    client.send(ClientCommand.COUNT_KEYS, new Payload().u64(1));
    return client.frame().getLong(ClientFrame.HEADER_BYTES);
  }

  @Test
  void aReadOnlyTransactionTakesNoEntryAndBlocksNoWrite() {
    load(60, "PUT k%d 7");
    long lastIndex = server.kernel.view(1).lastIndex();
    server.tableReadsHeld = true;
    MiniTransaction.send(client, "VALUE k0 8; GET k1; ELSE; GET k2; GET none; GET hot");
    cluster.run(5);
    bystander.write("hot", "2");
    assertFalse(client.hasAnswer());
    server.tableReadsHeld = false;
    assertEquals("ELSE 7 absent 1", MiniTransaction.answer(client));
    assertEquals(lastIndex + 1, server.kernel.view(1).lastIndex());
  }

  @Test
  void aLongReadSeesOneStateAndReadsInParallel() {
    client.write("last", "old");
    load(KEYS, "PUT k%d " + VALUE);
    long beganNanos = cluster.now;
    client.send(
        ClientCommand.READ_TXN,
        MiniTransaction.append(new Payload(), clauses(KEYS, "TTL k%d") + "; GET last"));
    cluster.step();
    bystander.write("last", "new");
    assertFalse(client.hasAnswer());
    assertEquals("THEN" + " #-1".repeat(KEYS) + " old", MiniTransaction.answer(client));
    assertTrue(cluster.now - beganNanos < KEYS / 20 * MiniCluster.MILLI);
  }

  @Test
  void aLongReadRejectsWritesAndTooManyValues() {
    load(100, "PUT k%d " + VALUE);
    MiniClient.assertBegins(
        "MALFORMED",
        client.ask(
            ClientCommand.READ_TXN, MiniTransaction.append(new Payload(), "GET k0; DEL k0")));
    MiniClient.assertBegins(
        "TOO_LARGE",
        client.ask(
            ClientCommand.READ_TXN,
            MiniTransaction.append(new Payload(), clauses(100, "GET k%d"))));
  }

  @Test
  void aPrefetchedEntryNeedsNoDiskRead() {
    load(KEYS, "PUT k%d " + VALUE);
    Payload deletion = stage(clauses(KEYS, "DEL k%d"));
    prefetch(deletion);
    server.tableReadsHeld = true;
    assertEquals("THEN" + " done".repeat(KEYS), runLong(deletion));
  }

  @Test
  void withoutAPrefetchALongTransactionReadsAhead() {
    load(KEYS, "PUT k%d " + VALUE);
    Payload deletion = stage(clauses(KEYS, "DEL k%d"));
    long beganNanos = cluster.now;
    assertEquals("THEN" + " done".repeat(KEYS), runLong(deletion));
    long rounds = (cluster.now - beganNanos) / MiniCluster.MILLI;
    assertTrue(rounds < KEYS / 10, rounds + " rounds");
  }

  @Test
  void keysAndClausesThatChangeAfterAPrefetchAreReadAgain() {
    load(4, "PUT k%d 1");
    Payload transaction = stage("INCR k0 #1; GET k1; GET k2; GET new");
    prefetch(transaction);
    run("PUT k0 5; DEL k1; PUT new 9");
    flushMemtable();
    assertEquals("THEN #6 absent 1 9", runLong(transaction));

    prefetch(stage("GET k3"));
    assertEquals("THEN absent", runLong(stage("GET k9")));
  }

  @Test
  void largeValuesAreReadOnlyIfTheyAreNeeded() {
    String large = "v".repeat(50_000);
    load(20, "PUT k%d " + large);
    long keys = countKeys();
    long before = server.tableReadBytes;
    assertEquals("THEN #-1 #-1", run("TTL k0; TTL k1"));
    assertEquals("THEN done #1", run("DEL k2; PUT k3 x"));
    client.write("k4", "x");
    assertEquals("THEN done done", runLong(stage("DEL k5; DEL k6")));
    long bytes = server.tableReadBytes - before;
    assertTrue(bytes < 2L * large.length(), bytes + " bytes for seven keys");
    assertEquals(keys - 3, countKeys());

    assertEquals("THEN " + large + " done", run("PRESENT k7; GET k7; DEL k7"));
  }

  @Test
  void aLengthIsReadWithoutItsValue() {
    load(8, "PUT k%d " + "v".repeat(50_000));
    long before = server.tableReadBytes;
    client.send(ClientCommand.GET, ClientFrame.FLAG_LENGTH, new Payload().string("k1"));
    assertEquals(50_000, client.frame().getLong(ClientFrame.HEADER_BYTES));
    assertTrue(server.tableReadBytes - before < 25_000);
    client.send(ClientCommand.GET, ClientFrame.FLAG_LENGTH, new Payload().string("none"));
    assertEquals("NOT_FOUND", client.text());
    assertEquals("1", client.read("hot"));
  }

  @Test
  void transactionsAndItemsHaveLengthsWithoutValues() {
    load(8, "PUT k%d " + "v".repeat(50_000));
    long before = server.tableReadBytes;
    client.send(ClientCommand.GET_ITEM, ClientFrame.FLAG_LENGTH, new Payload().string("k1"));
    assertEquals("THEN #50000", MiniTransaction.answer(client));
    assertEquals("THEN #50000 absent", run("TTL k2 #1; TTL none #1"));
    assertEquals("THEN #50000 #2 #2", run("TTL k3 #1; PUT k3 ab; TTL k3 #1"));
    assertTrue(server.tableReadBytes - before < 50_000);
    MiniClient.assertBegins("UNSUPPORTED", runLong(stage("TTL k4 #1")));
  }

  @Test
  void countingReadsNoKeyAndOmitsHiddenAndExpiredKeys() {
    load(100, "PUT k%d 1");
    long keys = countKeys();
    stage("GET k0");
    run("PUT brief 1 #20; PUT lasting 1");
    cluster.run(20);
    server.tableReadsHeld = true;
    assertEquals(keys + 1, countKeys());
  }

  @Test
  void scansBeyondTheConcurrencyLimitBlockNoWrite() {
    load(100, "PUT k%d " + VALUE);
    server.tableReadsHeld = true;
    List<MiniClient> scanners = IntStream.range(0, 20).mapToObj(i -> connect()).toList();
    for (MiniClient scanner : scanners) {
      scanner.send(
          ClientCommand.SCAN, new Payload().u64(1).u8(0).u32(9).string("k").string("").string(""));
    }
    cluster.run(5);
    bystander.write("hot", "2");
    server.tableReadsHeld = false;
    for (MiniClient scanner : scanners) {
      assertEquals(ClientAnswer.PAGE, ClientFrame.command(scanner.frame(), 0));
    }
  }

  @Test
  void aBacklogOfColdKeysExpiresInSteps() {
    load(KEYS, "PUT k%d " + VALUE + " #60000");
    long keys = countKeys();
    server.tableReadsHeld = true;
    cluster.now += 60_000 * MiniCluster.MILLI;
    for (int i = 0; i < 50; i++) {
      connect().get("k" + i);
      cluster.step();
    }
    bystander.put("hot", "2");
    client.send(ClientCommand.COUNT_KEYS, new Payload().u64(1));
    cluster.run(5);
    server.tableReadsHeld = false;
    assertEquals("OK", bystander.text());
    long expired = keys - client.frame().getLong(ClientFrame.HEADER_BYTES);
    assertTrue(expired < 20, "the ticks of 50 reads removed " + expired + " keys before a write");
    cluster.await(() -> countKeys() == keys - KEYS, "all keys expire");
  }

  @Test
  void ticksOnColdKeysAreSmallUnlessNewKeysWouldOutpaceThem() {
    load(KEYS, "PUT k%d 1 #60000");
    Engine engine = server.kernel.services().get(1).state().engine();
    long keys = engine.size();
    cluster.now += 60_000 * MiniCluster.MILLI;
    long index = server.kernel.view(1).appliedIndex();
    cluster.await(() -> engine.size() <= keys - KEYS / 3, "a third expires");
    assertTrue(server.kernel.view(1).lastIndex() - index >= 6);

    DueKeys ticks = ((StateMachine) server.kernel.services().get(1).state()).dueKeys();
    MiniTransaction.send(client, clauses(60, "PUT new%d 1"));
    cluster.await(() -> ticks.nextMaxKeys() > 120, "ticks grow");
  }

  @Test
  void aLeaseAndALockOutliveAnEntryThatWaitsForTheDisk() {
    load(10, "PUT k%d " + VALUE);
    run("GRANT lease x #2000");
    run("LOCK lock #2000");
    server.tableReadsHeld = true;
    bystander.delete("k5");
    cluster.run(3000);
    server.tableReadsHeld = false;
    assertEquals("OK", bystander.text());
    assertEquals("THEN", run("PRESENT lease; PRESENT lock"));
    cluster.run(2100);
    assertEquals("THEN", run("ABSENT lease; ABSENT lock"));
  }

  @Test
  void aLeaseOutlivesRejectedRenewals() {
    run("GRANT lease x #60000");
    for (int i = 0; i < 100; i++) {
      run("LEASE lease; PUT_LEASED k" + i + " x");
    }
    run("RENEW lease #2000");
    server.diskBytes = server.usedBytes();
    cluster.await(() -> run("RENEW lease #2000").startsWith("LOG_FULL"), "the disk is full");
    for (int i = 0; i < 6; i++) {
      cluster.run(500);
      MiniClient.assertBegins("LOG_FULL", run("RENEW lease #2000"));
    }
    server.diskBytes += 1L << 30;
    cluster.run(300);
    assertEquals("THEN done", run("RENEW lease #2000"));
  }
}
