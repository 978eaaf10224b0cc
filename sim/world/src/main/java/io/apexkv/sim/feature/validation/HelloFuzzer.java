package io.apexkv.sim.feature.validation;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.base.Crc;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.wire.Hello;
import io.apexkv.kernel.wire.Layout;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.Refusal;
import io.apexkv.sim.world.Violation;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * Checks the HELLO of the peer handshake, which simulated links skip. Servers of one cluster accept
 * each other, exactly one of them dials, and a misconfigured server is refused.
 */
final class HelloFuzzer {
  private static final int MUTATIONS = 100;
  private static final int ACCEPTED = 0;
  private static final long BOOT_ID = 1L << Hello.BOOT_COUNTER_SHIFT;

  private final Prng prng;
  private final ClusterId cluster;
  private final int founders;
  private final int groups;
  private final Crc crc = new Crc();

  HelloFuzzer(Prng prng) {
    this.prng = prng;
    cluster = new ClusterId(prng.next(), 1);
    founders = 2 + (int) prng.below(4);
    groups = 1 + (int) prng.below(3);
  }

  void fuzz() {
    for (int node = 1; node <= founders + 2; node++) {
      for (int peer = 1; peer <= founders + 2; peer++) {
        expect(
            node == peer ? Refusal.SENDER : ACCEPTED,
            hello(cluster, node, peer, layout(node)),
            peer);
        if (node != peer && layout(node).dials(node, peer) == layout(peer).dials(peer, node)) {
          throw new Violation(
              Corruptions.NAME, "of nodes " + node + " and " + peer + ", both or neither dial");
        }
      }
    }
    expect(Refusal.RECEIVER, hello(cluster, 2, 3, layout(2)), 1);
    expect(Refusal.CLUSTER, hello(new ClusterId(cluster.high(), 2), 2, 1, layout(2)), 1);
    expect(Refusal.SENDER, hello(cluster, founders + 1, 1, layout(2)), 1);
    expect(Refusal.LAYOUT, hello(cluster, 2, 1, new Layout(groups + 1, ids(founders))), 1);
    expect(Refusal.LAYOUT, hello(cluster, 2, 1, new Layout(groups, ids(founders + 1))), 1);
    for (int i = 0; i < MUTATIONS; i++) {
      byte[] bytes = hello(cluster, 2, 1, layout(2)).array();
      Corruptions.decode(
          "a HELLO",
          Corruptions.overwrite(bytes, 0, bytes.length, prng),
          frame -> {
            PeerFrame.seal(frame, 0, frame.limit(), crc);
            var _ = refusal(frame, 1);
          });
    }
  }

  private void expect(int code, ByteBuffer hello, int receiver) {
    Refusal refusal = refusal(hello, receiver);
    if ((refusal == null ? ACCEPTED : refusal.code()) != code) {
      throw new Violation(
          Corruptions.NAME, "a HELLO that needs refusal code " + code + " gets " + refusal);
    }
  }

  private @Nullable Refusal refusal(ByteBuffer hello, int receiver) {
    return Hello.isHello(hello, 0, hello.limit(), crc)
        ? Hello.check(hello, 0, cluster, receiver, layout(receiver))
        : new Refusal(Refusal.VERSION, "no HELLO");
  }

  private ByteBuffer hello(ClusterId id, int sender, int receiver, Layout layout) {
    ByteBuffer frame = ByteBuffer.allocate(Hello.FRAME_BYTES);
    Hello.put(frame, 0, id, sender, receiver, BOOT_ID, layout, crc);
    return frame;
  }

  private Layout layout(int node) {
    return node <= founders ? new Layout(groups, ids(founders)) : Layout.joined(groups, ids(node));
  }

  private static int[] ids(int count) {
    return IntStream.rangeClosed(1, count).toArray();
  }
}
