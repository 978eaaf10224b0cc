package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.EngineFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node sets aside is for the node, not for each of its groups. */
@Tag("full")
final class ManyGroupsTest {

  private static final int GROUPS = 1_000;
  private static final int KEYS = 3_000;

  /** As a server has them with {@code --memory 256m}, but for its log segments. */
  private static final int CHUNK_BYTES = 4 << 20;

  private static final int CHUNKS = 64;
  private static final Limits LIMITS =
      Limits.DEFAULT.but().walSegmentBytes(8 << 20).pendingBytes(16 << 20).build();

  @Test
  void aThousandGroupsFitInto256MegabytesAndChangeLeadersTogether() {
    MiniCluster cluster =
        new MiniCluster(3, GROUPS, LIMITS, EngineFactory.MEMORY, CHUNK_BYTES, CHUNKS);
    cluster.await(
        () -> {
          for (int group = 1; group <= GROUPS; group++) {
            if (cluster.leader(group) == null) {
              return false;
            }
          }
          return true;
        },
        "every group has a leader");
    MiniClient client = MiniClient.ordered(cluster, cluster.server(1), 1);
    for (int i = 0; i < KEYS; i++) {
      client.put("key" + i, "value" + i);
    }
    for (int i = 0; i < KEYS; i++) {
      assertEquals("OK", client.text());
    }
    for (int i = 0; i < KEYS; i++) {
      client.get("key" + i);
    }
    for (int i = 0; i < KEYS; i++) {
      assertEquals("value" + i, client.text());
    }
    for (MiniServer server : cluster.servers) {
      cluster.await(
          () -> server.kernel.groups().active().isEmpty(),
          "a flush that visits none of a thousand idle groups");
    }
    cluster.run(50);
    cluster.disconnect(1, 2);
    cluster.disconnect(1, 3);
    cluster.run(30);
    assertLedBy(cluster, 2, 3, 450);

    cluster.connectAll();
    cluster.run(100);
    cluster.server(2).kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.run(30);
    assertLedBy(cluster, 1, 3, 150);
  }

  /** Both have taken some of the third node's groups. */
  private static void assertLedBy(MiniCluster cluster, int one, int other, int leastEach) {
    int[] led = new int[4];
    for (int group = 1; group <= GROUPS; group++) {
      MiniServer leader = cluster.leader(group);
      led[leader == null ? 0 : leader.node]++;
    }
    assertEquals(GROUPS, led[one] + led[other]);
    assertTrue(Math.min(led[one], led[other]) >= leastEach, led[one] + " and " + led[other]);
  }

  /**
   * Only tables are for each group: a page of 16 KiB for its keys, one for its sessions, and 4 KiB
   * for the order of its keys.
   */
  @Test
  void aGroupNeeds36KilobytesMore() {
    int few = MemoryPools.leastChunks(1, 3, LIMITS, CHUNK_BYTES);
    int many = MemoryPools.leastChunks(GROUPS, 3, LIMITS, CHUNK_BYTES);
    assertTrue(many - few <= GROUPS * 36L * 1024 / CHUNK_BYTES, few + " and " + many + " chunks");
  }

  @Test
  void whatIsReservedForOtherLeadersDoesNotGrowWithTheirNumber() {
    long three = MemoryPools.of(config(3)).reservedBytes();
    long nine = MemoryPools.of(config(9)).reservedBytes();
    assertTrue(nine <= three, three + " and " + nine + " bytes");
    assertTrue(8 * MemoryPools.of(config(9)).acceptedBytes() <= nine);
  }

  private static Config config(int nodes) {
    return Configs.of(1, nodes, 4, LIMITS, new HeapMemory(CHUNK_BYTES, CHUNKS));
  }
}
