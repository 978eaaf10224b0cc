package io.apexkv.kernel;

import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.transfer.TransferOwner;

/** Transfers as Raft and the snapshots of this node know them. */
final class SnapshotExchange implements TransferOwner {

  private final Kernel kernel;

  SnapshotExchange(Kernel kernel) {
    this.kernel = kernel;
  }

  @Override
  public boolean has(long group) {
    Group found = kernel.groups().find(group);
    return found != null && found.view().replica() != 0;
  }

  @Override
  public void servesPeer(long group, boolean isLast) {
    kernel.snapshots().keepForPeer(kernel.nowNanos(), group, isLast);
  }

  @Override
  public void servesClient(long group) {
    kernel.snapshots().keep(kernel.nowNanos(), group);
  }

  @Override
  public boolean lacks(long group, long index, long term) {
    return kernel.groups().lacks(group, index, term);
  }

  @Override
  public long reserve(long group) {
    return kernel.snapshots().reserve(group);
  }

  @Override
  public void release() {
    kernel.snapshots().release();
  }

  @Override
  public void arrived(SnapshotHeader header, long sequence) {
    if (!has(header.group())) {
      release(); // the group was dropped meanwhile
      return;
    }
    if (header.isRestored()) {
      kernel.groups().group(header.group()).recovery().restoredAt(header.index());
    }
    boolean isState =
        kernel
            .groups()
            .snapshotArrived(
                kernel.nowNanos(),
                header.group(),
                header.index(),
                header.term(),
                header.logTimeMillis(),
                header.configuration());
    kernel.snapshots().arrived(header, sequence, isState);
  }
}
