package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.EngineFactory;
import org.junit.jupiter.api.Test;

/** No transaction stops a node: not with full memory, and not while a snapshot is taken. */
final class TransactionMemoryTest {

  private static final String VALUE = "v".repeat(8_000);

  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .logBudgetBytes(64 << 20)
          .tailBytes(128 << 10)
          .pendingBytes(128 << 10)
          .sessionWindow(512)
          .build();

  private static MiniCluster small(int size) {
    int chunks = MemoryPools.leastChunks(1, size, LIMITS, 64 << 10) + 8;
    return new MiniCluster(size, 1, LIMITS, EngineFactory.MEMORY, chunks);
  }

  private static void assertAllWell(MiniCluster cluster) {
    cluster.assertEqualReplicas(1);
    for (MiniServer server : cluster.servers) {
      assertEquals("", server.halted);
      assertEquals(0, server.traced("MEMORY_OVERFLOWS"), "node " + server.node);
    }
  }

  /** Reads a long value into results that are never acknowledged; returns how often that worked. */
  private static int hoardResults(MiniClient client, long session) {
    for (int number = 1; number < 500; number++) {
      MiniTransaction.send(client, session, number, 1, "GET a; INCR n #1");
      String answer = MiniTransaction.answer(client);
      if (!answer.startsWith("THEN")) {
        assertTrue(answer.startsWith("BUSY: "), answer);
        return number - 1;
      }
    }
    throw new AssertionError("memory is never full");
  }

  @Test
  void keptResultsCountAsMemoryUntilTheyAreAcknowledgedOrTheirSessionEnds() {
    MiniCluster cluster = small(3);
    MiniClient client = new MiniClient(cluster, cluster.elect(1), 1);
    // Any other caller would reach its share first.
    cluster
        .elect(1)
        .kernel
        .identified(cluster.now, 1, new Principal(Principal.SERVER, 0, 1, false));
    MiniTransaction.run(client, "PUT a " + VALUE + "; PUT b 1");
    long session = client.newSession();
    int kept = hoardResults(client, session);
    assertTrue(kept > 20, "only " + kept);
    assertEquals("THEN " + VALUE, MiniTransaction.run(client, "GET a"), "reads go on");
    MiniTransaction.send(client, session, kept + 1, kept + 1, "VALUE b 1; DEL b");
    assertEquals("THEN done", MiniTransaction.answer(client), "deletions go on");
    for (int round = 0; round < 2; round++) {
      long next = client.newSession();
      assertTrue(hoardResults(client, next) > kept - 10);
      client.closeSession(1, next);
      assertEquals("OK", client.text());
    }
    assertAllWell(cluster);
  }

  @Test
  void aFloodOfAppendsAndResultsStallsNoReplica() {
    MiniCluster cluster = small(3);
    MiniClient client = new MiniClient(cluster, cluster.elect(1), 1);
    long session = client.newSession();
    int number = 0;
    for (int round = 0; round < 60; round++) {
      for (int i = 0; i < 40; i++) {
        String key = "k" + (7 * number) % 150;
        String text = "APPEND " + key + " " + "x".repeat(number % 700) + "; INCR n #1; GET " + key;
        MiniTransaction.send(client, session, ++number, round * 40L + 1, text);
      }
      for (int i = 0; i < 40; i++) {
        client.frame();
      }
    }
    assertTrue(cluster.elect(1).traced("MEMORY_FULL") > 0);
    assertAllWell(cluster);
  }

  /** Many keys in one crowded page need one new page, not one each. */
  @Test
  void manyNewKeysAtOnceFillMemoryAndStallNoReplica() {
    MiniCluster cluster = small(3);
    MiniClient client = new MiniClient(cluster, cluster.elect(1), 1);
    String answer = "THEN";
    int keys = 0;
    while (answer.startsWith("THEN")) {
      StringBuilder puts = new StringBuilder("PUT k" + keys++ + " v");
      while (keys % 64 != 0) {
        puts.append("; PUT k").append(keys++).append(" v");
      }
      answer = MiniTransaction.run(client, puts.toString());
    }
    assertTrue(answer.startsWith("BUSY: the memory for values") && keys > 3000, keys + answer);
    assertAllWell(cluster);
  }

