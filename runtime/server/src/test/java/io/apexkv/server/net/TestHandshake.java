package io.apexkv.server.net;

import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.ClusterIdentity;
import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.RecentBoots;
import io.apexkv.kernel.wire.Layout;
import java.nio.ByteBuffer;
import java.util.List;

/** One side of a peer handshake without cluster keys, for tests in other packages. */
public final class TestHandshake {

  private final PeerHandshake handshake;
  private final int node;
  private final long bootId;

  public TestHandshake(ClusterId cluster, int node, long bootId) {
    this.node = node;
    this.bootId = bootId;
    handshake = new PeerHandshake(cluster, ClusterKeys.NONE, claim(node, bootId));
  }

  /** The claim of a server that has heard no other. */
  public static HandshakeClaim claim(int node, long bootId) {
    return new HandshakeClaim(
        node, bootId, 1, ClusterIdentity.NONE, 0, List.of(), false, RecentBoots.NONE);
  }

  public byte[] hello(int peer, Layout layout) {
    return handshake.hello(node, peer, bootId, layout).array();
  }

  /** The PROOF, after this side's HELLO and the peer's. */
  public byte[] proof(ByteBuffer peerHello) {
    handshake.take(peerHello, 0, peerHello.capacity());
    return handshake.proof(node).array();
  }
}
