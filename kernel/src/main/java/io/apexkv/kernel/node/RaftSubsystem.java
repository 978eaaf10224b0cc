package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.LaggingPeers;
import io.apexkv.kernel.raft.RaftListener;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.Transfers;

/** A node's Raft groups, connected to the log, to snapshot transfers and to peers. */
final class RaftSubsystem {

  final Outbox outbox;
  final LaggingPeers lags;
  final Transfers transfers;
  final LogAccess log;
  final Groups groups;

  RaftSubsystem(NodeContext node, StorageSubsystem storage, RaftListener listener, Halt halt) {
    Config config = node.config();
    TraceQueue traces = node.traces();
    Wal wal = storage.wal;
    outbox = new Outbox(config);
    lags = new LaggingPeers(config, outbox, traces, wal::bytesBehind);
    SnapshotExchange exchange =
        new SnapshotExchange(
            node.clock(), wal, storage.snapshots, storage.lsm.transfers(), lags, this::groups);
    transfers =
        new Transfers(
            config, storage.disk, wal, storage.snapshots.files(), outbox, traces, halt, exchange);
    log = new LogAccess(config, node.clock(), traces, wal, storage.diskWatch, this::groups);
    groups =
        new Groups(
            config, node.pools(), node.seed(), outbox, log, transfers, storage.diskWatch, listener);
  }

  private Groups groups() {
    return groups;
  }
}