  @Test
  void locksAndTimesToLiveAreKeptUpInFullMemory() {
    MiniCluster cluster = small(3);
    MiniServer leader = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, leader, 1);
    long session = client.newSession();
    MiniTransaction.run(client, "PUT short v #60000; PUT lasting v; LOCK l #60000");
    long holder = leader.kernel.view(1).lastIndex();
    MiniTransaction.run(client, "LOCK l #60000");
    long next = leader.kernel.view(1).lastIndex();
    int keys = 0;
    for (int bytes : new int[] {8_000, 400, 8}) {
      do {
        client.put("k" + keys++, VALUE.substring(0, bytes));
      } while (client.text().equals("OK"));
    }
    for (int number = 1; number <= 100; number++) {
      MiniTransaction.send(client, session, number, number, "RENEW_LOCK l #" + holder);
      assertEquals("THEN #0", MiniTransaction.answer(client));
    }
    assertEquals("THEN done", MiniTransaction.run(client, "EXPIRE short #90000"));
    for (String grows : new String[] {"LOCK other #9", "EXPIRE lasting #9", "INCR n #1"}) {
      assertTrue(MiniTransaction.run(client, grows).startsWith("BUSY: the memory"), grows);
    }
    assertEquals("THEN done", MiniTransaction.run(client, "UNLOCK l #" + holder));
    assertEquals("THEN #0", MiniTransaction.run(client, "RENEW_LOCK l #" + next));
    assertEquals("THEN done", MiniTransaction.run(client, "UNLOCK l #" + next));
    assertAllWell(cluster);
  }

  /** Other nodes count the bytes of entries as the memory that they will need. */
  @Test
  void theLogGrowsAtLeastAsFastAsKeptResults() {
    MiniCluster cluster = new MiniCluster(1, 1, LIMITS);
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    MiniTransaction.run(client, "PUT a " + VALUE);
    long session = client.newSession();
    for (int number = 1; number <= 300; number++) {
      MiniTransaction.send(client, session, number, 1, "GET a; INCR n #1");
      client.frame();
    }
    assertTrue(server.bytesOf(FileId.Kind.WAL) > 300L * VALUE.length());
  }

  @Test
  void aTransactionWaitsUntilASnapshotHasRoomForAllThatItDeletes() {
    MiniCluster cluster = new MiniCluster(1, 1, LIMITS.but().keptLogBytes(1L << 29).build());
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    StringBuilder deletions = new StringBuilder("INCR n #1");
    for (int i = 0; i < 60; i++) {
      client.write("k" + i, VALUE);
      deletions.append("; DEL k").append(i);
    }
    long session = client.newSession();
    MiniTransaction.send(client, session, 1, 1, "GET k0; PUT k0 " + VALUE.substring(4000));
    String first = MiniTransaction.answer(client);

    TestSnapshots.beginAndHold(cluster, server, client);
    MiniTransaction.send(client, deletions.toString());
    cluster.run(100);
    assertTrue(!client.hasAnswer(), "it waits for the disk");
    server.snapshotsHeld = false;
    assertEquals("THEN #1" + " done".repeat(60), MiniTransaction.answer(client));
    cluster.await(() -> server.traced("SNAPSHOT_WRITTEN") == 1, "the snapshot is written");

    cluster.restart(server);
    MiniClient again = new MiniClient(cluster, cluster.elect(1), 2);
    assertEquals("THEN 1 absent", MiniTransaction.run(again, "GET n; GET k7"));
    assertEquals(1, server.traced("SNAPSHOT_LOADED"));
    MiniTransaction.send(again, session, 1, 1, "GET k0; PUT k0 other");
    assertEquals(first, MiniTransaction.answer(again), "the snapshot has the results");
  }
}
