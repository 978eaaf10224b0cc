package io.apexkv.kernel.peer;

import io.apexkv.kernel.HandshakeClaim;
import java.nio.ByteBuffer;

/** The rest of the kernel, as {@link PeerLinks} sees it. A connection is direct or relayed. */
public interface PeerListener {

  /**
   * @param wasRelayed whether this boot of the peer has had a tunnel, so that an earlier connection
   *     may have delivered newer frames
   */
  void connected(int peer, long bootId, boolean wasRelayed);

  /** The peer stays connected on another path. Frames on the old path may be lost or late. */
  void rerouted(int peer, long bootId);

  void disconnected(int peer);

  /** Frames are moving on a slow link, in either direction. */
  default void congested() {}

  /** A frame that is not validated yet. */
  void received(int peer, ByteBuffer buffer, int offset, int length);

  /** Follows the handshake of a tunnel. */
  void greeted(HandshakeClaim peer);

  HandshakeClaim claim();
}
