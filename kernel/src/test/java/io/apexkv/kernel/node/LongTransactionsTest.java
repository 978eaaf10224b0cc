package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.node.MiniClient.Payload;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClauseKind;
import io.apexkv.kernel.wire.Clauses;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.HiddenKeys;
import io.apexkv.kernel.wire.LongTxn;
import io.apexkv.kernel.wire.Placement;
import io.apexkv.kernel.wire.ResultCodes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** LONG_TXN, and the marks of keys. */
final class LongTransactionsTest {

  private static final int PART_BYTES = 8000;

  /** They take several flushes. */
  private static final int KEYS = 10_000;

  private static final Limits LIMITS = Configs.SMALL.but().logBudgetBytes(64 << 20).build();

  private final HiddenKeys names = new HiddenKeys(Placement.dealt(1), 1);
  private MiniCluster cluster;
  private MiniClient client;

  LongTransactionsTest() {
    cluster = new MiniCluster(3, 1, LIMITS);
    client = MiniClient.ordered(cluster, cluster.elect(1), 1);
  }

  private static Payload hidden(ByteBuffer key) {
    return new Payload().u32(HiddenKeys.BYTES).raw(key.duplicate());
  }

  private static List<String> puts(int keys, String value) {
    return IntStream.range(0, keys).mapToObj(i -> "PUT k" + i + " " + value).toList();
  }

  /** Stores the parts; returns the LONG_TXN. If a part is refused, that only removes the others. */
  private Payload stage(List<String> texts, int paddingBytes) {
    ByteBuffer all = ByteBuffer.allocate(texts.size() * 40 + paddingBytes + PART_BYTES);
    for (String text : texts) {
      ByteBuffer frame = MiniTransaction.append(new Payload(), text).frame(0, 0, 0);
      all.put(frame.position(ClientFrame.HEADER_BYTES));
    }
    int parts = Math.ceilDiv(all.position() + paddingBytes, PART_BYTES);
    int bytes = all.position();
    for (int i = 0; i < parts && bytes > 0; i++) {
      Payload put = hidden(names.name(HiddenKeys.PART, i)).u32(PART_BYTES);
      client.send(ClientCommand.PUT, put.raw(all.slice(i * PART_BYTES, PART_BYTES)));
      bytes = client.text().equals("OK") ? bytes : 0;
    }
    return hidden(names.name(HiddenKeys.PART, 0)).u32(parts).u32(bytes);
  }

  private String run(List<String> texts, int paddingBytes) {
    client.send(ClientCommand.LONG_TXN, stage(texts, paddingBytes));
    return MiniTransaction.answer(client);
  }

  private boolean hasRunWithLongResults() {
    return client.frame().get(ClientFrame.HEADER_BYTES) == LongTxn.RESULTS_IN_PARTS;
  }

  private String get(String key) {
    return MiniTransaction.run(client, "GET " + key);
  }

  /** Runs until a server has a snapshot that includes an entry. */
  private void save(MiniServer server, long index) {
    MiniClient backup = new MiniClient(cluster, server, 3);
    cluster.await(
        () -> {
          backup.send(ClientCommand.SAVE_SNAPSHOT, MiniClient.saving(1, index));
          return ClientFrame.command(backup.frame(), 0) == ClientAnswer.SNAPSHOT;
        },
        "it saves");
  }

  private void assertNoPartIsLeft() {
    assertEquals(
        "NOT_FOUND", client.ask(ClientCommand.GET, hidden(names.name(HiddenKeys.PART, 0))));
  }

  @Test
  @Tag("full")
  void noReadAndNoSnapshotSeesAHalf() {
    Payload order = stage(puts(KEYS, "v"), 100 * KEYS);
    MiniServer follower = cluster.follower(1);
    MiniClient reader = new MiniClient(cluster, follower, 2);
    cluster.assertEqualReplicas(1);
    long before = follower.kernel.view(1).appliedIndex();
    long digest = follower.digest(1);
    client.send(ClientCommand.LONG_TXN, order);
    cluster.await(() -> follower.digest(1) != digest, "keys change");
    assertEquals(before, follower.kernel.view(1).appliedIndex(), "it takes several flushes");
    for (String key : List.of("k0", "k" + (KEYS - 1))) {
      reader.send(ClientCommand.GET, ClientFrame.FLAG_STALE, new Payload().string(key));
    }
    save(follower, before);
    assertTrue(hasRunWithLongResults());
    assertEquals(List.of("v", "v"), List.of(reader.text(), reader.text()));
    cluster.restart(follower);
    cluster.assertEqualReplicas(1);
    assertNoPartIsLeft();
  }

  @Test
  void operationsSeeEarlierOnesAndAFailureChangesNothing() {
    cluster = new MiniCluster(3, 1, LIMITS, new LateEngine.Factory());
    client = MiniClient.ordered(cluster, cluster.elect(1), 1);
    List<String> counts = IntStream.range(0, 80).mapToObj(i -> "INCR n" + i % 2 + " #1").toList();
    assertTrue(run(counts, 0).endsWith(" #39 #39 #40 #40"));
    assertEquals("ELSE 40", run(List.of("ABSENT n0; PRESENT n1; DEL n1; ELSE; GET n1"), 0));
    assertEquals("NOT_A_NUMBER 2", run(List.of("DEL n0; PUT n1 x; INCR n1 #1"), 0));
    assertTrue(run(List.of("DEL n0; LOCK l #5"), 0).startsWith("UNSUPPORTED: a LONG_TXN has no"));
    client.send(ClientCommand.LONG_TXN, hidden(names.name(HiddenKeys.PART, 0)).u32(1).u32(20));
    assertTrue(client.text().startsWith("REFUSED: a part of the transaction is absent"));
    assertEquals("40", client.read("n0"));
    cluster.assertEqualReplicas(1);
  }

