package io.apexkv.kernel;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.LogStart;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.wal.Damage;
import io.apexkv.kernel.store.wal.Life;
import io.apexkv.kernel.store.wal.RecoverySink;
import java.nio.ByteBuffer;

/** At boot: what the log holds, given to Raft's groups. */
final class LogRecovery implements RecoverySink {

  private final Kernel kernel;
  private final Groups groups;
  private final long seed;

  LogRecovery(Kernel kernel, Groups groups, long seed) {
    this.kernel = kernel;
    this.groups = groups;
    this.seed = seed;
  }

  @Override
  public long firstBootId(long bootCounter) {
    return BootId.first(bootCounter, seed);
  }

  private int place(long group) {
    return kernel.group(group).place();
  }

  @Override
  public void files(ByteBuffer rows, int length, Runnable then) {
    kernel
        .snapshots()
        .find(
            rows,
            length,
            () -> {
              for (SnapshotHeader newest : kernel.snapshots().found()) {
                int place = place(newest.group());
                long bytes = newest.payloadBytes();
                kernel.service().replayOrder().snapshot(place, newest.index(), bytes);
                groups.at(place).recovery().expectSnapshot(newest.index());
              }
              then.run();
            });
  }

  @Override
  public long coveredIndex(long group) {
    SnapshotHeader newest = kernel.snapshots().newest(group);
    return newest == null ? 0 : newest.index();
  }

  @Override
  public void hardState(long group, long term, long votedFor) {
    groups.recoverHardState(group, term, votedFor);
  }

  @Override
  public void life(long group, long life) {
    groups.group(group).become(Life.replica(life, kernel.config().firstReplica(group)));
  }

  @Override
  public void start(long group, long firstIndex, long termBefore) {
    kernel.service().replayOrder().begins(place(group), firstIndex);
    groups.recoverStart(group, firstIndex, termBefore);
  }

  @Override
  public void truncate(long group, long fromIndex) {
    groups.recoverTruncate(group, fromIndex);
    kernel.service().replayOrder().truncate(place(group), fromIndex);
  }

  @Override
  public void entries(
      long group, long firstIndex, int count, ByteBuffer buffer, int offset, int length) {
    if (!groups.recoverEntries(group, count, buffer, offset)) {
      kernel.halt(
          HaltReason.OUT_OF_MEMORY,
          "the log's tail does not fit into memory; give the node more memory");
    }
    kernel.service().replayOrder().entries(place(group), firstIndex + count - 1, length);
  }

  @Override
  public void tornTailCut(long file, long offset) {
    kernel.traces().add(Trace.TORN_TAIL_CUT, 0, file, offset);
  }

  @Override
  public void recovered(long bootCounter, long entries) {
    for (int group = 1; group <= kernel.config().groups(); group++) {
      if (groups.group(group).view().replica() == 0) {
        kernel.snapshots().forget(group); // a crash came before the files were deleted
        kernel.service().replayOrder().remove(place(group));
      }
    }
    for (SnapshotHeader newest : kernel.snapshots().found()) {
      recovered(newest);
    }
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      if (view.firstIndex() > 1 && kernel.snapshots().newest(view.group()) == null) {
        lostBeginning(view.group(), view.firstIndex());
      }
    }
    if (kernel.hasMapGroup()) {
      groups.group(ClusterMap.GROUP).recovery().committed(kernel.wal().notes().mapCommitIndex());
    }
    kernel.recovered(bootCounter, entries);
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
    if (start == LogStart.VOID && newest.isFetched()) {
      groups.snapshotArrived(
          kernel.nowNanos(), group, index, term, newest.logTimeMillis(), newest.configuration());
      kernel.service().replayOrder().begins(place(group), index + 1);
    } else if (start == LogStart.GAP) {
      lostBeginning(group, groups.group(group).view().firstIndex());
    } else if (start != LogStart.STAYS) {
      lostEnd(newest);
    }
  }

  private void lostBeginning(long group, long firstIndex) {
    kernel.halt(
        HaltReason.DAMAGE,
        "the log of group "
            + group
            + " begins at index "
            + firstIndex
            + ", but there is no snapshot of what was before. "
            + Damage.ADVICE);
  }

  /** An own snapshot gets its header only when the log is durable up to its index. */
  private void lostEnd(SnapshotHeader newest) {
    kernel.halt(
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
