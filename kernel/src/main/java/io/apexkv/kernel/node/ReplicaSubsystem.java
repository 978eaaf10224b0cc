package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Limits;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.backup.WritePause;
import io.apexkv.kernel.cluster.GroupFactory;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.replica.ApplyScheduler;
import io.apexkv.kernel.replica.GroupServices;
import io.apexkv.kernel.replica.Histories;
import io.apexkv.kernel.replica.KeyspaceService;
import io.apexkv.kernel.replica.LogThrottle;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.replica.ProposalGate;
import io.apexkv.kernel.replica.UserService;
import io.apexkv.kernel.replica.WriteBudgets;
import io.apexkv.kernel.store.EngineFactory;
import io.apexkv.kernel.store.Slabs;

/**
 * The state machines of a node's groups: partitions, the cluster map, users and quorum keyspaces.
 */
final class ReplicaSubsystem {

  final LogThrottle pace;
  final WritePause pause = new WritePause();
  final ApplyScheduler appliers;
  final Histories histories;
  final GroupServices services;
  final MapService maps;
  final UserService users;
  final KeyspaceService keyspaces;
  final GroupFactory maker;

  ReplicaSubsystem(
      NodeContext node,
      StorageSubsystem storage,
      RaftSubsystem raft,
      ClientSubsystem clients,
      EngineFactory engines) {
    Config config = node.config();
    KernelClock clock = node.clock();
    Lifecycle life = node.life();
    TraceQueue traces = node.traces();
    Slabs slabs = storage.slabs;
    Outbox outbox = raft.outbox;
    Limits limits = config.limits();
    WriteBudgets budgets =
        new WriteBudgets(limits, node.pools(), traces, raft.log, storage.snapshots, raft.lags);
    pace = budgets.pace();
    ProposalGate.Factory gates =
        new ProposalGate.Factory(config, clock, life, slabs, budgets, pause);
    appliers =
        new ApplyScheduler(clock, raft.groups, raft.log, storage.snapshots, slabs, config.knobs());
    histories = new Histories(config, clock, node.pools().memory(), clients.link, outbox);
    services =
        new GroupServices(
            config,
            clock,
            traces,
            slabs,
            gates,
            appliers,
            histories,
            clients.admission,
            clients.answers,
            clients.forwards);
    maps = new MapService(config, clock, life, traces, outbox, services);
    users = new UserService(services, maps, clock, config.timing());
    keyspaces =
        new KeyspaceService(
            config, clock, life, traces, outbox, clients.kept, clients.scratch, services, maps);
    maker =
        new GroupFactory(
            limits,
            node.seed(),
            clock,
            slabs,
            engines,
            storage.lsm,
            raft.groups,
            services,
            keyspaces);
  }

  void audit() {
    services.audit();
    maps.audit();
    users.fence().audit();
  }
}
