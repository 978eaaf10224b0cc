package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.BootId;
import io.apexkv.kernel.NodeState;
import io.apexkv.kernel.raft.Role;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** What a node does before it serves and after it was told to stop. */
final class NodeStateTest {

  private static final String RECOVERING = "RECOVERING: this node still reads its log";
  private static final String STOPPING = "STOPPING: this node is about to stop";

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);

  @Test
  void aRecoveringNodeAnswersOnlyAboutItself() {
    MiniServer server = cluster.server(1);
    server.diskHeld = true;
    server.boot();
    cluster.run(300);
    assertEquals(NodeState.RECOVERING, server.kernel.state());
    assertEquals(Long.MAX_VALUE, server.kernel.nextDeadlineNanos());
    MiniClient client = new MiniClient(cluster, server, 1);
    client.get("k");
    client.put("k", "v");
    client.open(1, 0);
    client.command(1, 1, 1, 1, "k", "v");
    client.closeSession(1, 1);
    for (int i = 0; i < 5; i++) {
      assertEquals(RECOVERING, client.text());
    }
    client.send(ClientCommand.PING);
    assertEquals("PONG", client.text());
    client.send(ClientCommand.METRICS);
    assertEquals(ClientAnswer.METRICS_RESPONSE, ClientFrame.command(client.frame(), 0));
    client.send(ClientCommand.DESCRIBE);
    ByteBuffer description = client.frame();
    assertEquals(ClientAnswer.DESCRIPTION, ClientFrame.command(description, 0));
    assertEquals(0, description.get(44), "recovering");
    assertEquals(0, description.getLong(48), "no boot counter yet");

    server.diskHeld = false;
    cluster.await(() -> BootId.counter(server.kernel.bootId()) == 2, "it recovers");
    assertEquals(NodeState.SERVING, server.kernel.state());
    client.send(ClientCommand.DESCRIBE);
    description = client.frame();
    assertEquals(1, description.get(44), "serving");
    assertEquals(2, description.getLong(48));
  }

  @Test
  void anOrderedStopAnswersWhatIsPendingAndAdmitsNothingNew() {
    MiniClient client = new MiniClient(cluster, leader, 1);
    leader.diskHeld = true;
    cluster.fate = (sender, receiver, frame) -> 0;
    client.put("k", "v");
    client.get("k");
    leader.kernel.admin(cluster.now, AdminOrder.DRAIN);
    client.put("k", "w");
    client.get("k");
    cluster.run(5);
    assertEquals(NodeState.STOPPING, leader.kernel.state());
    assertEquals(STOPPING, client.text());
    assertEquals(STOPPING, client.text());
    assertFalse(client.hasAnswer());
    assertEquals(0, leader.traced("DRAINED"));
    assertEquals(Role.LEADER, leader.kernel.view(1).role(), "it still has something to answer");

    cluster.healAll();
    leader.diskHeld = false;
    assertEquals("OK", client.text());
    assertEquals("v", client.text());
    cluster.await(() -> leader.traced("DRAINED 0") == 1, "drained");
    assertNotEquals(Role.LEADER, leader.kernel.view(1).role());
    client.send(ClientCommand.PING);
    assertEquals("PONG", client.text());
    client.send(ClientCommand.DESCRIBE);
    assertEquals(2, client.frame().get(44), "stopping");
  }

  @Test
  void aDrainedNodeLeadsNothingAndTakesNothing() {
    leader.kernel.admin(cluster.now, AdminOrder.DRAIN);
    MiniServer successor = cluster.electAnother(1, leader);
    long end = leader.kernel.view(1).lastIndex();
    MiniClient client = new MiniClient(cluster, successor, 1);
    client.write("k", "v");
    cluster.isolate(successor);
    cluster.run(2000);
    assertNotEquals(Role.LEADER, leader.kernel.view(1).role());
    assertEquals(end, leader.kernel.view(1).lastIndex());
    assertEquals(1, leader.traced("DRAINED"));
  }

  @Test
  void whatWasForwardedKeepsANodeFromBeingDrained() {
    MiniServer follower = cluster.follower(1);
    MiniClient client = MiniClient.ordered(cluster, follower, 1);
    cluster.isolate(leader);
    client.put("k", "v");
    follower.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.run(5);
    assertEquals(0, follower.traced("DRAINED"));
    cluster.disconnect(leader.node, follower.node);
    cluster.await(() -> follower.traced("DRAINED") == 1, "drained");
    client.text();
  }

  @Test
  void whatIsForwardedToANodeThatStopsWaitsForTheNextLeader() {
    MiniClient client = MiniClient.ordered(cluster, cluster.follower(1), 1);
    MiniClient own = new MiniClient(cluster, leader, 1);
    cluster.fate = (sender, receiver, frame) -> receiver == leader.node ? 0 : 1;
    own.put("k", "v"); // keeps it from stepping down at once
    cluster.run(2);
    leader.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.fate = (sender, receiver, frame) -> 1;
    client.put("k", "w");
    assertEquals("OK", client.read("k"));
    assertEquals("w", client.text());
    assertNotEquals(leader, cluster.leader(1));
  }

  /** A server that has begun to read its log, and goes on when its disk is not held any more. */
  private MiniServer rebooted() {
    MiniServer server = cluster.follower(1);
    for (MiniServer peer : cluster.servers) {
      if (peer != server) {
        cluster.disconnect(server.node, peer.node);
      }
    }
    server.diskHeld = true;
    server.boot();
    return server;
  }

  @Test
  void aRequestWithoutFlagsWaitsUntilTheNodeHasReadItsLog() {
    MiniServer server = rebooted();
    MiniClient client = MiniClient.ordered(cluster, server, 1);
    client.put("k", "v");
    client.send(ClientCommand.PING);
    cluster.run(1000);
    assertFalse(client.hasAnswer());
    server.diskHeld = false;
    cluster.connectAll();
    assertEquals("OK", client.text());
    assertEquals("PONG", client.text());
  }

  @Test
  void itDoesNotWaitForEver() {
    MiniServer server = rebooted();
    MiniClient client = MiniClient.ordered(cluster, server, 1);
    client.get("k");
    long due = cluster.now + 2400 * MiniCluster.MILLI;
    cluster.step();
    assertEquals(due, server.kernel.nextDeadlineNanos());
    cluster.run(2398);
    assertFalse(client.hasAnswer());
    cluster.step();
    assertEquals("NO_LEADER: no leader of group 1 answered in time; try again", client.text());
    assertEquals(Long.MAX_VALUE, server.kernel.nextDeadlineNanos());
  }

  @Test
  void anOrderToStopThatComesDuringRecoveryHolds() {
    MiniServer server = cluster.server(1);
    server.diskHeld = true;
    server.boot();
    server.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.run(5);
    MiniClient client = new MiniClient(cluster, server, 1);
    assertEquals(STOPPING, client.read("k"));
    client.send(ClientCommand.GET_CLAIM);
    assertEquals(STOPPING, client.text());
    server.diskHeld = false;
    cluster.await(() -> server.traced("DRAINED") == 1, "drained");
    assertEquals(NodeState.STOPPING, server.kernel.state());
  }
}
