package io.apexkv.kernel.route;

import io.apexkv.kernel.clients.Request;
import java.nio.ByteBuffer;

/** Handles a request again that has waited: to be led here, for room, or at a replica. */
public interface Retry {

  /** The frame begins at 0, and is valid during the call. */
  void again(Request waited, ByteBuffer frame, int length);
}
