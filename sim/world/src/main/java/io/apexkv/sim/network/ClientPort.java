package io.apexkv.sim.network;

import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;

/** What the network tells a client. */
public interface ClientPort {

  /** Whom the host finds at the end of its next connection; null for a client without a login. */
  default @Nullable Principal principal() {
    return null;
  }

  /** The connection can be used. */
  void connected(ClientConnection connection);

  /** The connection was refused, could not be made, or is lost. */
  void disconnected(ClientConnection connection);

  /** On a link with a bandwidth, {@link Wire#SEGMENT_BYTES} more have been sent or received. */
  default void progressed(ClientConnection connection, boolean isUpload) {}

  /** A whole frame has come. */
  void received(ClientConnection connection, byte[] frame);
}
