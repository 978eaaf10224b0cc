package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Request;
import java.nio.ByteBuffer;

/** Takes over the requests of a deposed leader whose clients expect it to find the next one. */
public interface Heirs {

  /**
   * Takes over a request that this node has admitted as the leader. They come in the order in which
   * they were admitted, and then {@link #recall} does.
   *
   * @param read the request if it is a read, from the buffer's beginning to its limit; else null
   */
  void adopt(Request request, long group, @Nullable ByteBuffer read);

  /** Nothing more comes from the leader to which a group's requests went. */
  void recall(long group);
}
