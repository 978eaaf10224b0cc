package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.CorruptRange;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.peer.Outbox;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.repair.ConsistencyCheckScheduler;
import io.apexkv.kernel.repair.ConsistencyChecker;
import io.apexkv.kernel.repair.EpochAdvancer;
import io.apexkv.kernel.repair.LogHoleMonitor;
import io.apexkv.kernel.repair.LogLossRecovery;
import io.apexkv.kernel.repair.LogRepair;
import io.apexkv.kernel.repair.LostStateRecovery;
import io.apexkv.kernel.repair.QuorumBlockRepair;
import io.apexkv.kernel.repair.QuorumRebuild;
import io.apexkv.kernel.repair.RangeRepair;
import io.apexkv.kernel.repair.Salvages;
import io.apexkv.kernel.repair.ScrubScheduler;
import io.apexkv.kernel.repair.StateRepair;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.scrub.Scrubber;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.Transfers;
import java.util.ArrayList;
import java.util.List;

/** Detects corruption by scrubs and replica digests, and repairs it from peers. */
final class RepairSubsystem {

  final StateRepair stateRepair;
  final RangeRepair ranges;
  final QuorumBlockRepair copies;
  final Salvages salvages;
  final ScrubScheduler scrubs;
  final LogLossRecovery logDoubt;
  private final Wal wal;

  RepairSubsystem(
      NodeContext node, StorageSubsystem storage, RaftSubsystem raft, ReplicaSubsystem replicas) {
    Config config = node.config();
    KernelClock clock = node.clock();
    RepairTracker repairs = node.repairs();
    wal = storage.wal;
    Snapshots snapshots = storage.snapshots;
    Outbox outbox = raft.outbox;
    Transfers transfers = raft.transfers;
    Groups groups = raft.groups;
    MapService maps = replicas.maps;
    LostStateRecovery lostStates =
        new LostStateRecovery(config, clock, groups, snapshots, transfers, outbox, repairs);
    EpochAdvancer epochs = new EpochAdvancer(config, groups, maps, outbox);
    QuorumRebuild refill =
        new QuorumRebuild(
            config,
            clock,
            node.life(),
            storage.disk,
            wal,
            transfers,
            maps,
            replicas.keyspaces,
            epochs,
            repairs);
    LogHoleMonitor holes =
        new LogHoleMonitor(config.timing(), groups, wal, transfers, lostStates, repairs);
    stateRepair = new StateRepair(clock, groups, wal, snapshots, lostStates, refill, holes);
    copies =
        new QuorumBlockRepair(
            config.timing(),
            node.life(),
            groups,
            storage.lsm,
            snapshots,
            maps,
            replicas.keyspaces,
            epochs,
            stateRepair,
            repairs);
    ranges =
        new RangeRepair(config, groups, maps, storage.lsm, outbox, stateRepair, transfers, repairs);
    ConsistencyCheckScheduler passes =
        new ConsistencyCheckScheduler(config, clock, replicas.services);
    scrubs =
        new ScrubScheduler(
            clock,
            new Scrubber(config, storage.disk, wal, snapshots.files(), storage.lsm, repairs),
            new LogRepair(config.timing(), groups, wal, snapshots, stateRepair, repairs),
            passes,
            new ConsistencyChecker(config, groups, outbox, stateRepair, repairs, passes));
    replicas.services.onCheck(scrubs.digests());
    salvages =
        new Salvages(
            config.timing(),
            clock,
            groups,
            storage.lsm,
            snapshots,
            replicas.services,
            transfers,
            stateRepair);
    replicas.services.onSalvage(salvages);
    lostStates.observe(ranges);
    lostStates.observe(salvages);
    logDoubt = new LogLossRecovery(config, groups, wal, repairs, stateRepair, maps);
  }

  /** Runs after entries are applied and before the log is staged, except during shutdown. */
  void flush(long nowNanos) {
    scrubs.flush(nowNanos);
    copies.flush(nowNanos);
    ranges.flush(nowNanos);
    salvages.flush(nowNanos);
    stateRepair.flush(nowNanos);
  }

  long nextDeadlineNanos() {
    long deadline = Math.min(scrubs.nextDeadlineNanos(), copies.nextDeadlineNanos());
    deadline =
        Math.min(deadline, Math.min(ranges.nextDeadlineNanos(), salvages.nextDeadlineNanos()));
    return Math.min(deadline, stateRepair.nextDeadlineNanos());
  }

  /** The corrupt ranges of all local replicas and quorum copies. */
  List<CorruptRange> corruptRanges() {
    List<CorruptRange> all = new ArrayList<>(salvages.ranges());
    all.addAll(copies.gaps());
    all.addAll(copies.ranges());
    return all;
  }
}
