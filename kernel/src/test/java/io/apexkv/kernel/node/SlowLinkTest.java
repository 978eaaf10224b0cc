package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.wire.ClientAnswer;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import org.junit.jupiter.api.Test;

/** The hosts of the followers report that a frame of the leader is arriving. */
final class SlowLinkTest {
  private static final int TIMEOUT_MILLIS = 150;
  private static final int FAST_BYTES = 500;

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniServer leader = cluster.elect(1);
  private final MiniServer follower = cluster.follower(1);
  private final long term = leader.kernel.view(1).term();

  private void receive(int bytesPerMilli, int millis) {
    receiveFrom(leader, bytesPerMilli, millis);
  }

  private void receiveFrom(MiniServer sender, int bytesPerMilli, int millis) {
    for (int i = 0; i < millis; i++) {
      for (MiniServer server : cluster.servers) {
        if (server != sender) {
          server.kernel.receiving(cluster.now, sender.node, bytesPerMilli, MILLI);
        }
      }
      cluster.step();
    }
  }

  private void holdLeadersFrames() {
    cluster.fate = (sender, _, _) -> sender == leader.node ? 0 : 1;
  }

  private boolean hadElection() {
    return follower.kernel.view(1).term() > term;
  }

  @Test
  void nobodyCampaignsOrStepsDownUntilTheBytesStop() {
    holdLeadersFrames();
    receive(FAST_BYTES, 20 * TIMEOUT_MILLIS);
    assertFalse(hadElection());
    assertEquals(0, leader.traced("QUORUM_LOST"));
    cluster.run(4 * TIMEOUT_MILLIS);
    assertTrue(hadElection());
  }

  @Test
  void aLeaderThatIgnoresReportsOfCongestionStillGetsAnswers() {
    cluster.fate =
        (sender, _, frame) ->
            sender == leader.node || PeerFrame.kind(frame, 0) == PeerFrame.RELAY ? 0 : 1;
    receive(FAST_BYTES, 20 * TIMEOUT_MILLIS);
    assertEquals(0, leader.traced("QUORUM_LOST"));
  }

  /** The writes need twelve election timeouts to reach the followers. */
  private MiniClient writeSlowly(MiniServer at, int writes) {
    MiniClient client = new MiniClient(cluster, at, 1);
    cluster.lose(PeerFrame.APPEND);
    for (int i = 0; i < writes; i++) {
      client.put("k" + i, "v");
    }
    receiveFrom(at, FAST_BYTES, 12 * TIMEOUT_MILLIS);
    cluster.healAll();
    cluster.run(3 * TIMEOUT_MILLIS);
    return client;
  }

  @Test
  void aLeaderWhoseWritesKeepQueuingHandsOverButItsSlowSuccessorStays() {
    MiniClient client = writeSlowly(leader, 2);
    assertEquals("OK", client.text());
    assertEquals("OK", client.text());
    assertEquals(0, leader.traced("HAND_OVER_FAILED"));
    MiniServer next = cluster.elect(1);
    assertNotSame(leader, next);
    writeSlowly(next, 2);
    cluster.run(30_000);
    assertEquals(term + 1, next.kernel.view(1).term());
  }

  /** Grants a lease of 1.5 s. Then a transfer holds requests for 1.8 s, while no entry stalls. */
  private void drainLongerThanALease() {
    MiniClient client = new MiniClient(cluster, leader, 1);
    cluster.run(4_000);
    MiniTransaction.run(client, "GRANT l - #1500");
    receive(FAST_BYTES, 7 * TIMEOUT_MILLIS);
    int target = leader.node == 3 ? 2 : 3;
    cluster.fate =
        (_, receiver, frame) ->
            receiver == target && PeerFrame.kind(frame, 0) == PeerFrame.APPEND ? 0 : 1;
    client.put("a", "v");
    client.put("b", "v");
    receive(FAST_BYTES, 12 * TIMEOUT_MILLIS);
    assertEquals(1, leader.traced("HANDS_OVER"));
    assertEquals(0, leader.traced("HAND_OVER_FAILED"));
    assertFalse(hadElection());
  }

  private void assertLeaseLivesAndThenExpires() {
    MiniClient client = new MiniClient(cluster, cluster.elect(1), 2);
    cluster.run(100);
    assertEquals("THEN -", MiniTransaction.run(client, "GET l"));
    cluster.run(3_000);
    assertEquals("THEN absent", MiniTransaction.run(client, "GET l"));
  }

  @Test
  void aTransferThatFailsAfterALongDrainExpiresNoLease() {
    drainLongerThanALease();
    cluster.await(() -> leader.traced("HAND_OVER_FAILED") > 0, "the transfer fails");
    assertLeaseLivesAndThenExpires();
  }

