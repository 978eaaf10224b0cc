package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.FileId;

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

  /**
   * A parked file is damaged.
   *
   * @param lastIndex of the entries that can't be read; 0 if the shared log still has them
   */
  default void parkedDamaged(FileId file, long offset, long lastIndex) {}

  /** The last such file of a group is deleted. */
  default void parkedRepaired(long group) {}

  /** The last entry of a group that no follower needs from this log; all if it does not lead. */
  default long replicatedIndex(long group) {
    return Long.MAX_VALUE;
  }
}
