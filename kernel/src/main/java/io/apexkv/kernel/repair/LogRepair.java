package io.apexkv.kernel.repair;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.raft.log.EntryRef;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.LogSalvage;
import io.apexkv.kernel.store.wal.Wal;

/**
 * Obtains snapshots that cover corrupt WAL entries, for a {@link LogSalvage}.
 *
 * <pre>
 *   the corrupt entries are     the group
 *   applied                     takes a snapshot, which followers that need them get
 *   not applied, not missed     waits until they are applied or truncated
 *   not applied, unreadable     discards its state, and fetches a peer's
 * </pre>
 */
public final class LogRepair {

  private final Groups groups;
  private final Wal wal;
  private final Snapshots snapshots;
  private final StateRepair stateRepair;
  private final RepairTracker repairs;
  private final long pauseNanos;

  /** The repair can progress while every group can cover its corrupt entries. */
  private final StallDetector stallDetector;

  private final EntryRef entry = new EntryRef();

  private long checkAtNanos = TimerQueue.NONE;

  public LogRepair(
      Timing timing,
      Groups groups,
      Wal wal,
      Snapshots snapshots,
      StateRepair stateRepair,
      RepairTracker repairs) {
    this.groups = groups;
    this.wal = wal;
    this.snapshots = snapshots;
    this.stateRepair = stateRepair;
    this.repairs = repairs;
    pauseNanos = timing.heartbeatNanos();
    stallDetector = new StallDetector(timing);
  }

  /** Runs after entries are applied and before the log is staged. */
  void flush(long nowNanos) {
    if (wal.salvage().isIdle()) {
      checkAtNanos = TimerQueue.NONE;
      return;
    }
    wal.leaveSpoiledFile();
    if (checkAtNanos == TimerQueue.NONE) {
      stallDetector.reset(nowNanos);
    } else if (nowNanos < checkAtNanos) {
      return;
    }
    checkAtNanos = nowNanos + pauseNanos;
    boolean advances = !snapshots.waitsForRoom() && !wal.isFull();
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      replaceUnreadable(groups.at(place));
      advances &= cover(groups.at(place));
    }
    wal.renewSpoiledFiles();
    if (stallDetector.isStuck(nowNanos, advances) && repairs.isOpen(DamagedPart.LOG, 0)) {
      repairs.stuck(DamagedPart.LOG, 0);
    }
  }

  long nextDeadlineNanos() {
    return checkAtNanos;
  }

  /** Returns false if the group waits for a majority. */
  private boolean cover(Group group) {
    GroupView view = group.view();
    long index = wal.lastSpoiledIndex(view.group());
    if (index > view.appliedIndex()) {
      return group.leaderNode() != 0;
    }
    if (index > 0) {
      snapshots.want(view.group(), index);
    }
    return true;
  }

  private void replaceUnreadable(Group group) {
    GroupView view = group.view();
    long id = view.group();
    long index = wal.salvage().unreadableIndex(id);
    if (index == 0) {
      return;
    }
    if (index < view.firstIndex()
        || index > view.durableIndex()
        || group.entryInTail(index, entry)) {
      wal.salvage().settled(id);
      group.visitAgain();
      return;
    }
    StateRepair.Source source = stateRepair.cover(DamagedPart.STATE, id, index);
    if (source == StateRepair.Source.MEMORY) {
      forgetIfSaved(group, index);
    } else {
      repairs.found(DamagedPart.STATE, id, null, 0);
      wal.salvage().settled(id);
    }
  }

  /** Raft drops the entry before the WAL does, because other groups may delay the WAL. */
  private void forgetIfSaved(Group group, long index) {
    GroupView view = group.view();
    SnapshotHeader newest = snapshots.newest(view.group());
    if (newest != null && newest.index() >= index) {
      long last = Math.min(newest.index(), view.durableIndex());
      Check.that(last >= index, "a snapshot covers the corrupt entry that is dropped", index);
      groups.forgetTo(view.group(), last, view.termAt(last));
      wal.salvage().settled(view.group());
      group.visitAgain();
    }
  }
}
