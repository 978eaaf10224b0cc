package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.GroupReport;
import io.apexkv.kernel.wire.HeartbeatRow;
import io.apexkv.kernel.wire.LastCampaign;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.VoteRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Whole kernels, while servers join, leave and are replaced. */
final class MembershipTest {

  private static final int GROUPS = 4;
  private static final int KEYS = 40;

  /** The log forgets soon, so that newcomers need snapshots. */
  private static final Limits SHORT_LOG =
      Configs.SMALL.but().logBudgetBytes(2 << 20).keptLogBytes(64 << 10).build();

  private MiniCluster cluster = new MiniCluster(3, GROUPS, SHORT_LOG);
  private MiniOperator operator = new MiniOperator(cluster);
  private String value = "";

  private void write(int node, String newValue) {
    value = newValue;
    MiniClient client = operator.client(node);
    for (int key = 0; key < KEYS; key++) {
      client.write("key " + key, value);
    }
  }

  private void assertReadable(int node) {
    MiniClient client = operator.client(node);
    for (int key = 0; key < KEYS; key++) {
      assertEquals(value, client.read("key " + key));
    }
  }

  private void fillLogs(int node) {
    for (int round = 0; round < 5; round++) {
      write(node, ("" + round).repeat(4000));
    }
  }

  private int replicasOn(int node) {
    int count = 0;
    for (int group = 1; group <= GROUPS; group++) {
      count += cluster.server(node).kernel.view(group).replica() == 0 ? 0 : 1;
    }
    return count;
  }

  private void leave(int via, int node) {
    assertEquals("OK", operator.ask(via, new MapChange.Leave(node)));
    operator.settle(via);
    assertTrue(cluster.server(node).halted.startsWith("REMOVED: server " + node + " has left"));
    cluster.kill(cluster.server(node));
  }

  @Test
  void aLeavingServerBelievesItsRemovalWithoutProof() {
    MiniServer leaving = operator.join(1);
    operator.settle(1);
    for (int peer = 1; peer <= 3; peer++) { // without a greeting, no peer is a witness
      leaving.kernel.peerDown(cluster.now, peer);
      leaving.kernel.peerUp(cluster.now, peer, cluster.server(peer).kernel.bootId());
      leaving.kernel.sendSpace(cluster.now, peer, MiniCluster.CREDIT);
    }
    leave(1, leaving.node);
    assertEquals(0, leaving.traced("STRANGER"));
  }

  @Test
  void aClusterThatNeverChangesWritesOneMap() {
    cluster.awaitMap();
    long version = cluster.server(1).kernel.mapVersion();
    write(1, "a");
    operator.settle(1);
    assertEquals(version, cluster.server(1).kernel.mapVersion());
    assertEquals(3, operator.map(1).servers().size());
  }

  @Test
  void aNewServerGetsItsShareAndEveryServerServesEveryKey() {
    fillLogs(1);
    MiniServer fourth = operator.join(1);
    assertEquals(NodeState.RECOVERING, fourth.kernel.state(), "it has no map yet");
    operator.settle(1);
    assertTrue(fourth.traced("SNAPSHOT_FETCHED") > 0);
    for (int node = 1; node <= 4; node++) {
      assertEquals(3, replicasOn(node));
      assertReadable(node);
    }
  }

  @Test
  void everyReadAtAReplicaIsAnsweredWhileReplicasAreMadeAndDropped() {
    write(1, "a");
    cluster.run(100);
    operator.join(1);
    List<MiniClient> clients =
        List.of(operator.client(1), operator.client(2), operator.client(3), operator.client(4));
    int rounds = 1_000;
    for (int round = 0; round < rounds; round++) {
      MiniClient.Payload key = new MiniClient.Payload().string("key " + round / 2 % KEYS);
      int flag = round % 2 == 0 ? ClientFrame.FLAG_REPLICA : ClientFrame.FLAG_STALE;
      clients.forEach(client -> client.send(ClientCommand.GET, flag, key));
      cluster.step();
    }
    assertEquals(9, replicasOn(1) + replicasOn(2) + replicasOn(3), "they were dropped meanwhile");
    for (MiniClient client : clients) {
      for (int round = 0; round < rounds; round++) {
        assertEquals("a", client.text());
      }
    }
  }

  @Test
  void aServerThatDropsAReplicaDeletesItsSnapshots() {
    fillLogs(1);
    operator.join(1);
    operator.settle(1);
    for (MiniServer server : cluster.servers) {
      for (FileId file : server.files.keySet()) {
        boolean isSnapshot = file.kind() == FileId.Kind.SNAPSHOT;
        assertTrue(
            !isSnapshot || server.kernel.view(file.id() >> 8).replica() != 0, file::toString);
      }
    }
  }

