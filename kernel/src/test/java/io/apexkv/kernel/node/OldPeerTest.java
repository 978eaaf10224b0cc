package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.wire.ClusterLevel;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RelayHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A server that announces a level below the oldest one, as a program that was left running. */
final class OldPeerTest {

  /** They carry no data of the cluster. */
  private static final Set<Integer> HARMLESS = Set.of(PeerFrame.POSITION, PeerFrame.RELAY);

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final Set<Integer> kindsSent = new TreeSet<>();

  /** Restarts servers, which announce level 3 from then on. */
  private void runOldProgramOn(List<Integer> old) {
    old.forEach(node -> cluster.kill(cluster.server(node)));
    cluster.fate =
        (sender, receiver, frame) -> {
          int kind = PeerFrame.kind(frame, 0);
          if (old.contains(receiver) && !old.contains(sender)) {
            kindsSent.add(kind);
          } else if (old.contains(sender) && !old.contains(receiver)) {
            if (kind == PeerFrame.POSITION) {
              announceLevel3(frame, sender, receiver);
            }
            return kind == PeerFrame.RELAY ? 0 : 1; // it knows no tunnels
          }
          return 1;
        };
    old.forEach(node -> cluster.restart(cluster.server(node)));
  }

  private void announceLevel3(ByteBuffer frame, int sender, int receiver) {
    long position = PeerFrame.logPosition(frame, 0);
    PeerFrame.putHeader(
        frame,
        0,
        PeerFrame.POSITION,
        cluster.server(sender).config.cluster(),
        0,
        sender,
        receiver,
        ClusterLevel.THREE);
    PeerFrame.putLogPosition(frame, 0, position);
    PeerFrame.seal(frame, 0, frame.capacity(), new Crc());
  }

  private void upgrade(int node) {
    cluster.kill(cluster.server(node));
    cluster.healAll();
    cluster.restart(cluster.server(node));
  }

  @Test
  void anOldMinorityGetsNoEntryUntilItIsUpgraded() {
    MiniServer old = cluster.elect(1);
    runOldProgramOn(List.of(old.node));
    MiniServer leader = cluster.electAnother(1, old);
    long lastIndex = old.kernel.view(1).lastIndex();
    MiniClient.ordered(cluster, leader, 1).write("key", "new");
    cluster.run(3_000);

    assertTrue(HARMLESS.containsAll(kindsSent), kindsSent::toString);
    assertEquals(lastIndex, old.kernel.view(1).lastIndex());
    assertEquals(1, leader.traced("PEER_TOO_OLD 0 " + old.node + " 3"));

    upgrade(old.node);
    cluster.assertEqualReplicas(1);
    assertEquals("new", MiniClient.ordered(cluster, old, 1).read("key"));
  }

  @Test
  void anOldMajorityIsNotFollowed() {
    cluster.elect(1);
    runOldProgramOn(List.of(1, 2));
    cluster.run(3_000);
    MiniServer upgraded = cluster.server(3);
    long lastIndex = upgraded.kernel.view(1).lastIndex();
    MiniClient.ordered(cluster, cluster.server(1), 1).write("key", "old");
    cluster.run(1_000);

    assertTrue(HARMLESS.containsAll(kindsSent), kindsSent::toString);
    assertEquals(lastIndex, upgraded.kernel.view(1).lastIndex());
    assertNotEquals("NOT_FOUND", MiniClient.ordered(cluster, upgraded, 1).read("key"));

    upgrade(1);
    upgrade(2);
    cluster.elect(1);
    assertEquals("old", MiniClient.ordered(cluster, upgraded, 2).read("key"));
  }

  /** Version 0.3.0 does not repeat it while its log stands still. */
  @Test
  void aTunnelProvesTheLevelIfItLosesTheAnnouncement() {
    MiniServer leader = cluster.elect(1);
    MiniServer follower = cluster.follower(1);
    cluster.kill(follower);
    cluster.fate =
        (sender, receiver, frame) -> {
          int inner = PeerFrame.HEADER_BYTES + RelayHeader.BYTES;
          boolean isTunnelled =
              PeerFrame.kind(frame, 0) == PeerFrame.RELAY && frame.capacity() > inner + 8;
          boolean isAnnouncement =
              isTunnelled && PeerFrame.kind(frame, inner) == PeerFrame.POSITION;
          return isAnnouncement && sender == follower.node ? 0 : 1;
        };
    cluster.restart(follower);
    cluster.disconnect(leader.node, follower.node);
    MiniClient.ordered(cluster, leader, 1).write("key", "value");
    cluster.assertEqualReplicas(1);
    assertEquals(leader, cluster.leader(1));
  }

  @Test
  void aLostAnnouncementIsRepeated() {
    MiniServer follower = cluster.follower(1);
    cluster.lose(PeerFrame.POSITION);
    cluster.restart(follower);
    cluster.run(1_500);
    assertEquals(0, follower.kernel.view(1).leaderReplica());
    cluster.healAll();
    cluster.elect(1);
  }
}
