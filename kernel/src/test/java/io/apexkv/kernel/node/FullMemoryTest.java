package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.MemoryPools;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.kit.HeapMemory;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientCommand;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Memory that is full refuses writes; it never stops a node, whoever admitted what the node has to
 * apply, and it serves again once something was deleted.
 */
@Tag("full")
final class FullMemoryTest {

  /** Eight of them with their keys fill a chunk. */
  private static final String VALUE = "v".repeat(8_000);

  /** The least tail: two chunks. */
  private static final int SMALL_TAIL_BYTES = 128 << 10;

  private static final int LARGE_TAIL_BYTES = 8 << 20;
  private static final int PENDING_BYTES = 2 << 20;

  private static final Limits LIMITS =
      Configs.SMALL
          .but()
          .logBudgetBytes(64 << 20)
          .tailBytes(SMALL_TAIL_BYTES)
          .pendingBytes(PENDING_BYTES)
          .connectionBytes(PENDING_BYTES)
          .build();

  /** Writes that are under way at once, more than any headroom here holds. */
  private static final int FLOOD = 150;

  private static final String FULL = "BUSY: the memory for values is used up";

  /** A group's row in a description; the last one ends it. */
  private static final int GROUP_BYTES = 48;

  private int keys;

  private static MiniCluster cluster(int size, int groups, int tailBytes, int chunks) {
    Limits limits = LIMITS.but().tailBytes(tailBytes).build();
    return new MiniCluster(size, groups, limits, EngineFactory.MEMORY, chunks);
  }

