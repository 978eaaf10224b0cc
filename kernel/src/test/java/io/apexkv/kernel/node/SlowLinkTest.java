package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniCluster.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.Principal;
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
    for (int i = 0; i < millis; i++) {
      for (MiniServer server : cluster.servers) {
        if (server != leader) {
          server.kernel.receiving(cluster.now, leader.node, bytesPerMilli, MILLI);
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
}
