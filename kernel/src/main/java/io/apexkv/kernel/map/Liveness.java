package io.apexkv.kernel.map;

/** How a server seems to the leader of group 0. It is an opinion, and never changes a quorum. */
public enum Liveness {
  /** It answers, and has room. */
  READY,

  /** It answers, but is short of memory or disk space. It gets no more replicas. */
  FULL,

  /** It does not answer now, or has not been heard yet. It neither gets nor loses replicas. */
  SILENT,

  /**
   * It has been silent for {@link ClusterMap.Policy#deadAfterMillis}. If gossip works, it says so
   * too.
   */
  DEAD;

  /** Tells how each server seems. */
  public interface Seen {
    Liveness of(int server);

    /** Whether a server that leaves may still keep hints of a quorum keyspace. Then it stays. */
    default boolean mayHaveHints(int server) {
      return false;
    }
  }

  public boolean answers() {
    return this == READY || this == FULL;
  }
}