  @Test
  void aServerGetsAGroupBackAsANewReplicaAlsoOverRestarts() {
    fillLogs(1);
    operator.join(1);
    operator.settle(1);
    write(4, "b");
    leave(1, 4);
    for (int node = 1; node <= 3; node++) {
      assertEquals(1, cluster.server(node).traced("REPLICA_CREATED"));
      cluster.restart(cluster.server(node));
      assertEquals(GROUPS, replicasOn(node));
      assertEquals(1, cluster.server(node).traced("REPLICA_CREATED"), "a boot makes none");
    }
    assertReadable(1);
  }

  @Test
  void allFoundersCanLeaveAndTheRestRestartTogether() {
    write(1, "a");
    for (int founder = 1; founder <= 3; founder++) {
      int newcomer = operator.join(founder).node;
      operator.settle(founder);
      leave(newcomer, founder);
    }
    fillLogs(4);
    for (int node = 4; node <= 6; node++) {
      cluster.kill(cluster.server(node));
    }
    for (int node = 4; node <= 6; node++) {
      cluster.restart(cluster.server(node));
    }
    assertReadable(5);
  }

  @Test
  void aDeadServerIsReplacedAndRefusedIfItComesBack() {
    write(1, "a");
    assertTrue(operator.ask(1, new MapChange.Replace(3)).startsWith("REFUSED: "), "it answers");
    cluster.kill(cluster.server(3));
    cluster.run(400);
    assertEquals("OK", operator.ask(1, new MapChange.Replace(3)));
    operator.join(1);
    operator.settle(1);
    assertTrue(operator.map(1).isGone(3));
    cluster.restart(cluster.server(3));
    cluster.await(() -> cluster.server(3).halted.startsWith("REMOVED"), "it is refused");
    cluster.kill(cluster.server(3));
    cluster.kill(cluster.server(1));
    assertReadable(4);
  }

  @Test
  void oneServerGrowsToThreeAndThenSurvivesItsLoss() {
    cluster = new MiniCluster(1, GROUPS, SHORT_LOG);
    operator = new MiniOperator(cluster);
    write(1, "a");
    operator.join(1);
    operator.settle(1);
    assertFalse(cluster.server(2).kernel.view(1).isVoter(), "a second vote would help nobody");
    operator.join(2);
    operator.settle(1);
    cluster.kill(cluster.server(1));
    assertReadable(3);
  }

  @Test
  void aServerHasItsMapAfterARestartThoughGroupZeroHasNoLeader() {
    operator.join(1);
    operator.settle(1);
    ClusterMap before = operator.map(4);
    for (MiniServer server : cluster.servers) {
      cluster.kill(server);
    }
    cluster.restart(cluster.server(4));
    cluster.run(20);
    assertEquals(before, operator.map(4));
  }

  @Test
  void theLastServerRefoundsTheClusterAndRefusesTheLostOnes() {
    fillLogs(1);
    cluster.run(50);
    assertTrue(operator.refound(1, 0, 50, 2, 3).startsWith("REFUSED: server 2 answers"));
    cluster.kill(cluster.server(2));
    cluster.kill(cluster.server(3));
    cluster.restart(cluster.server(1));
    assertTrue(operator.refound(1, 0, 50, 2).startsWith("REFUSED: group 0 has a majority"));
    assertTrue(
        operator.refound(1, 1, 50).startsWith("REFUSED: the map on this server does not say"));
    assertEquals("OK", operator.refound(1, 0, 50, 2, 3));
    assertEquals("OK", operator.ask(1, new MapChange.GiveUp(List.of(2, 3), List.of())));
    for (int group = 1; group <= GROUPS; group++) {
      assertEquals("OK", operator.refound(1, group, 50));
    }
    assertReadable(1);
    operator.join(1);
    operator.join(1);
    operator.settle(1);
    assertTrue(operator.refound(1, 1, 99).startsWith("REFUSED"), "only once");
    cluster.restart(cluster.server(2));
    cluster.await(() -> cluster.server(2).halted.startsWith("REMOVED"), "it is refused");
    cluster.kill(cluster.server(2));
    cluster.kill(cluster.server(1));
    assertReadable(4);
  }

