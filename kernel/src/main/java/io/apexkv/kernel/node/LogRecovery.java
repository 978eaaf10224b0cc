package io.apexkv.kernel.node;

import io.apexkv.kernel.BootId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.cluster.GroupFactory;
import io.apexkv.kernel.raft.GroupRecovery;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.LogStart;
import io.apexkv.kernel.repair.StateRepair;
import io.apexkv.kernel.store.io.Damage;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.superblock.Life;
import io.apexkv.kernel.store.wal.ParkedFileIndex;
import io.apexkv.kernel.store.wal.RecoverySink;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.wire.EntryCodec;
import java.nio.ByteBuffer;

/** Replays the WAL into the Raft groups at boot. */
final class LogRecovery implements RecoverySink {

  /** Receives the results of recovery. */
  interface Owner extends Halt {
    /** See {@link RecoverySink#superblockRead}. */
    void superblockRead(boolean hasUsers);

    void tornTailCut(long file, long offset);

    /** The groups have all that the log and the snapshots hold. */
    void recovered(long bootCounter, long entries);
  }

  private final Config config;
  private final KernelClock clock;
  private final GroupFactory maker;
  private final Snapshots snapshots;
  private final StateRepair stateRepair;
  private final Wal wal;
  private final LogParking parking;
  private final Owner owner;
  private final Groups groups;
  private final long seed;

  LogRecovery(
      Config config,
      long seed,
      KernelClock clock,
      Groups groups,
      GroupFactory maker,
      Snapshots snapshots,
      StateRepair stateRepair,
      Wal wal,
      LogParking parking,
      Owner owner) {
    this.config = config;
    this.seed = seed;
    this.clock = clock;
    this.groups = groups;
    this.maker = maker;
    this.snapshots = snapshots;
    this.stateRepair = stateRepair;
    this.wal = wal;
    this.parking = parking;
    this.owner = owner;
  }

  @Override
  public long firstBootId(long bootCounter) {
    return BootId.first(bootCounter, seed);
  }

  @Override
  public void files(ByteBuffer rows, int length, Runnable then) {
    snapshots.find(
        rows,
        length,
        () -> {
          for (SnapshotHeader newest : snapshots.found()) {
            maker.group(newest.group()).recovery().expectSnapshot(newest.index());
          }
          then.run();
        });
  }

  @Override
  public void superblockRead(boolean hasUsers) {
    owner.superblockRead(hasUsers);
  }

  @Override
  public long coveredIndex(long group) {
    SnapshotHeader newest = snapshots.newest(group);
    return newest == null ? 0 : newest.index();
  }

  @Override
  public long savedIndex(long group) {
    SnapshotHeader newest = snapshots.newest(group);
    return newest == null || newest.isFetched() ? 0 : newest.index();
  }

  @Override
  public void hardState(long group, long term, long votedFor) {
    groups.group(group).recovery().hardState(term, votedFor);
  }

  @Override
  public void life(long group, long life) {
    groups.group(group).become(Life.replica(life, config.firstReplica(group)));
  }

  @Override
  public void start(long group, long firstIndex, long termBefore) {
    maker.group(group).recovery().start(firstIndex, termBefore);
  }

  @Override
  public void truncate(long group, long fromIndex) {
    groups.group(group).recovery().truncate(fromIndex);
  }

  @Override
  public void entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    if (!groups.group(group).recovery().entries(count, buffer, offset)) {
      owner.halt(
          HaltReason.OUT_OF_MEMORY,
          "the log's tail does not fit into memory; give the node more memory");
    }
    if (EntryCodec.kind(buffer, offset) == EntryCodec.PLACEHOLDER) {
      stateRepair.holes().hadEntriesOf(group);
    }
  }

  @Override
  public void parkedHole(long group, long index) {
    groups.group(group).recovery().parkedHole(index);
  }

  @Override
  public void batchLost(FileId file, long offset) {
    stateRepair.holes().batchLost(file, offset);
  }

  @Override
  public void filled(long group, long firstIndex, int count, ByteBuffer buffer, int offset) {
    groups.group(group).recovery().filled(firstIndex, count, buffer, offset);
  }

  @Override
  public void parked(long group, ParkedFileIndex run) {
    GroupRecovery recovery = groups.group(group).recovery();
    run.backwards(recovery::parked);
    recovery.parkedFile(run.header().bytes(), run.logTimeMillis());
    for (ParkedFileIndex.Notable notable : run.notables().reversed()) {
      recovery.parkedEntry(notable.index(), notable.entry());
    }
  }

  @Override
  public void tornTailCut(long file, long offset) {
    owner.tornTailCut(file, offset);
  }

  @Override
  public void recovered(long bootCounter, long entries) {
    for (int group = 1; group <= config.groups(); group++) {
      if (groups.group(group).view().replica() == 0) {
        snapshots.forget(group); // a crash came before the files were deleted
      }
    }
    stateRepair.recovered();
    for (SnapshotHeader newest : snapshots.found()) {
      if (!groups.group(newest.group()).view().isStateLost()) {
        recovered(newest);
      }
    }
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      if (needsSnapshot(view) && snapshots.newest(view.group()) == null && !view.isStateLost()) {
        lostBeginning(view.group());
      }
    }

    if (stateRepair.holes().recovered()) {
      stateRepair.refill(); // no peer has the log of the local group
    }
    owner.recovered(bootCounter, entries);
  }

  /** The log of a restored group is empty until a boot has found its snapshot. */
  private boolean needsSnapshot(GroupView view) {
    boolean isFirst = view.replica() == config.firstReplica(view.group());
    return view.firstIndex() > 1 || (isFirst && wal.notes().wasRestored(view.group()));
  }

  private void recovered(SnapshotHeader newest) {
    long group = newest.group();
    long index = newest.index();
    long term = newest.term();
    if (newest.isRestored()) {
      groups.group(group).recovery().restoredAt(index);
    }
    LogStart start =
        groups.recoverSnapshot(group, index, term, newest.logTimeMillis(), newest.configuration());
    if (start == LogStart.VOID && (newest.isFetched() || wal.isDamaged())) {
      groups.group(group).recovery().beginningLost(); // it may begin behind a replaced entry
      groups.snapshotArrived(
          clock.nowNanos(), group, index, term, newest.logTimeMillis(), newest.configuration());
    } else if (start == LogStart.GAP) {
      lostBeginning(group);
    } else if (start != LogStart.STAYS) {
      lostEnd(newest);
    }
  }

  /** A parked file is lost; or the newest snapshot is, so that an older one or none counts. */
  private void lostBeginning(long group) {
    groups.group(group).recovery().beginningLost();
    if (!parking.repairsGap(group)) {
      stateRepair.discardState(DamagedPart.SNAPSHOT, group, 0);
      snapshots.files().lostNewest(group);
    }
  }

  /** A local snapshot gets its header only when the log is durable up to its index. */
  private void lostEnd(SnapshotHeader newest) {
    owner.halt(
        HaltReason.DAMAGE,
        "the log of group "
            + newest.group()
            + " ends at index "
            + groups.group(newest.group()).view().lastIndex()
            + ", but it was durable up to index "
            + newest.index()
            + ", of which there is a snapshot. "
            + Damage.ADVICE);
  }
}
