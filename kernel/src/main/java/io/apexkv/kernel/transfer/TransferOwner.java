package io.apexkv.kernel.transfer;

import io.apexkv.kernel.store.lsm.TableTransfers;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;

/** What the node around transfers knows and does. */
public interface TransferOwner {

  /** Whether this node has a replica of a group. */
  boolean has(long group);

  /** A client asks for a piece of a group's newest snapshot, so that should stay for a while. */
  void servesClient(long group, long bytes);

  /** The same for a peer, which asks for the last piece or for an earlier one. */
  void servesPeer(long group, boolean isLast);

  /** See {@link io.apexkv.kernel.raft.SnapshotTransfer#hasBeyond}. */
  default boolean hasBeyond(long group, long index) {
    return false;
  }

  /** A peer asks for a piece before the last one, of the snapshot with this sequence. */
  default void fetches(int peer, long group, long sequence, long offset, int bytes) {}

  /** Whether a replica here needs the state after an entry. */
  boolean lacks(long group, long index, long term);

  /** Whether the log waits for snapshots. A group can't be saved while its file is reserved. */
  default boolean isLogFull() {
    return false;
  }

  /** The highest cluster level whose data this node's snapshots and tables may have. */
  int level();

  /** A snapshot of this level is offered. Returns whether the directory may hold it already. */
  boolean riseTo(int level);

  /**
   * Reserves a group's next snapshot file, until {@link #release} or {@link #arrived}.
   *
   * @return what to stamp the snapshot with, or 0 if the file is in use
   */
  long reserve(long group);

  /** The fetch has ended without a result. */
  void release();

  /** This node's tables; asked for only if a snapshot names any, or somebody fetches one. */
  default TableTransfers tables() {
    throw new UnsupportedOperationException("this node has no tables");
  }

  /** The snapshot that arrives next names these tables, which are whole and durable. */
  default void tablesArrived(long group, LsmVersion runs) {}

  /** The snapshot is whole and durable. */
  void arrived(SnapshotHeader header, long sequence);

  /** See {@link io.apexkv.kernel.raft.SnapshotTransfer#indexForLearner}. */
  default long indexForLearner(long group) {
    return 0;
  }

  /** See {@link io.apexkv.kernel.raft.SnapshotTransfer#itemBytes}. */
  default long itemBytes(long group) {
    return 0;
  }
}
