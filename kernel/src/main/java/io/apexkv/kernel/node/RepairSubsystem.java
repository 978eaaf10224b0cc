package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.repair.CheckPasses;
import io.apexkv.kernel.repair.Digests;
import io.apexkv.kernel.repair.Healing;
import io.apexkv.kernel.repair.HoleWatch;
import io.apexkv.kernel.repair.LogDoubt;
import io.apexkv.kernel.repair.LogMending;
import io.apexkv.kernel.repair.LostStates;
import io.apexkv.kernel.repair.NewEpochs;
import io.apexkv.kernel.repair.Refill;
import io.apexkv.kernel.repair.Scrubs;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.scrub.Scrubber;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Halt;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.Transfers;

/** Detects corruption by scrubs and replica digests, and repairs it from peers. */
final class RepairSubsystem {

  final Healing healing;
  final Scrubs scrubs;
  final LogDoubt logDoubt;

  RepairSubsystem(
      NodeContext node,
      StorageSubsystem storage,
      RaftSubsystem raft,
      ReplicaSubsystem replicas,
      Halt halt) {
    Config config = node.config();
    KernelClock clock = node.clock();
    Repairs repairs = node.repairs();
    Wal wal = storage.wal;
    Snapshots snapshots = storage.snapshots;
    Outbox outbox = raft.outbox;
    Transfers transfers = raft.transfers;
    Groups groups = raft.groups;
    MapService maps = replicas.maps;
    LostStates lostStates =
        new LostStates(config, clock, groups, snapshots, transfers, outbox, repairs);
    NewEpochs epochs = new NewEpochs(config, groups, maps, outbox);
    Refill refill =
        new Refill(
            config, clock, node.life(), wal, transfers, maps, replicas.keyspaces, epochs, repairs);
    HoleWatch holes = new HoleWatch(config.timing(), groups, wal, transfers, lostStates, repairs);
    healing = new Healing(clock, groups, wal, snapshots, lostStates, refill, holes, repairs);
    CheckPasses passes = new CheckPasses(config, clock, replicas.services, maps);
    scrubs =
        new Scrubs(
            clock,
            new Scrubber(config, storage.disk, wal, snapshots.files(), storage.tiers, repairs),
            new LogMending(config.timing(), groups, wal, snapshots, healing, repairs, halt),
            passes,
            new Digests(config, groups, outbox, healing, repairs, passes));
    replicas.services.onCheck(scrubs.digests());
    logDoubt = new LogDoubt(config, groups, wal, repairs, healing::refill);
  }
}