  /** The next key that lies in a group. */
  private String newKey(MiniServer server, int group) {
    while (true) {
      String key = "key" + ++keys;
      ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(StandardCharsets.US_ASCII));
      if (server.config.placement().groupOf(bytes, 0, bytes.limit()) == group) {
        return key;
      }
    }
  }

  /** Writes new keys to a server, which leads their group, until it refuses one. */
  private void fill(MiniServer leader, MiniClient client, int group) {
    String answer = "OK";
    for (int i = 0; i < 10_000 && answer.equals("OK"); i++) {
      client.put(newKey(leader, group), VALUE);
      answer = client.text();
    }
    assertEquals(FULL, answer);
  }

  /** Returns the next leader at once. Unless it is the only voter, it has committed nothing yet. */
  private static MiniServer restartAll(MiniCluster cluster) {
    cluster.restartAll();
    cluster.await(() -> cluster.leader(1) != null, "a leader");
    return Objects.requireNonNull(cluster.leader(1));
  }

  /** Lets the servers restart when they are full, and writes while the leader applies its log. */
  private void floodARestartedServer(int nodes, int tailBytes, int chunks) {
    MiniCluster cluster = cluster(nodes, 1, tailBytes, chunks);
    MiniServer first = cluster.elect(1);
    fill(first, new MiniClient(cluster, first, 1), 1);
    long full = first.kernel.view(1).lastIndex();

    MiniServer server = restartAll(cluster);
    MiniClient after = new MiniClient(cluster, server, 2);
    int asked = 0;
    for (int i = 0; i < 300 && server.kernel.view(1).appliedIndex() < full; i++) {
      for (int j = 0; j < FLOOD; j++) {
        after.put(newKey(server, 1), VALUE);
        asked++;
      }
      cluster.step();
    }
    cluster.run(500);
    cluster.assertNobodyHalted();
    int refused = 0;
    for (int i = 0; i < asked; i++) {
      refused += after.text().equals(FULL) ? 1 : 0;
    }
    assertTrue(refused > 0, "it was behind");
    assertEquals(VALUE, after.read("key1"));

    for (int i = 1; i <= 16; i++) {
      after.delete("key" + i);
      assertEquals("OK", after.text());
    }
    after.put("key1", VALUE);
    assertEquals("OK", after.text(), "what was deleted makes room");
  }

  /** What a server tells of its first group's memory: {@code docs/reference/wire-protocol.md}. */
  private static int toldOfMemory(MiniClient client) {
    client.send(ClientCommand.DESCRIBE);
    ByteBuffer frame = client.frame();
    return frame.get(frame.limit() - GROUP_BYTES + 13);
  }

  @Test
  void aLeaderTellsThatItRefusesValuesUntilThereIsRoom() {
    MiniCluster cluster = cluster(1, 1, SMALL_TAIL_BYTES, 60);
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    assertEquals(0, toldOfMemory(client));
    fill(server, client, 1);
    assertEquals(2, toldOfMemory(client));
    client.delete("key1");
    assertEquals("OK", client.text());
    assertEquals(0, toldOfMemory(client));
    client.put("key1", VALUE);
    assertEquals("OK", client.text(), "asking took none of the room");
    client.put("more", VALUE);
    assertEquals(FULL, client.text());
  }

  @Test
  void aRestartedServerPromisesNoRoomThatItsLogNeeds() {
    floodARestartedServer(1, SMALL_TAIL_BYTES, 60);
  }

  @Test
  void aRestartedServerPromisesNoRoomThatEntriesInMemoryNeed() {
    floodARestartedServer(3, LARGE_TAIL_BYTES, 110);
  }

  @Test
  void aRestartedServerWithRoomTakesWritesAtOnce() {
    MiniCluster cluster = cluster(3, 1, LARGE_TAIL_BYTES, 120);
    new MiniClient(cluster, cluster.elect(1), 1).write("key1", VALUE);
    MiniServer server = restartAll(cluster);
    assertEquals(0, server.kernel.view(1).appliedIndex());
    new MiniClient(cluster, server, 2).write("key1", VALUE);
  }

  @Test
  void aTailThatIsLongerAfterARestartLeavesRoomForWhatIsStored() {
    MiniCluster cluster = cluster(1, 1, LARGE_TAIL_BYTES, 60);
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    fill(server, client, 1);
    for (int i = 0; i < 300; i++) {
      client.delete("key1");
      assertEquals("OK", client.text());
      client.write("key1", VALUE);
    }
    long last = server.kernel.view(1).lastIndex();
    cluster.restart(server);
    cluster.run(2_000);
    cluster.assertNobodyHalted();
    assertTrue(server.kernel.view(1).appliedIndex() > last);
    client = new MiniClient(cluster, server, 2);
    assertEquals(VALUE, client.read("key1"));
  }

  /** Side by side they would wait for each other's deletions, forever. */
  @Test
  void groupsThatWereLargeOneAfterTheOtherFitAfterARestart() {
    MiniCluster cluster = cluster(1, 3, SMALL_TAIL_BYTES, 50);
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    for (int group = 1; group <= 3; group++) {
      cluster.elect(group);
      int first = keys + 1;
      fill(server, client, group);
      for (int i = first; i <= keys; i++) {
        client.delete("key" + i);
        client.text();
      }
    }
    cluster.restart(server);
    for (int group = 1; group <= 3; group++) {
      cluster.assertEqualReplicas(group);
    }
  }

  @Test
  void whatTheLeadersOfSeveralGroupsAdmitAtOnceFitsEverywhere() {
    MiniCluster cluster = cluster(3, 3, LARGE_TAIL_BYTES, 400);
    MiniServer[] leaders = {cluster.elect(1), cluster.elect(2), cluster.elect(3)};
    assertEquals(3, Arrays.stream(leaders).distinct().count(), "each leads one group");
    MiniClient[] clients = new MiniClient[3];
    for (int i = 0; i < 3; i++) {
      clients[i] = new MiniClient(cluster, leaders[i], 1);
    }
    Config config = leaders[0].config.with(new HeapMemory(400)); // none is taken
    MemoryPools pools = MemoryPools.of(config);
    int reservedChunks = (int) (pools.reservedBytes() / config.memory().chunkBytes());
    int flood = (int) (pools.acceptedBytes() / (VALUE.length() + 8)); // a key has 6 to 8 bytes
    int floodChunks = flood / 8 + 4;
    for (int i = 8 * (pools.valueChunks() - reservedChunks - floodChunks); i > 0; i--) {
      clients[0].put(newKey(leaders[0], 1), VALUE);
      assertEquals("OK", clients[0].text());
    }
    for (int i = 0; i < 3; i++) {
      for (int j = 0; j < flood + 1; j++) {
        clients[i].put(newKey(leaders[i], i + 1), VALUE);
      }
    }
    cluster.run(500);
    for (MiniServer server : leaders) {
      assertTrue(server.traced("WRITES_WAIT") > 0, "it accepts no more than its share at once");
    }
    cluster.assertNobodyHalted();
    for (MiniClient client : clients) {
      int accepted = 0;
      for (int j = 0; j < flood + 1; j++) {
        String answer = client.text();
        assertTrue(answer.equals("OK") || answer.equals(FULL), answer);
        accepted += answer.equals("OK") ? 1 : 0;
      }
      assertTrue(accepted >= flood - 1, "its share, but for the room in which a value may grow");
    }
    for (int group = 1; group <= 3; group++) {
      cluster.assertEqualReplicas(group);
    }
  }

  @Test
  void aLeaderThatIsFarBehindInAnotherGroupTakesTheWritesThatFitBesides() {
    LateEngine.Factory late = new LateEngine.Factory();
    late.delayNanos = 0;
    MiniCluster cluster = new MiniCluster(3, 3, LIMITS, late, 400);
    MiniServer leader = cluster.elect(1);
    MiniServer other = cluster.elect(2);
    assertTrue(leader != other, "two servers lead");
    MiniClient client = new MiniClient(cluster, leader, 1);
    MiniClient writer = new MiniClient(cluster, other, 1);
    late.delayNanos = 3_000 * MiniCluster.MILLI;
    for (int i = 0; i < 40; i++) {
      writer.put(newKey(other, 2), VALUE);
      cluster.run(5);
    }
    client.write(newKey(leader, 1), VALUE);
  }

  @Test
  void whatWasDeletedMakesRoomAlsoIfNoChunkIsEmpty() {
    MiniCluster cluster = cluster(1, 1, SMALL_TAIL_BYTES, 40);
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    fill(server, client, 1);
    int stored = keys - 1;
    int deleted = 0;
    for (int i = 1; i <= stored; i++) {
      if (i % 6 != 0) {
        client.delete("key" + i);
        assertEquals("OK", client.text());
        deleted++;
      }
    }
    assertTrue(deleted > 100, "deleted " + deleted);
    for (int i = 0; i < deleted; i++) {
      client.write(newKey(server, 1), VALUE);
    }
    fill(server, client, 1);
  }

  @Test
  void whatIsThereCanBeOverwrittenOnceASlotIsFree() {
    MiniCluster cluster = cluster(1, 1, SMALL_TAIL_BYTES, 40);
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    fill(server, client, 1);
    client.delete("key1");
    assertEquals("OK", client.text());
    for (int i = 0; i < 3; i++) {
      client.write("key2", VALUE);
      client.compareAndSet("key2", VALUE, VALUE);
      assertEquals("OK", client.text());
    }
  }

  @Test
  void aNewClientWithASessionCanDeleteWhenMemoryIsFull() {
    int mostSessions = 5_000;
    Limits limits = LIMITS.but().sessions(mostSessions).build();
    MiniCluster cluster = new MiniCluster(1, 1, limits, EngineFactory.MEMORY, 40);
    MiniServer leader = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, leader, 1);
    fill(leader, client, 1);
    do {
      client.put(newKey(leader, 1), "small");
    } while (client.text().equals("OK"));
    long session = client.newSession();
    deleteUnder(client, session, 1);
    int opened = 0;
    for (int i = 0; i < mostSessions; i++) {
      for (int j = 0; i % 100 == 0 && j < 100; j++) {
        client.open(1, 0); // so fast that none is idle meanwhile
      }
      String answer = client.text();
      if (answer.startsWith("SESSION")) {
        opened++;
      } else {
        assertEquals(
            "BUSY: no memory is left for more sessions, or more unanswered commands of one; delete"
                + " keys, close sessions, or give the nodes more --memory",
            answer);
      }
    }
    assertTrue(opened >= 100 && opened < mostSessions, opened + " sessions");
    cluster.run(1_000);
    client.newSession(); // in place of one that is idle by now
    for (int i = 2; i <= 16; i++) {
      deleteUnder(client, session, i);
    }
    client.newSession();
    cluster.assertEqualReplicas(1);
  }

  private static void deleteUnder(MiniClient client, long session, int number) {
    client.send(
        ClientCommand.COMMAND,
        MiniClient.head(1, session, number, number).u8(ClientCommand.DEL).string("key" + number));
    assertEquals("OK", client.text());
  }

  /** Each group has few sessions, but all of them together need more than there is. */
  @Test
  void sessionsOfManyGroupsStopNobodyWhenMemoryIsFull() {
    int groups = 16;
    Limits limits = LIMITS.but().sessions(10_000).build();
    MiniCluster cluster = new MiniCluster(1, groups, limits, EngineFactory.MEMORY, 60);
    MiniServer server = cluster.elect(1);
    MiniClient client = new MiniClient(cluster, server, 1);
    for (int group = 1; group <= groups; group++) {
      cluster.elect(group);
      client.write(newKey(server, group), VALUE);
    }
    fill(server, client, 1);
    do {
      client.put(newKey(server, 1), "small");
    } while (client.text().equals("OK"));
    for (int group = 1; group <= groups; group++) {
      client.open(group, 0);
      assertTrue(client.text().startsWith("SESSION"), "one to delete with in group " + group);
    }
    for (int i = 0; i < 600; i++) {
      for (int group = 1; group <= groups; group++) {
        client.open(group, 0);
      }
      if (i % 50 == 0) {
        cluster.step(); // one batch of inputs has room for so many refusals
      }
    }
    int refused = 0;
    for (int i = 0; i < 600 * groups; i++) {
      refused += client.text().startsWith("BUSY") ? 1 : 0;
    }
    assertTrue(refused > 0, "they did not all fit");
    cluster.restart(server);
    client = new MiniClient(cluster, server, 2);
    for (int group = 1; group <= groups; group++) {
      cluster.elect(group);
      assertEquals(0, server.traced("MEMORY_OVERFLOWS"));
    }
    for (int i = 1; i <= groups; i++) {
      client.delete("key" + i);
      assertTrue(!client.text().startsWith("BUSY"));
    }
    cluster.assertNobodyHalted();
  }
}
