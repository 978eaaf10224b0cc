package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.cluster.Hosting;
import io.apexkv.kernel.cluster.Levels;
import io.apexkv.kernel.cluster.MapKeeper;
import io.apexkv.kernel.cluster.Membership;
import io.apexkv.kernel.cluster.PeerRejectionHandler;
import io.apexkv.kernel.cluster.RollbackGuard;
import io.apexkv.kernel.cluster.ServerLiveness;
import io.apexkv.kernel.cluster.ShutdownSequence;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.swim.Gossip;

/** Cluster membership: failure detection, replica placement, upgrades and rejected peers. */
final class ClusterSubsystem {

  final Gossip gossip;
  final Levels levels;
  final ServerLiveness liveness;
  final RollbackGuard rollbackGuard;
  final ShutdownSequence ending;
  final PeerRejectionHandler refusals;
  final MapKeeper keeper;
  final Membership membership;

  ClusterSubsystem(
      NodeContext node,
      StorageSubsystem storage,
      RaftSubsystem raft,
      ReplicaSubsystem replicas,
      int level,
      Halt halt) {
    Config config = node.config();
    KernelClock clock = node.clock();
    TraceQueue traces = node.traces();
    Wal wal = storage.wal;
    Outbox outbox = raft.outbox;
    Groups groups = raft.groups;
    MapService maps = replicas.maps;
    gossip = new Gossip(config.cluster(), config.node(), config.timing().gossip(), node.seed());
    levels = new Levels(config, level, traces, outbox);
    liveness =
        new ServerLiveness(
            config.node(),
            clock,
            groups,
            maps,
            replicas.keyspaces,
            gossip,
            storage.slabs,
            storage.diskWatch);
    rollbackGuard =
        new RollbackGuard(
            config, traces, wal, outbox, levels, maps, replicas.services::durableVersion);
    ending = new ShutdownSequence(clock, traces, groups, wal, rollbackGuard, halt);
    refusals =
        new PeerRejectionHandler(
            config, node.life(), traces, wal, maps, rollbackGuard, levels, ending);
    Hosting hosting =
        new Hosting(config, traces, groups, replicas.maker, wal, storage.snapshots, raft.transfers);
    keeper = new MapKeeper(config, clock, groups, outbox, maps, replicas.keyspaces, liveness);
    membership =
        new Membership(
            config,
            groups,
            wal,
            maps,
            replicas.users,
            gossip,
            rollbackGuard,
            levels,
            hosting,
            keeper);
  }

  void audit() {
    gossip.audit();
    rollbackGuard.audit();
    membership.audit();
  }
}
