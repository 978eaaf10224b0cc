package io.apexkv.kernel.raft.log;

/** Reads entries that have left memory back from the write-ahead log, for a peer that lags. */
public interface LogReads {

  /**
   * Asks for entries from {@code index} on, at most {@code maxBytes} unless one is larger. The
   * answer comes as {@code Group.onLogRead}, in a later input, also if nothing could be read.
   *
   * @param peer the node that will be sent the entries: at most one read a peer and group is under
   *     way
   * @return false if no read could be begun now
   */
  boolean read(long group, long index, int maxBytes, int peer);

  /**
   * The same for a peer's holes. The answer comes as {@code Group.onWantedRead}. Logs that cannot
   * be damaged have no use for this.
   */
  default void readWanted(long group, long index, int maxBytes, int peer) {}
}
