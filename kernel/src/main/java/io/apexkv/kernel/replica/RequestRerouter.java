package io.apexkv.kernel.replica;

import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.clients.Request;
import java.nio.ByteBuffer;

/**
 * Takes over a deposed leader's requests, for clients that expect the node to find the next leader.
 */
public interface RequestRerouter {

  /**
   * Takes over a request that this node admitted as leader. Called in admission order, and followed
   * by {@link #recall}.
   *
   * @param read the request if it is a read, from the buffer's beginning to its limit; else null
   */
  void adopt(Request request, long group, @Nullable ByteBuffer read);

  /** Reports that no more answers will come from the group's former leader. */
  void recall(long group);
}
