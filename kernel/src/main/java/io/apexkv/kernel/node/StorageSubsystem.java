package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.Slabs;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.store.wal.WalListener;
import java.util.function.Supplier;

/** A node's memory and files: the write-ahead log, snapshots, the LSM tree and disk space. */
final class StorageSubsystem {

  final Slabs slabs;
  final Disk disk;
  final Wal wal;
  final Snapshots snapshots;
  final LsmStore lsm;
  final DiskWatch diskWatch;
  final DiskSpaceManager diskSpace;

  StorageSubsystem(NodeContext node, Supplier<Groups> raftGroups, Listener listener) {
    Config config = node.config();
    TraceQueue traces = node.traces();
    RepairTracker repairs = node.repairs();
    slabs = new Slabs(config.memory(), node.pools().valueChunks(), node.pools().reservedBytes());
    disk = new Disk();
    wal = new Wal(config, disk, listener, repairs, listener);
    snapshots = new Snapshots(config, disk, wal, traces, repairs, listener, listener);
    DiskBudget plan = new DiskBudget(config.limits());
    diskSpace =
        new DiskSpaceManager(
            config, node.life(), plan, disk, wal, snapshots, raftGroups, this::lsm, listener);
    snapshots.files().getRoomFrom(diskSpace);
    lsm =
        new LsmStore(
            config,
            node.seed(),
            node.clock(),
            disk,
            slabs,
            snapshots,
            diskSpace,
            traces,
            repairs,
            listener);
    snapshots.keepTablesIn(lsm);
    diskWatch =
        new DiskWatch(
            config.limits(), plan, diskSpace, node.life(), traces, wal, snapshots, raftGroups);
  }

  private LsmStore lsm() {
    return lsm;
  }

  void audit() {
    slabs.audit();
    disk.audit();
    wal.audit();
    snapshots.audit();
    lsm.audit();
    diskSpace.audit();
  }

  long nextDeadlineNanos(long nowNanos) {
    long deadline = Math.min(snapshots.nextDeadlineNanos(nowNanos), lsm.nextDeadlineNanos());
    return Math.min(deadline, Math.min(diskWatch.nextDeadlineNanos(), wal.nextDeadlineNanos()));
  }

  /** Receives the storage events that other subsystems act on. */
  interface Listener extends Halt, WalListener, Snapshots.Losses {}
}
