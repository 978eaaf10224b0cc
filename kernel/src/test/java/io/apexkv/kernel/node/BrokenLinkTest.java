package io.apexkv.kernel.node;

import static io.apexkv.kernel.node.MiniClient.assertBegins;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.RepairReport;
import io.apexkv.kernel.RepairReport.BrokenLink;
import io.apexkv.kernel.wire.ClientCommand;
import io.apexkv.kernel.wire.ClientFrame;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The link between a leader and one follower breaks. The third server reaches both. */
final class BrokenLinkTest {

  private final MiniCluster cluster = new MiniCluster(3, 1);
  private final MiniOperator operator = new MiniOperator(cluster);
  private int leader;
  private int follower;
  private int relay;

  private void start() {
    cluster.run(4000);
    leader = cluster.elect(1).node;
    follower = leader % 3 + 1;
    relay = follower % 3 + 1;
  }

  private void breakLink(String how) {
    switch (how) {
      case "closed" -> cluster.disconnect(leader, follower);
      case "silent" -> cluster.fate = (from, to, _) -> from == relay || to == relay ? 1 : 0;
      case "deaf" -> cluster.fate = (from, to, _) -> from == leader && to == follower ? 0 : 1;
      default -> cluster.fate = (from, to, _) -> from == follower && to == leader ? 0 : 1;
    }
    cluster.run(600);
  }

  private List<BrokenLink> brokenLinks(int node) {
    MiniClient client = operator.client(node);
    client.send(ClientCommand.GET_REPAIRS);
    ByteBuffer payload = client.frame().position(ClientFrame.HEADER_BYTES);
    return Objects.requireNonNull(RepairReport.decode(payload)).brokenLinks();
  }

  @ParameterizedTest
  @ValueSource(strings = {"closed", "silent", "deaf", "mute"})
  void forwardsAndReplicatesWithinFourElectionTimeouts(String how) {
    start();
    breakLink(how);
    assertEquals(List.of(new BrokenLink(follower, relay)), brokenLinks(leader));
    assertEquals(List.of(new BrokenLink(leader, relay)), brokenLinks(follower));
    String value = "x".repeat(cluster.server(1).config.limits().maxValueBytes());
    operator.client(follower).write("key", value);
    assertEquals(value, operator.client(follower).read("key"));
    cluster.assertEqualReplicas(1);
    cluster.run(3000);
    assertEquals(1, cluster.server(leader).traced("PEER_RELAYED"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"closed", "silent"})
  void noRequestFailsWhenTheLinkReturns(String how) {
    start();
    breakLink(how);
    cluster.delayMillis = 5;
    cluster.healAll();
    cluster.connectAll();
    MiniClient client = operator.client(follower);
    for (int i = 0; i < 200; i++) {
      client.put("key", "v" + i);
      client.get("key");
      cluster.step();
    }
    for (int i = 0; i < 200; i++) {
      assertEquals("OK v" + i, client.text() + " " + client.text());
    }
    assertEquals(List.of(), brokenLinks(leader));
    assertEquals(List.of(), brokenLinks(follower));
  }

  @Test
  void noWriteFollowsALostOne() {
    start();
    breakLink("closed");
    MiniClient client = operator.client(follower);
    cluster.lose(PeerFrame.RELAY);
    client.put("first", "1");
    cluster.step();
    cluster.healAll();
    client.put("second", "2");
    assertBegins("UNKNOWN", client.text());
    assertBegins("UNKNOWN", client.text());
    assertEquals(0, cluster.server(leader).keys(1));
    client.write("third", "3");
  }

  @Test
  void framesOfAnEarlierTunnelAreIgnored() {
    start();
    List<ByteBuffer> old = new ArrayList<>();
    cluster.fate =
        (from, to, frame) -> {
          if (from == relay && to == leader && PeerFrame.kind(frame, 0) == PeerFrame.RELAY) {
            old.add(frame);
          }
          return 1;
        };
    breakLink("closed");
    operator.client(follower).write("key", "1");
    cluster.healAll();
    cluster.connectAll();
    cluster.run(300);
    breakLink("closed");
    old.reversed().forEach(frame -> cluster.carry(relay, leader, frame));
    cluster.run(1000);
    assertEquals(3, cluster.server(leader).traced("PEER_RELAYED"));
  }

  @Test
  void aPeerRestartsBehindAHalfOpenConnection() {
    start();
    breakLink("silent");
    cluster.disconnect(follower, relay);
    cluster.server(follower).boot();
    cluster.connectAll();
    cluster.run(5000);
    operator.client(follower).write("key", "1");
    cluster.assertEqualReplicas(1);
  }

  @Test
  void aLateConnectionDoesNotLookLikeAnOlderDisk() {
    start();
    List<ByteBuffer> late = new ArrayList<>();
    cluster.fate =
        (from, to, frame) -> {
          if (from == follower && to == leader) {
            late.add(frame);
          }
          return 1;
        };
    cluster.await(() -> !late.isEmpty(), "a frame");
    breakLink("closed");
    operator.client(follower).write("key", "1");
    cluster.run(100);
    cluster.disconnect(leader, relay);
    cluster.connectAll();
    cluster.carry(follower, leader, late.getFirst());
    cluster.run(500);
    cluster.assertNobodyHalted();
  }
}
