package io.apexkv.kernel.store.wal;

/** Learns what became of the log. */
public interface WalListener {
  /** Everything staged up to the last submit is durable, in the log and in the superblock. */
  void batchDurable();

  /**
   * The log has the entries of a group up to this one no more; snapshots cover them.
   *
   * @param term the entry's
   */
  void forgotten(long group, long index, long term);

  /** The last entry of a group that no follower needs from this log; all if it does not lead. */
  default long replicatedIndex(long group) {
    return Long.MAX_VALUE;
  }
}