  @Test
  @Tag("full")
  void itsPartsPayForItsMemorySoThatNoReplicaStalls() {
    client.send(ClientCommand.LONG_TXN, stage(puts(500, "v"), 0));
    assertEquals(LongTxn.NEEDS_PADDING, client.frame().get(ClientFrame.HEADER_BYTES));
    assertEquals("THEN absent", get("k0"));
    assertNoPartIsLeft();

    Limits limits = LIMITS.but().tailBytes(128 << 10).pendingBytes(128 << 10).build();
    int chunks = MemoryPools.leastChunks(1, 3, limits, 64 << 10) + 12;
    cluster = new MiniCluster(3, 1, limits, EngineFactory.MEMORY, chunks);
    client = MiniClient.ordered(cluster, cluster.elect(1), 1);
    int keys = 0;
    do {
      keys += 1000;
      client.send(
          ClientCommand.LONG_TXN, stage(puts(keys, "v").subList(keys - 1000, keys), 110_000));
    } while (hasRunWithLongResults());
    assertTrue(keys > 3000, "only " + keys);
    cluster.assertEqualReplicas(1);
    for (MiniServer server : cluster.servers) {
      assertEquals(0, server.traced("MEMORY_OVERFLOWS"));
    }
    assertNoPartIsLeft();
  }

  /** All intermediate values of a key would take 32 MB. */
  private static List<String> appends(String... keys) {
    return IntStream.range(0, 8000 * keys.length)
        .mapToObj(i -> "APPEND " + keys[i % keys.length] + " " + i / keys.length % 10)
        .toList();
  }

  @Test
  void aValueThatIsExtendedOftenCountsOnce() {
    client.send(ClientCommand.LONG_TXN, stage(appends("a", "b"), 100_000));
    assertTrue(hasRunWithLongResults());
    assertEquals("0123456789".repeat(800), client.read("a"));
    assertEquals("0123456789".repeat(800), client.read("b"));
    cluster.assertEqualReplicas(1);
  }

  @Test
  void anEntryOfLevel4CountsEveryIntermediateValue() {
    cluster = RollingUpgradeTest.released(3, 1);
    client = MiniClient.ordered(cluster, cluster.elect(1), 1);
    MiniClient.assertBegins("TOO_LARGE: a long transaction stores", run(appends("a"), 100_000));
  }

  @Test
  void itemsThatChangeInPlaceEndAsThoseOfAShortTransaction() {
    String[] operations = {
      "GET ?",
      "PUT ? 12",
      "PUT ? 345678 #900000",
      "DEL ?",
      "INCR ? #99",
      "APPEND ? 0",
      "APPEND ? 1",
      "PERSIST ?",
      "EXPIRE ? #900000",
      "PUT_KEEP_TTL ? 7"
    };
    Random random = new Random(1);
    for (int i = 0; i < 100; i++) {
      String text =
          random
              .ints(30, 0, operations.length)
              .mapToObj(each -> operations[each].replace("?", "$" + random.nextInt(3)))
              .collect(Collectors.joining("; "));
      assertEquals(
          MiniTransaction.run(client, text.replace("$", "s")),
          run(List.of(text.replace("$", "l")), 4000),
          text);
      for (int key = 0; key < 3; key++) {
        assertEquals(state("s" + key), state("l" + key), text);
      }
    }
  }

  private String state(String key) {
    return MiniTransaction.run(client, "GET " + key + "; TTL " + key)
        .replaceAll("#\\d+", "expires");
  }

  @Test
  void aValueThatOutgrowsItsSlotPaysForAWholeNewOne() {
    client.send(ClientCommand.LONG_TXN, stage(puts(500, "v"), 110_000));
    assertTrue(hasRunWithLongResults());
    List<String> longer = puts(500, "v".repeat(20));
    client.send(ClientCommand.LONG_TXN, stage(longer, 10_000));
    assertEquals(LongTxn.NEEDS_PADDING, client.frame().get(ClientFrame.HEADER_BYTES));
  }

  private ByteBuffer mark() {
    return names.markOf(ByteBuffer.wrap("a".getBytes(StandardCharsets.US_ASCII)), 0, 1);
  }

  private void setMark() {
    Payload put = hidden(mark()).u8(Clauses.THEN).u8(ClauseKind.PUT.code()).u64(600_000).u32(0);
    client.send(ClientCommand.TXN, put);
    assertEquals(ResultCodes.THEN_RAN, client.frame().get(ClientFrame.HEADER_BYTES));
  }

  private boolean isMarked() {
    client.send(ClientCommand.GET, hidden(mark()));
    return !client.text().equals("NOT_FOUND");
  }

  private boolean touches(String transaction) {
    setMark();
    MiniTransaction.run(client, transaction);
    return !isMarked();
  }

  @Test
  void eachChangeOfAKeyRemovesItsMarkAlsoOnAReplicaThatHasLoadedIt() {
    assertFalse(touches("DEL a; EXPIRE a #5; PUT b 1"));
    assertTrue(touches("PUT a 1"));
    assertFalse(touches("GET a; PERSIST a"));
    assertTrue(touches("EXPIRE a #90000"));
    assertTrue(touches("PERSIST a"));
    assertTrue(touches("DEL a"));
    assertTrue(touches("GRANT a x #90000"));
    assertTrue(touches("RENEW a #95000"));
    assertTrue(touches("REVOKE a"));

    setMark();
    MiniServer follower = cluster.follower(1);
    cluster.assertEqualReplicas(1);
    save(follower, follower.kernel.view(1).appliedIndex());
    cluster.restart(follower);
    client.write("a", "1");
    assertFalse(isMarked());
    cluster.assertEqualReplicas(1);
  }
}