  @Test
  void serversThatJoinAFullClusterTakeNoMemoryFromItsValues() {
    Limits limits =
        SHORT_LOG
            .but()
            .tailBytes(128 << 10)
            .pendingBytes(128 << 10)
            .connectionBytes(128 << 10)
            .build();
    cluster = new MiniCluster(3, 1, limits, EngineFactory.MEMORY, 48);
    operator = new MiniOperator(cluster);
    MiniClient client = operator.client(1);
    int keys = 0;
    do {
      client.put("key " + keys++, "v".repeat(2_000));
    } while (client.text().equals("OK"));
    for (int joins = 0; joins < 3; joins++) {
      operator.join(1);
    }
    operator.settle(1);
    for (int node = 1; node <= 3; node++) {
      cluster.restart(cluster.server(node));
    }
    cluster.run(3_000);
    for (MiniServer server : cluster.servers) {
      assertEquals(0, server.traced("MEMORY_OVERFLOWS"), "server " + server.node);
    }
  }

  @Test
  void aServerRefusesAGoneOneBeforeItHasLoadedItsMap() {
    operator.join(1);
    operator.settle(1);
    leave(1, 3);
    fillLogs(1);
    MiniServer first = cluster.server(1);
    first.boot();
    cluster.await(() -> first.kernel.bootId() != 0, "it has recovered");
    assertTrue(first.kernel.mapVersion() < cluster.server(2).kernel.mapVersion());
    long term = first.kernel.view(1).term();
    first.kernel.peerUp(cluster.now, 3, cluster.server(3).kernel.bootId());
    ByteBuffer vote = ByteBuffer.allocate(PeerFrame.HEADER_BYTES + VoteRequest.BYTES);
    PeerFrame.putHeader(
        vote, 0, PeerFrame.VOTE, Configs.CLUSTER, 1, 3, first.kernel.view(1).replica(), term + 5);
    PeerFrame.putLogPosition(vote, 0, 1 << 30);
    PeerFrame.seal(vote, 0, vote.capacity(), new Crc());
    first.kernel.message(cluster.now, 3, vote, 0, vote.capacity());
    assertEquals(term, first.kernel.view(1).term());
  }

  @Test
  void aServerWithoutAReplicaAndInALaterTermFindsALeader() {
    write(1, "a");
    MiniServer fourth = operator.join(1);
    operator.settle(1);
    int group = 1;
    while (fourth.kernel.view(group).replica() != 0) {
      group++;
    }
    ByteBuffer answer = ByteBuffer.allocate(PeerFrame.HEADER_BYTES + HeartbeatRow.BYTES);
    PeerFrame.putHeader(answer, 0, PeerFrame.HEARTBEAT_ANSWER, Configs.CLUSTER, 0, 1, 4, 0);
    HeartbeatRow.put(answer, PeerFrame.HEADER_BYTES, group, 0, 0, 40, 0, 0);
    PeerFrame.seal(answer, 0, answer.capacity(), new Crc());
    fourth.kernel.message(cluster.now, 1, answer, 0, answer.capacity());
    assertEquals(40, fourth.kernel.view(group).term());
    assertReadable(4);
  }

  @Test
  void aGroupThatWasGivenUpWronglyReportsItselfAgain() {
    write(1, "a");
    assertEquals("OK", operator.ask(1, new MapChange.GiveUp(List.of(), List.of(1))));
    operator.settle(1);
    assertTrue(operator.refound(1, 1, 50).startsWith("REFUSED"));
  }

  @Test
  void aNodeTellsWhyItCampaigned() {
    write(1, "a");
    MiniServer first = cluster.elect(1);
    cluster.kill(first);
    MiniClient client = operator.client(cluster.electAnother(1, first).node);
    client.send(ClientCommand.GET_GROUP, new MiniClient.Payload().u64(1));
    ByteBuffer frame = client.frame();
    int payload = ClientFrame.HEADER_BYTES;
    GroupReport report =
        Objects.requireNonNull(GroupReport.decode(frame, payload, frame.capacity() - payload));
    assertEquals(LastCampaign.Cause.DISCONNECTION, report.campaign().cause());
    assertEquals(first.node, report.campaign().formerLeader());
    assertEquals(report.replica(), report.votedFor());
  }

  @Test
  void clientsCannotUseGroupZero() {
    operator.join(1);
    MiniClient client = operator.client(1);
    client.open(0, 1);
    assertTrue(client.text().startsWith("WRONG_GROUP"));
    client.send(ClientCommand.CHANGE_MAP, new MiniClient.Payload().u32(-1));
    assertTrue(client.text().startsWith("MALFORMED"));
  }
}
