package io.apexkv.kernel.node;

import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.store.lsm.TableTransfers;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.TransferOwner;
import java.util.function.Supplier;

/** Connects snapshot transfers to this node's Raft groups and snapshots. */
final class SnapshotExchange implements TransferOwner {

  private final KernelClock clock;
  private final Wal wal;
  private final Snapshots snapshots;
  private final TableTransfers tables;
  private final LaggingPeers lags;
  private final Supplier<Groups> groups;

  /**
   * @param groups supplied lazily, because they depend on this object
   */
  SnapshotExchange(
      KernelClock clock,
      Wal wal,
      Snapshots snapshots,
      TableTransfers tables,
      LaggingPeers lags,
      Supplier<Groups> groups) {
    this.clock = clock;
    this.wal = wal;
    this.snapshots = snapshots;
    this.tables = tables;
    this.lags = lags;
    this.groups = groups;
  }

  @Override
  public boolean has(long group) {
    Group found = groups.get().find(group);
    return found != null && found.view().replica() != 0;
  }

  @Override
  public void servesPeer(long group, boolean isLast) {
    snapshots.keepForPeer(clock.nowNanos(), group, isLast);
    tables.hold(group);
  }

  @Override
  public long indexForLearner(long group) {
    return snapshots.indexForLearner(group);
  }

  @Override
  public long itemBytes(long group) {
    return snapshots.itemBytes(group);
  }

  @Override
  public boolean hasBeyond(long group, long index) {
    return snapshots.coversMoreThan(group, index);
  }

  @Override
  public void fetches(int peer, long group, long sequence, long offset, int bytes) {
    lags.fetches(peer, group, sequence, offset, bytes);
  }

  @Override
  public void servesClient(long group, long bytes) {
    snapshots.keep(clock.nowNanos(), group, bytes);
    tables.hold(group);
  }

  @Override
  public boolean lacks(long group, long index, long term) {
    return groups.get().lacks(group, index, term);
  }

  @Override
  public boolean isLogFull() {
    return wal.isFull() || wal.usedBytes() >= wal.budgetBytes();
  }

  @Override
  public int level() {
    return wal.notes().level();
  }

  @Override
  public boolean riseTo(int level) {
    return wal.notes().riseTo(level) && !wal.notes().isSavingFence();
  }

  @Override
  public long reserve(long group) {
    return snapshots.reserve(group);
  }

  @Override
  public void release() {
    snapshots.release();
  }

  @Override
  public TableTransfers tables() {
    return tables;
  }

  @Override
  public void tablesArrived(long group, LsmVersion runs) {
    tables.arrived(group, runs);
  }

  @Override
  public void arrived(SnapshotHeader header, long sequence) {
    if (!has(header.group())) {
      release(); // the group was dropped meanwhile
      return;
    }
    if (header.isRestored()) {
      groups.get().group(header.group()).recovery().restoredAt(header.index());
    }
    boolean isState =
        groups
            .get()
            .snapshotArrived(
                clock.nowNanos(),
                header.group(),
                header.index(),
                header.term(),
                header.logTimeMillis(),
                header.configuration());
    snapshots.arrived(header, sequence, isState);
  }
}
