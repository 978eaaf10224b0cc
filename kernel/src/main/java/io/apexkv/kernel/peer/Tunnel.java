package io.apexkv.kernel.peer;

import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.wire.PeerFrame;
import io.apexkv.kernel.wire.RelayHeader;

/**
 * This node's end of a connection through a third server. The relay may drop frames, so the tunnel
 * counts the ordered ones: forwarded requests and their answers.
 */
final class Tunnel {
  private final int node;
  final int peer;
  final int relay;

  /** Never reused, so no frame of an earlier tunnel or boot is accepted. */
  final long token;

  long peerToken;

  /** Null until the peer's OPEN or ACCEPT. */
  @Nullable HandshakeClaim claim;

  long sent;
  long received;

  /** How many of the sent frames the peer has reported as received. */
  long acknowledged;

  int silentTicks;

  /**
   * Whether ordered frames wait for the tunnel's end. Other frames already take the direct link.
   */
  boolean isDraining;

  Tunnel(int node, int peer, int relay, long token) {
    this.node = node;
    this.peer = peer;
    this.relay = relay;
    this.token = token;
  }

  static boolean isOrdered(int kind) {
    return kind == PeerFrame.FORWARD || kind == PeerFrame.FORWARD_ANSWER;
  }

  RelayHeader header(int type) {
    return new RelayHeader(type, node, peer, token, peerToken, sent, received);
  }

  /** Counts a frame of this kind, and returns its header. */
  RelayHeader wrap(int kind) {
    sent += isOrdered(kind) ? 1 : 0;
    return header(RelayHeader.DATA);
  }

  boolean owns(RelayHeader header) {
    return claim != null && header.targetToken() == token && header.originToken() == peerToken;
  }
}
