package io.apexkv.kernel.route;

import io.apexkv.kernel.clients.Request;
import java.nio.ByteBuffer;

/** Dispatches a request again after it has waited: for local leadership, capacity, or a replica. */
public interface Retry {

  /** The frame begins at 0, and is valid during the call. */
  void again(Request waited, ByteBuffer frame, int length);
}
