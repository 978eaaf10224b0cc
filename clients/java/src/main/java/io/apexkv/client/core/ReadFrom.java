package io.apexkv.client.core;

import io.apexkv.kernel.wire.ClientFrame;

/**
 * Who answers a read. Except for {@link #LEADER}, the client sends reads to its seeds, in turn. So
 * name the nearest server to save time, or all servers to spread the load. If a seed can't answer,
 * another node does.
 */
public enum ReadFrom {

  /** The leader of the key's group. The read is linearizable. This is the default. */
  LEADER(0),

  /**
   * Any replica, after it has asked the leader how far the log is committed. The read is
   * linearizable.
   */
  ANY_REPLICA(ClientFrame.FLAG_REPLICA),

  /**
   * Any voting replica, at once, also if there is no leader. The read is <em>not</em> linearizable:
   * the value may be of any age, and older than one that was read before.
   */
  STALE(ClientFrame.FLAG_STALE);

  private final int flag;

  ReadFrom(int flag) {
    this.flag = flag;
  }

  /** What a request's header says for it. */
  int flag() {
    return flag;
  }
}
