package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.AdminOrder;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A leader hands over, as its clients see it. */
final class HandOverTest {

  private static final int TIMEOUT_MILLIS = 150;

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer target = cluster.follower(1);
  private final MiniServer third = cluster.server(6 - leader.node - target.node);
  private final MiniClient operator = new MiniClient(cluster, leader, 9);

  HandOverTest() {
    cluster.run(10 * TIMEOUT_MILLIS);
  }

  private static String transfer(MiniClient client, long node) {
    return client.ask(ClientCommand.TRANSFER_LEADER, new MiniClient.Payload().u64(1).u64(node));
  }

  /** Clients without sessions write and read each millisecond; all must be served in order. */
  private void assertServedAround(Runnable event, MiniServer... servers) {
    List<MiniClient> clients = new ArrayList<>();
    for (MiniServer server : servers) {
      clients.add(MiniClient.ordered(cluster, server, 1));
    }
    for (int i = 0; i < 40; i++) {
      for (int c = 0; c < clients.size(); c++) {
        clients.get(c).put("k" + c, "v" + i);
        clients.get(c).get("k" + c);
      }
      if (i == 10) {
        event.run();
      }
      cluster.step();
    }
    for (MiniClient client : clients) {
      for (int i = 0; i < 40; i++) {
        assertEquals("OK", client.text());
        assertEquals("v" + i, client.text());
      }
    }
  }

  @Test
  void noRequestFailsAtAnyNodeThoughEveryFrameComesTwice() {
    cluster.fate = (sender, receiver, frame) -> 2;
    assertServedAround(() -> transfer(operator, target.node), cluster.servers);
    assertEquals(target, cluster.elect(1));
    assertEquals(2, target.kernel.view(1).term());
  }

  @Test
  void anUrgentRequestWaitsOnlyOneTimeoutAfterAnElection() {
    assertEquals("OK", transfer(operator, target.node));
    cluster.run(TIMEOUT_MILLIS / 2);
    MiniClient next = new MiniClient(cluster, target, 9);
    Supplier<String> urgent =
        () ->
            next.ask(
                ClientCommand.TRANSFER_LEADER,
                new MiniClient.Payload().u64(1).u64(third.node).u64(1));
    assertTrue(urgent.get().contains("a moment ago"));

    cluster.run(TIMEOUT_MILLIS);
    assertTrue(transfer(next, third.node).contains("a moment ago"));
    assertEquals("OK", urgent.get());
    cluster.run(TIMEOUT_MILLIS);
    assertEquals(third, cluster.elect(1));
  }

  @Test
  void noRequestFailsIfTheHandOverDoes() {
    cluster.lose(PeerFrame.TRANSFER);
    assertServedAround(() -> transfer(operator, target.node), cluster.servers);
    assertEquals(1, leader.traced("HAND_OVER_FAILED 1 1"));
    assertEquals(leader, cluster.elect(1));
  }

  @Test
  void aRequestWithAFlagLetsNoReadPassTheWriteBeforeIt() {
    cluster.lose(PeerFrame.TRANSFER);
    assertEquals("OK", transfer(operator, target.node));
    MiniClient client = MiniClient.ordered(cluster, leader, 1);
    client.put("k", "v");
    client.send(ClientCommand.GET, ClientFrame.FLAG_REDIRECT, new MiniClient.Payload().string("x"));
    int read = client.get("k");
    List<MiniClient.Answer> answers = List.of(client.answer(), client.answer(), client.answer());
    assertTrue(answers.contains(new MiniClient.Answer(read, "v")), answers.toString());
  }

  @Test
  void aClientThatFollowsRedirectsLearnsOfTheNextLeader() {
    assertEquals("OK", transfer(operator, third.node));
    operator.put("k", "v");
    assertEquals("127.0.0.1:" + (7000 + third.node), operator.text());
  }

  @Test
  void aNodeThatStopsEndsWhenItsSuccessorLeads() {
    assertServedAround(() -> leader.kernel.admin(cluster.now, AdminOrder.DRAIN), target, third);
    assertEquals(1, leader.traced("DRAINED"));
    assertEquals(1, leader.traced("FOLLOWER 1 2 " + cluster.electAnother(1, leader).node));
  }

  @Test
  void nodesThatStopTogetherDoNotWaitForEachOther() {
    for (MiniServer server : cluster.servers) {
      server.kernel.admin(cluster.now, AdminOrder.DRAIN);
    }
    cluster.run(20);
    assertEquals(1, leader.traced("DRAINED"));
  }

