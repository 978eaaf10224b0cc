package io.apexkv.kernel.repair;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.RepairHope;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.raft.EntryRef;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.snapshot.SnapshotHeader;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.Damage;
import io.apexkv.kernel.store.wal.Halt;
import io.apexkv.kernel.store.wal.LogSalvage;
import io.apexkv.kernel.store.wal.Wal;

/**
 * The groups' part of a {@link LogSalvage}: it gets snapshots that cover what is damaged.
 *
 * <pre>
 *   the damaged entries are     the group
 *   applied                     is saved; followers that need them get that snapshot
 *   not applied, not missed     waits until they are applied or cut off
 *   not applied, unreadable     gives up its state, and fetches a peer's
 * </pre>
 */
public final class LogMending {

  private final Groups groups;
  private final Wal wal;
  private final Snapshots snapshots;
  private final Healing healing;
  private final Repairs repairs;
  private final Halt halt;
  private final long pauseNanos;

  /** There is hope while all groups can cover their part. */
  private final RepairHope hope;

  private final EntryRef entry = new EntryRef();

  private long lookAtNanos = TimerQueue.NONE;

  public LogMending(
      Timing timing,
      Groups groups,
      Wal wal,
      Snapshots snapshots,
      Healing healing,
      Repairs repairs,
      Halt halt) {
    this.groups = groups;
    this.wal = wal;
    this.snapshots = snapshots;
    this.healing = healing;
    this.repairs = repairs;
    this.halt = halt;
    pauseNanos = timing.heartbeatNanos();
    hope = new RepairHope(timing);
  }

  /** Entries were applied, and the log is not staged yet. */
  void flush(long nowNanos) {
    if (wal.salvage().isIdle()) {
      lookAtNanos = TimerQueue.NONE;
      return;
    }
    wal.leaveSpoiledFile();
    if (lookAtNanos == TimerQueue.NONE) {
      hope.renew(nowNanos);
    } else if (nowNanos < lookAtNanos) {
      return;
    }
    lookAtNanos = nowNanos + pauseNanos;
    boolean advances = !snapshots.waitsForRoom() && !wal.isFull();
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      replaceUnreadable(groups.at(place));
      advances &= cover(groups.at(place));
    }
    wal.renewSpoiledFiles();
    if (hope.isGone(nowNanos, advances) && repairs.isOpen(DamagedPart.LOG, 0)) {
      repairs.stuck(DamagedPart.LOG, 0);
    }
  }

  long nextDeadlineNanos() {
    return lookAtNanos;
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
    Healing.Source source = healing.cover(DamagedPart.STATE, id, index);
    if (source == Healing.Source.MEMORY) {
      forgetIfSaved(group, index);
    } else {
      repairs.found(DamagedPart.STATE, id, null, 0);
      if (source == Healing.Source.NONE) {
        String what = "entry " + index + " of group " + id + " was durable, and can't be read";
        halt.halt(HaltReason.DAMAGE, what + " from the log any more. " + Damage.ADVICE);
      }
      wal.salvage().settled(id);
    }
  }

  /** Raft forgets the entry before the log does, which other groups may delay. */
  private void forgetIfSaved(Group group, long index) {
    GroupView view = group.view();
    SnapshotHeader newest = snapshots.newest(view.group());
    if (newest != null && newest.index() >= index) {
      long last = Math.min(newest.index(), view.durableIndex());
      groups.forgetTo(view.group(), last, view.termAt(last));
      wal.salvage().settled(view.group());
      group.visitAgain();
    }
  }
}
