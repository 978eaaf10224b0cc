package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Limits;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientCommand;
import org.junit.jupiter.api.Test;

/** A node with less memory than its data, and no way to spill, overflows and goes on. */
final class SmallNodeTest {

  private static final String VALUE = "v".repeat(8_000);
  private static final int CHUNKS = 200;
  private static final int FEW_CHUNKS = 42;

  private static void put(MiniClient client, int from, int to) {
    for (int i = from; i <= to; i++) {
      client.write("key" + i, VALUE);
    }
  }

  private static MiniCluster cluster() {
    Limits limits =
        Configs.SMALL
            .but()
            .logBudgetBytes(64 << 20)
            .tailBytes(128 << 10)
            .pendingBytes(128 << 10)
            .connectionBytes(128 << 10)
            .build();
    return new MiniCluster(3, 1, limits, EngineFactory.MEMORY, CHUNKS);
  }

  private static void restartWith(MiniCluster cluster, MiniServer server, int chunks) {
    server.memory.resize(chunks);
    cluster.restart(server);
  }

  /** Writes new keys until one is refused; the answer that says so. */
  private static String fill(MiniClient client) {
    for (int i = 0; i < 5_000; i++) {
      client.put("new" + i, VALUE);
      String answer = client.text();
      if (!answer.equals("OK")) {
        return answer;
      }
    }
    throw new AssertionError("all were taken");
  }

  @Test
  void aSmallFollowerAppliesEverythingAndGivesTheOverflowBackAfterDeletions() {
    MiniCluster cluster = cluster();
    MiniServer leader = cluster.elect(1);
    MiniServer small = cluster.follower(1);
    restartWith(cluster, small, FEW_CHUNKS);
    MiniClient client = new MiniClient(cluster, leader, 1);
    put(client, 1, 500);
    cluster.assertEqualReplicas(1);
    assertEquals(1, small.traced("MEMORY_OVERFLOWS"));
    assertTrue(small.memory.overflow() > 20, "chunks: " + small.memory.overflow());

    for (int i = 1; i <= 500; i++) {
      client.delete("key" + i);
      assertEquals("OK", client.text());
    }
    cluster.assertEqualReplicas(1);
    assertEquals(1, small.traced("MEMORY_FITS"));
    assertEquals(0, small.memory.overflow());
  }

  /** Two of three nodes lack memory, and the third is cut off. */
  @Test
  void aNodeThatOverflowsLeadsIfNobodyElseCanAndGivesWayToOneWithMemory() {
    MiniCluster cluster = cluster();
    MiniServer whole = cluster.elect(1);
    put(new MiniClient(cluster, whole, 1), 1, 500);
    for (MiniServer server : cluster.servers) {
      if (server != whole) {
        restartWith(cluster, server, FEW_CHUNKS);
      }
    }
    cluster.assertEqualReplicas(1);
    cluster.isolate(whole);
    MiniServer small = cluster.electAnother(1, whole);
    cluster.run(3_000);
    assertEquals(small, cluster.leader(1), "elections end");
    MiniClient other = new MiniClient(cluster, small, 1);
    assertEquals(VALUE, other.read("key500"));
    other.put("key", "v");
    assertTrue(other.text().startsWith("BUSY: the memory for values is used up"));
    other.delete("key1");
    assertEquals("OK", other.text());

    cluster.healAll();
    cluster.await(() -> cluster.leader(1) == whole, "who has memory leads");
    cluster.assertNobodyHalted();
  }

  @Test
  void aLeaderRefusesValuesAndTakesDeletionsWhileMostNodesAreShortOfMemory() {
    MiniCluster cluster = cluster();
    MiniServer leader = cluster.elect(1);
    for (MiniServer server : cluster.servers) {
      if (server != leader) {
        restartWith(cluster, server, FEW_CHUNKS);
      }
    }
    assertEquals(leader, cluster.elect(1));
    MiniClient client = new MiniClient(cluster, leader, 1);
    String answer = fill(client);
    assertTrue(answer.startsWith("BUSY: most nodes have no memory left"), answer);
    cluster.assertNobodyHalted();
    assertEquals(VALUE, client.read("new0"));
    cluster.assertEqualReplicas(1);
    for (int i = 0; i < 100; i++) {
      client.delete("new" + i);
      assertEquals("OK", client.text());
    }
    cluster.run(200); // the nodes tell that they have memory again
    put(client, 1, 20);
    cluster.assertEqualReplicas(1);
  }

  @Test
  void noClientMovesAGroupToANodeThatIsShortOfMemory() {
    MiniCluster cluster = cluster();
    MiniServer leader = cluster.elect(1);
    for (MiniServer server : cluster.servers) {
      if (server != leader) {
        restartWith(cluster, server, FEW_CHUNKS);
      }
    }
    MiniClient client = new MiniClient(cluster, leader, 1);
    cluster.run(2_000);
    fill(client);
    String answer =
        client.ask(ClientCommand.TRANSFER_LEADER, new MiniClient.Payload().u64(1).u64(0));
    assertTrue(answer.contains("is short of memory"), answer);
  }
}