  @Test
  void aTransferThatSucceedsAfterALongDrainExpiresNoLease() {
    drainLongerThanALease();
    cluster.healAll();
    for (int i = 0; i < 6 * TIMEOUT_MILLIS && !hadElection(); i++) {
      receive(FAST_BYTES, 1);
    }
    assertNotSame(leader, cluster.elect(1));
    assertLeaseLivesAndThenExpires();
  }

  @Test
  void aFormerSlowLeaderOnlyDeclinesToLead() {
    writeSlowly(leader, 2);
    Group next = cluster.elect(1).kernel.groups.group(1);
    cluster.run(20 * TIMEOUT_MILLIS);
    assertTrue(next.reconfiguration().answers(cluster.now, leader.node));
    assertEquals(
        "BUSY: node " + leader.node + " does not answer, or cannot lead now",
        next.leadershipTransfer().ask(cluster.now, leader.node, true));
  }

  @Test
  void oneSlowValueIsNoReasonToHandOver() {
    assertEquals("OK", writeSlowly(leader, 1).text());
    assertFalse(hadElection());
  }

  @Test
  void aTrickleKeepsNoLeader() {
    holdLeadersFrames();
    receive(10, 4 * TIMEOUT_MILLIS);
    assertTrue(hadElection());
  }

  @Test
  void otherTrafficKeepsNoLeaderWhoseHeartbeatsAreNotInTheQueue() {
    cluster.fate =
        (sender, _, frame) ->
            sender == leader.node && PeerFrame.kind(frame, 0) != PeerFrame.RELAY ? 0 : 1;
    receive(FAST_BYTES, 10 * TIMEOUT_MILLIS);
    assertTrue(hadElection());
  }

  private MiniClient redisWhoseAnswerTakes(int millis) {
    MiniClient redis = MiniClient.ordered(cluster, follower, 2);
    follower.kernel.identified(cluster.now, 2, new Principal(Principal.DEFAULT_USER, 0, 0, true));
    cluster.fate =
        (_, _, frame) -> {
          cluster.delayMillis = PeerFrame.kind(frame, 0) == PeerFrame.FORWARD_ANSWER ? millis : 0;
          return 1;
        };
    redis.put("l", "v");
    receive(FAST_BYTES, 100);
    cluster.healAll();
    cluster.delayMillis = 0;
    return redis;
  }

  @Test
  void aRequestBehindAPostponedOneTimesOutAlone() {
    MiniClient redis = redisWhoseAnswerTakes(4_700);
    cluster.lose(PeerFrame.FORWARD);
    MiniClient binary = MiniClient.ordered(cluster, follower, 1);
    binary.put("k", "v");
    receive(FAST_BYTES, 16 * TIMEOUT_MILLIS + 1);
    assertTrue(binary.hasAnswer());
    assertEquals(ForwardLossTest.LOST_WRITE, binary.text());
    receive(FAST_BYTES, 2_500);
    assertEquals("OK", redis.text());
  }

  @Test
  void aRequestThatALaterOneHasOvertakenStaysPostponed() {
    MiniClient redis = redisWhoseAnswerTakes(4_700);
    MiniClient.ordered(cluster, follower, 1).put("k", "v");
    receive(FAST_BYTES, 5_000);
    assertEquals("OK", redis.text());
  }

  @Test
  void onlyATranslatedRequestWaitsBeyondTheBinaryProtocolsTimeout() {
    MiniClient binary = MiniClient.ordered(cluster, follower, 1);
    MiniClient redis = MiniClient.ordered(cluster, follower, 2);
    follower.kernel.identified(cluster.now, 2, new Principal(Principal.DEFAULT_USER, 0, 0, true));
    cluster.delayMillis = 4_700;
    binary.put("k", "v");
    redis.put("l", "v");
    receive(FAST_BYTES, 1);
    cluster.delayMillis = 0;
    receive(FAST_BYTES, 5_000);
    assertEquals(ForwardLossTest.LOST_WRITE, binary.text());
    assertEquals("OK", redis.text());
  }

  @Test
  void onlyAClientThatAsksHearsOfProgressWhileItsWriteWaits() {
    MiniClient asking = new MiniClient(cluster, leader, 1);
    MiniClient plain = new MiniClient(cluster, leader, 2);
    cluster.lose(PeerFrame.APPEND);
    int flags = ClientFrame.FLAG_REDIRECT | ClientFrame.FLAG_PROGRESS;
    asking.send(ClientCommand.PUT, flags, new MiniClient.Payload().string("k").string("v"));
    plain.put("l", "v");
    receive(FAST_BYTES, 2 * TIMEOUT_MILLIS);
    assertFalse(plain.hasAnswer());
    assertTrue(asking.hasAnswer());
    while (asking.hasAnswer()) {
      assertEquals(ClientAnswer.PROGRESS, ClientFrame.command(asking.frame(), 0));
    }

    cluster.healAll();
    assertEquals("OK", asking.text());
    receive(FAST_BYTES, 2 * TIMEOUT_MILLIS);
    assertFalse(asking.hasAnswer());
  }
}
