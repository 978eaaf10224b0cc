package io.apexkv.kernel.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.map.KeyspaceCodec;
import io.apexkv.kernel.map.KeyspaceReport;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.SnapshotOffer;
import io.apexkv.kernel.wire.VoteAnswer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server of 0.3.0 announces level 4, but sends the frames of a lower level until it has the map.
 * Here the network turns frames into those forms.
 */
final class LaggingMapTest {

  private static final int BODY = PeerFrame.HEADER_BYTES;
  private static final int TERM_AT = 56;

  private final MiniCluster cluster = new MiniCluster(3, 1, LostStateTest.LIMITS);
  private final MiniOperator operator = new MiniOperator(cluster);
  private boolean isRewritten;
  private int oldFrames;

  private void rewrite(List<Integer> kinds, UnaryOperator<ByteBuffer> toOldForm) {
    cluster.fate =
        (sender, receiver, frame) -> {
          if (isRewritten || !kinds.contains(PeerFrame.kind(frame, 0))) {
            return 1;
          }
          ByteBuffer old = toOldForm.apply(frame);
          PeerFrame.seal(old, 0, old.capacity(), new Crc());
          oldFrames++;
          isRewritten = true;
          cluster.carry(sender, receiver, old);
          isRewritten = false;
          return 0;
        };
  }

  private static ByteBuffer withBodyOf(int bytes, ByteBuffer frame) {
    return MiniServer.copy(frame, 0, BODY + bytes);
  }

  @AfterEach
  void allWereAccepted() {
    assertTrue(oldFrames > 0);
    cluster.assertNobodyHalted();
    for (MiniServer server : cluster.servers) {
      assertEquals(0, server.traced("FRAME_DROPPED"), "node " + server.node);
    }
  }

  private void assertAQuorumKeyspaceServes() {
    MiniKeyspace carts = MiniKeyspace.carts(operator, false);
    for (int node = 1; node <= 3; node++) {
      assertEquals("-", carts.put(node, "key" + node, "value"));
      assertEquals("value", carts.get(node % 3 + 1, "key" + node));
    }
    carts.awaitEqualCopies();
  }

  @Test
  void quorumFramesWithoutANumberCount() {
    rewrite(List.of(PeerFrame.ASK, PeerFrame.ASK_ANSWER), frame -> frame.putLong(TERM_AT, 0));
    assertAQuorumKeyspaceServes();
  }

  @Test
  void holdingsWithoutALeadCount() {
    rewrite(
        List.of(PeerFrame.HOLDINGS),
        frame -> {
          KeyspaceReport all =
              Objects.requireNonNull(
                  KeyspaceCodec.decodeReport(frame, BODY, frame.capacity() - BODY));
          ByteBuffer body =
              KeyspaceCodec.encode(
                  new KeyspaceReport(
                      all.wallMillis(), all.lastStamp(), all.holdings(), all.counts(), List.of()));
          return withBodyOf(body.capacity(), frame).put(BODY, body, 0, body.capacity());
        });
    assertAQuorumKeyspaceServes();
  }

  @Test
  void votesWithoutAClockReadingElectALeaderThatKeepsTheTime() {
    DowntimeCluster timed = new DowntimeCluster(cluster);
    timed.run("PUT k v #60000");
    long endMillis = timed.nowMillis() + 60_000;
    cluster.run(20_000);
    rewrite(
        List.of(PeerFrame.PRE_VOTE_ANSWER, PeerFrame.VOTE_ANSWER),
        frame -> withBodyOf(VoteAnswer.BYTES, frame));
    cluster.kill(timed.leader());
    timed.leader();
    timed.assertLeft(endMillis - timed.nowMillis(), "k");
  }

  /** An offer of level 2 ends with the offset of versions, and an older one before its servers. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSnapshotOfferWithoutALevelIsFetched(boolean isOfLevel2) {
    MiniServer leader = cluster.elect(1);
    MiniServer lagging = cluster.follower(1);
    cluster.kill(lagging);
    MiniClient client = operator.client(leader.node);
    for (int i = 0; leader.kernel.view(1).firstIndex() < 10; i++) {
      assertTrue(i < 1_000, "the log is trimmed");
      client.write("k" + i % 10, "v".repeat(8_000));
    }
    rewrite(
        List.of(PeerFrame.SNAPSHOT),
        frame ->
            withBodyOf(
                isOfLevel2 ? frame.capacity() - BODY - Long.BYTES : SnapshotOffer.BYTES, frame));
    cluster.restart(lagging);
    cluster.assertEqualReplicas(1);
    assertEquals(1, lagging.traced("SNAPSHOT_FETCHED 1"));
  }
}
