package io.apexkv.kernel.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.kit.Configs;
import io.apexkv.kernel.wire.FrameError;
import io.apexkv.kernel.wire.PeerFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each frame comes to whom it is for, and none that is for somebody else. */
class PeerRouterTest {

  private static final Config CONFIG = Configs.of(1, 3);

  private final List<String> taken = new ArrayList<>();
  private final PeerRouter router =
      new PeerRouter(
          CONFIG,
          receiver("raft"),
          receiver("forwards"),
          receiver("quorum"),
          receiver("transfers"),
          receiver("healing"),
          receiver("ranges"),
          receiver("digests"),
          receiver("refusals"),
          receiver("reports"),
          receiver("levels"),
          receiver("relays"),
          (peer, position) -> true);
  private final ByteBuffer buffer = ByteBuffer.allocate(128);

  private PeerReceiver receiver(String name) {
    return (nowNanos, peer, frame, offset, length) -> {
      taken.add(name + " " + PeerFrame.kind(frame, offset) + " from " + peer + ", " + length);
      return null;
    };
  }

  private @Nullable FrameError accept(
      int kind, ClusterId cluster, long group, long sender, long receiver) {
    PeerFrame.putHeader(buffer, 0, kind, cluster, group, sender, receiver, 0);
    PeerFrame.seal(buffer, 0, 128, new Crc());
    return router.accept(5, 2, buffer, 0, 128);
  }

  private @Nullable FrameError accept(int kind, long group, long sender, long receiver) {
    return accept(kind, CONFIG.cluster(), group, sender, receiver);
  }

  @Test
  void eachKindHasItsReceiver() {
    assertNull(accept(PeerFrame.VOTE, 7, 70, 71));
    assertNull(accept(PeerFrame.HEARTBEAT, 0, 2, 1));
    assertNull(accept(PeerFrame.FORWARD, 0, 2, 1));
    assertNull(accept(PeerFrame.FORWARD_ANSWER, 0, 2, 1));
    assertNull(accept(PeerFrame.SNAPSHOT, 7, 70, 71));
    assertNull(accept(PeerFrame.FETCH, 0, 2, 1));
    assertNull(accept(PeerFrame.PIECE, 0, 2, 1));
    assertNull(accept(PeerFrame.REFUSED, 0, 2, 1));
    assertNull(accept(PeerFrame.REPORT, 0, 2, 1));
    List<String> expected = new ArrayList<>();
    expected.add("raft " + PeerFrame.VOTE + " from 2, 128");
    expected.add("raft " + PeerFrame.HEARTBEAT + " from 2, 128");
    expected.add("forwards " + PeerFrame.FORWARD + " from 2, 128");
    expected.add("forwards " + PeerFrame.FORWARD_ANSWER + " from 2, 128");
    expected.add("raft " + PeerFrame.SNAPSHOT + " from 2, 128");
    expected.add("transfers " + PeerFrame.FETCH + " from 2, 128");
    expected.add("transfers " + PeerFrame.PIECE + " from 2, 128");
    expected.add("refusals " + PeerFrame.REFUSED + " from 2, 128");
    expected.add("reports " + PeerFrame.REPORT + " from 2, 128");
    assertEquals(expected, taken);
  }

  @Test
  void framesFromServerToServerNameBothAndNoGroup() {
    assertEquals(FrameError.GROUP, accept(PeerFrame.FORWARD, 1, 2, 1));
    assertEquals(FrameError.SENDER, accept(PeerFrame.HEARTBEAT, 0, 3, 1));
    assertEquals(FrameError.RECEIVER, accept(PeerFrame.FORWARD, 0, 2, 3));
    assertEquals(List.of(), taken);
  }

  @Test
  void othersAndUnknownFramesAreDropped() {
    assertEquals(FrameError.CLUSTER, accept(PeerFrame.VOTE, new ClusterId(8, 9), 1, 2, 1));
    assertEquals(FrameError.KIND, accept(99, 1, 2, 1));
    assertEquals(FrameError.KIND, accept(PeerFrame.HELLO, 0, 2, 1), "the handshake is over");
    buffer.put(100, (byte) 1);
    assertEquals(FrameError.CHECKSUM, router.accept(5, 2, buffer, 0, 128));
    assertEquals(List.of(), taken);
  }
}
