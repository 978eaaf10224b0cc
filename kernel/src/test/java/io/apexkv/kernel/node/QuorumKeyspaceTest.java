package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static io.apexkv.kernel.wire.ClientCommand.CAS;
import static io.apexkv.kernel.wire.ClientCommand.GET;
import static io.apexkv.kernel.wire.ClientCommand.PUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.map.Holding;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests to quorum keyspaces, in planned situations. */
class QuorumKeyspaceTest {

  private final MiniCluster cluster = new MiniCluster(5, 1);
  private final MiniOperator operator = new MiniOperator(cluster);

  @Test
  void everyNodeServesEveryKey() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    for (int node = 1; node <= 5; node++) {
      assertEquals("-", carts.put(node, "a", "v" + node));
      assertEquals("v" + node, carts.get(node % 5 + 1, "a"));
    }
    assertEquals("-", carts.put(1, "empty", ""));
    assertEquals("", carts.get(2, "empty"));
    assertEquals("-", carts.delete(3, "a"));
    assertEquals("-", carts.get(4, "a"));
    assertEquals("-", carts.get(4, "never written"));
  }

  @Test
  void keyspacesDoNotShareKeys() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    MiniKeyspace other =
        new MiniKeyspace(operator, new KeyspaceSettings("other", 1, 1, 1, false, 500));
    carts.put(1, "a", "cart");
    assertEquals("-", other.get(1, "a"));
    MiniClient plain = operator.client(1);
    assertEquals("NOT_FOUND", plain.read("a"));
  }

  @Test
  void pipelinedRequestsForOneKeyTakeEffectInTheirOrder() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    MiniClient client = operator.client(1);
    for (int i = 0; i < 20; i++) {
      carts.send(client, PUT, "a", "first" + i);
      carts.send(client, PUT, "a", "second" + i);
      carts.send(client, GET, "a");
    }
    for (int i = 0; i < 20; i++) {
      assertEquals("-", MiniKeyspace.text(client));
      assertEquals("-", MiniKeyspace.text(client));
      assertEquals("second" + i, MiniKeyspace.text(client));
    }
  }

  @Test
  void whatItCannotDoIsRefused() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    MiniClient client = operator.client(1);
    carts.send(client, CAS, "a");
    assertBegins("UNSUPPORTED: a quorum keyspace has only GET, PUT, DEL and SCAN", client.text());
    assertEquals("-", carts.put(1, "k".repeat(4090), "v".repeat(8 << 10)));
    assertEquals(8 << 10, carts.get(2, "k".repeat(4090)).length());
    assertBegins("TOO_LARGE", carts.put(1, "k".repeat(4091), ""));
    client.send(
        ClientCommand.IN_KEYSPACE, new MiniClient.Payload().string("cart").u8(GET).string("a"));
    assertBegins("REFUSED: this node knows no quorum keyspace 'cart'", client.text());
    assertBegins(
        "WRONG_GROUP",
        client.ask(ClientCommand.READ_INDEX, new MiniClient.Payload().u64(Config.LOCAL_GROUP)));
  }

  @Test
  void aStrictKeyspaceNeedsItsCopies() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    String key = carts.keyOn(1, 2, 3);
    carts.put(1, key, "before");
    cluster.cutOff(3, 4, 5);
    assertEquals("-", carts.put(1, key, "during"));
    assertEquals(
        "NO_QUORUM: a write in 'carts' needs 2 of 3 copies; this node reaches 1. Try again, or ask"
            + " another node",
        carts.put(4, key, "refused"));
    long before = cluster.now;
    assertBegins("NO_QUORUM: a read", carts.get(3, key));
    assertEquals(MiniCluster.MILLI, cluster.now - before, "in a lasting cut, it fails at once");
    cluster.healAll();
    carts.awaitEqualCopies();
    assertEquals("during", carts.get(3, key));
  }

  @Test
  void aSloppyKeyspaceTakesWritesOnBothSidesOfACut() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    cluster.cutOff(1, 2);
    for (int i = 0; i < 100; i++) {
      assertBegins("-", carts.put(1 + i % 2, "key" + i, "left"));
      assertBegins("left", carts.get(2 - i % 2, "key" + i));
      cluster.run(2);
      assertBegins("-", i % 3 == 0 ? "-" : carts.put(3 + i % 3, "key" + i, "right"));
    }
    assertTrue(carts.sum(Holding::hints) > 0);
    cluster.healAll();
    carts.awaitEqualCopies();
    for (int i = 0; i < 100; i++) {
      assertEquals(i % 3 == 0 ? "left" : "right", carts.get(1 + i % 5, "key" + i));
    }
  }

  @Test
  void aWriteThatIsUnderWayWhenTheCutComesFindsAStandIn() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    String key = carts.keyOn(1, 3, 4);
    cluster.fate = (from, to, frame) -> (from <= 2) == (to <= 2) ? 1 : 0;
    assertEquals("-?", carts.put(1, key, "v"));
    assertEquals(1, carts.holding(2).hints());
  }

  @Test
  void standInsAloneNeverSayThatAKeyIsAbsent() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    String key = carts.keyOn(3, 4, 5);
    carts.put(3, key, "v");
    cluster.cutOff(1, 2);
    assertBegins("NO_QUORUM", carts.get(1, key));
  }

  @Test
  void aReadWritesBackWhatOnlyOneCopyHas() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    String key = carts.keyOn(1, 2, 3);
    carts.put(1, key, "old");
    cluster.run(10);
    cluster.fate = (from, to, frame) -> PeerFrame.kind(frame, 0) >= PeerFrame.ASK ? 0 : 1;
    assertBegins("UNKNOWN", carts.put(1, key, "new"));
    cluster.fate = (from, to, frame) -> PeerFrame.kind(frame, 0) >= PeerFrame.COMPARE ? 0 : 1;
    assertEquals("new", carts.get(1, key));
    cluster.kill(cluster.server(1));
    assertEquals("new", carts.get(2, key));
  }

  @Test
  void writesAndHintsSurviveARestartOfAllServers() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    cluster.cutOff(1, 2);
    String large = "v".repeat(8000);
    for (int i = 0; i < 1500; i++) { // enough for snapshots
      assertBegins("-", carts.put(1, "key" + i % 200, i + large));
    }
    assertTrue(cluster.server(1).traced("SNAPSHOT_WRITTEN " + Config.LOCAL_GROUP) > 0);
    List<Holding> before = List.of(carts.holding(1), carts.holding(2));
    List.of(cluster.servers).forEach(cluster::restart);
    carts.awaitServed();
    assertEquals(before, List.of(carts.holding(1), carts.holding(2)));
    cluster.healAll();
    carts.awaitEqualCopies();
    for (int i = 1300; i < 1500; i++) {
      assertEquals(i + large, carts.get(4, "key" + i % 200));
    }
  }

  @Test
  void uncommittedLinearizableWritesDoNotFillTheLogOfTheMinority() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    MiniServer leader = cluster.elect(1);
    MiniServer follower = cluster.server(leader.node % 5 + 1);
    MiniClient plain = operator.client(leader.node);
    plain.write("committed", "v");
    plain.put("uncommitted", "v");
    cluster.cutOff(leader.node, follower.node);
    long lastIndex = follower.kernel.view(1).lastIndex();
    String large = "v".repeat(8000);
    for (int i = 0; i < 3000; i++) { // three times the log's budget
      assertBegins("-", carts.put(leader.node, "key" + i % 50, large));
    }
    assertTrue(follower.traced("ENTRIES_PARKED 1") > 0);

    cluster.kill(leader);
    cluster.restart(follower);
    assertEquals(lastIndex, follower.kernel.view(1).lastIndex());
    assertEquals("", follower.halted);
  }

  @Test
  void tombstonesWaitForEveryServerHoweverOldTheyAre() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    String key = carts.keyOn(1, 2, 3);
    carts.put(1, key, "v");
    cluster.run(10);
    cluster.cutOff(3);
    carts.delete(1, key);
    cluster.run(20 * MiniKeyspace.GRACE_MILLIS);
    assertEquals(2, carts.sum(Holding::tombstones));
    cluster.healAll();
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");
    carts.awaitEqualCopies();
    assertEquals(0, carts.sum(Holding::keys));
    assertEquals("-", carts.get(3, key));
  }

  @Test
  void tombstonesDoNotWaitForALostServerThatHasNoSuccessor() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    cluster.kill(cluster.server(5));
    cluster.run(400);
    assertEquals("OK", operator.ask(1, new MapChange.Replace(5)));
    carts.delete(1, "a");
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");
    assertFalse(operator.map(1).isGone(5), "the linearizable keyspace wants five copies");
  }

  @Test
  void copiesMoveToAServerThatJoinsAndAwayFromOneThatLeaves() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, true);
    for (int i = 0; i < 300; i++) {
      carts.put(1, "key" + i, "v" + i);
    }
    carts.delete(1, "key0");
    cluster.await(() -> carts.sum(Holding::tombstones) == 0, "the tombstones are forgotten");
    operator.join(1);
    assertEquals("OK", operator.ask(1, new MapChange.Leave(2)));
    for (int i = 0; i < 3000 && !operator.map(1).isGone(2); i++) {
      assertEquals("v" + (1 + i % 299), carts.get(1, "key" + (1 + i % 299)));
    }
    assertTrue(operator.map(1).isGone(2));
    cluster.kill(cluster.server(2));
    carts.awaitEqualCopies();
    cluster.await(() -> carts.sum(Holding::keys) == 3 * 299, "old copies are removed");
    assertTrue(carts.holding(6).keys() > 100);
    assertEquals("-", carts.get(6, "key0"));
  }

  @Test
  void aDroppedKeyspaceLeavesNothingAndItsNameCanBeUsedAgain() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    for (int i = 0; i < 1000; i++) {
      carts.put(1, "key" + i, "v");
    }
    assertEquals("OK", operator.ask(1, new MapChange.DropKeyspace(carts.row().id())));
    cluster.run(1000);
    assertBegins("REFUSED", carts.get(2, "key1"));
    for (MiniServer server : cluster.servers) {
      assertEquals(0, server.quorumItems());
    }
    assertEquals("-", MiniKeyspace.carts(operator, false).get(2, "key1"));
  }
}