  @Test
  void aForwardedWriteDoesNotWaitLongForAnOldLeaderThatIsSilent() {
    cluster.lose(PeerFrame.FORWARD_ANSWER);
    transfer(operator, target.node);
    MiniClient client = MiniClient.ordered(cluster, third, 1);
    client.put("k", "v");
    cluster.run(TIMEOUT_MILLIS + 20);
    assertTrue(client.hasAnswer());
    assertTrue(client.text().startsWith("UNKNOWN"));
  }

  @Test
  void aTargetWhoseDiskHangsUnnoticedBeginsNoElection() {
    target.diskHeld = true;
    assertEquals("OK", transfer(operator, target.node));
    cluster.run(2 * TIMEOUT_MILLIS);
    assertEquals(1, target.kernel.view(1).term());
  }

  @Test
  void aVoterWhoseDiskHangsUnnoticedDoesNotCount() {
    leader.diskHeld = true;
    operator.write("k", "v");
    cluster.run(10);
    third.diskHeld = true;
    cluster.run(3000);
    assertTrue(leader.traced("HAND_OVER_FAILED") > 1);
    for (int i = 0; i < 200; i++) {
      operator.get("k");
      cluster.run(5);
      assertTrue(operator.hasAnswer(), "reads do not wait for further attempts");
      assertEquals("v", operator.text());
    }
    third.diskHeld = false;
    cluster.electAnother(1, leader);
  }

  @Test
  void afterAFailureALeaderTriesAnotherFollower() {
    cluster.lose(PeerFrame.TRANSFER);
    leader.diskHeld = true;
    operator.put("k", "v");
    cluster.await(() -> leader.traced("HANDS_OVER") == 2, "two attempts");
    assertEquals(1, leader.traced("HANDS_OVER 1 1 " + target.node));
  }

  @Test
  void aClientThatAsksWithoutEndGetsOneHandOverInTenTimeouts() {
    askForFourSeconds();
    assertEquals(1 + 3, leader.kernel.view(1).term());
  }

  @Test
  void theSameHoldsIfTheyFail() {
    cluster.lose(PeerFrame.TRANSFER);
    askForFourSeconds();
    assertEquals(3, leader.traced("HANDS_OVER"));
  }

  private void askForFourSeconds() {
    MiniClient client = MiniClient.ordered(cluster, third, 1);
    long end = cluster.now + 4000 * MiniCluster.MILLI;
    while (cluster.now < end) {
      transfer(client, 0);
    }
  }

  @Test
  void aRefusalSaysWhy() {
    assertEquals("OK", transfer(operator, leader.node));
    assertEquals("MALFORMED: node 4 has no replica of group 1", transfer(operator, 4));
    assertTrue(transfer(operator, (1L << 32) + target.node).startsWith("MALFORMED"));
    cluster.disconnect(leader.node, target.node);
    assertEquals(
        "BUSY: node " + target.node + " does not answer, or cannot lead now",
        transfer(operator, target.node));
    assertEquals(0, leader.traced("HANDS_OVER"));
  }

  /** Test write, own vote and the other votes take longer than an election timeout together. */
  @Test
  void aSlowCampaignFailsNoWrite() {
    assertEquals("OK", transfer(operator, target.node));
    MiniClient client = MiniClient.ordered(cluster, leader, 1);
    client.put("k", "v");
    for (int millis = 1; millis <= 900; millis++) {
      for (MiniServer server : cluster.servers) {
        server.diskHeld = millis % 90 != 0;
      }
      cluster.step();
    }
    assertEquals("OK", client.text());
    assertEquals(0, leader.traced("HAND_OVER_FAILED"));
  }

  @Test
  void aNodeThatStopsTriesEachFollowerOnce() {
    cluster.lose(PeerFrame.TRANSFER);
    leader.kernel.admin(cluster.now, AdminOrder.DRAIN);
    cluster.await(() -> leader.traced("DRAINED") == 1, "the end");
    assertEquals(2, leader.traced("HANDS_OVER"));
  }

  @Test
  void aFollowerThatStillAppliesOldEntriesIsNoSuccessor() {
    LateEngine.Factory engines = new LateEngine.Factory();
    MiniCluster slow = new MiniCluster(3, 1, Configs.SMALL, engines);
    MiniServer restarted = slow.follower(1);
    MiniClient client = new MiniClient(slow, slow.elect(1), 1);
    for (int i = 0; i < 200; i++) {
      client.write("k", "v".repeat(2_000));
    }
    engines.delayNanos = 100 * MiniCluster.MILLI;
    slow.restart(restarted);
    slow.run(10 * TIMEOUT_MILLIS);
    assertTrue(transfer(client, restarted.node).endsWith("cannot lead now"));
  }
}
