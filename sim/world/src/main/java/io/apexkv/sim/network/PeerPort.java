package io.apexkv.sim.network;

import io.apexkv.kernel.HandshakeClaim;
import io.apexkv.kernel.base.Nullable;

/** What the network asks of a node and tells it about its peers. */
public interface PeerPort {

  /** The boot id that the node's handshake announces; 0: it does not speak to peers now. */
  long bootId();

  /** Whether the node does its part for a connection with a peer: it dials, or need not dial. */
  default boolean connectsTo(int peer) {
    return true;
  }

  /** See {@link io.apexkv.kernel.Inputs#claim}. */
  default @Nullable HandshakeClaim claim() {
    return null;
  }

  /** A handshake with claims has ended. If it is up, this stands for {@link #peerUp} too. */
  default void greeted(HandshakeClaim peer, boolean isUp) {}

  /** See {@link io.apexkv.kernel.Inputs#peerUp}. */
  void peerUp(int peer, long bootId);

  /** See {@link io.apexkv.kernel.Inputs#peerDown}. */
  void peerDown(int peer);

  /** See {@link io.apexkv.kernel.Inputs#sendSpace}. */
  void sendSpace(int peer, int bytes);

  /** A segment ends inside a frame; see {@link io.apexkv.kernel.Inputs#receiving}. */
  default void receiving(int peer, long nanos) {}

  /** See {@link io.apexkv.kernel.Inputs#message}. */
  void message(int peer, byte[] frame);
}
