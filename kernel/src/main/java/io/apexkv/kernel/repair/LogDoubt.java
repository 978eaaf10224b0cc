package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.RepairHope;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.wal.LogLoss;
import io.apexkv.kernel.store.wal.RecoveredGroups;
import io.apexkv.kernel.store.wal.SuperblockNotes;
import io.apexkv.kernel.store.wal.Wal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What a node does if its log may lack entries that it had acknowledged. It puts its replicas in
 * doubt, and the superblock keeps that for each of them until it has the entries back.
 *
 * <p>A damaged log is cut only when a leader is heard, or an operator has accepted the loss. Until
 * then its bytes may be the only copy, and a cut would be of no use.
 */
public final class LogDoubt {

  private final Groups groups;
  private final Wal wal;
  private final Repairs repairs;
  private final Runnable refillCopies;

  /** There is hope while each replica in doubt has a leader. */
  private final RepairHope hope;

  /** Up to which the log of group 0 was known to be committed at the boot. */
  private long mapCommitIndex;

  /** Null unless a boot may still find replicas in doubt from damage. */
  private Repairs.@Nullable Row damage;

  /** The groups that this boot has saved as free of doubt. */
  private final BitSet saved = new BitSet();

  /**
   * @param refillCopies is told before the local group loses entries
   */
  public LogDoubt(Config config, Groups groups, Wal wal, Repairs repairs, Runnable refillCopies) {
    this.groups = groups;
    this.wal = wal;
    this.repairs = repairs;
    this.refillCopies = refillCopies;
    hope = new RepairHope(config.timing());
  }

  /** The groups have what the disk holds, and take no part yet. */
  public void recovered(long nowNanos) {
    hope.renew(nowNanos);
    Group ofMap = groups.find(ClusterMap.GROUP);
    if (ofMap != null) {
      mapCommitIndex = mapCommitIndex(ofMap.view());
      ofMap.recovery().committed(mapCommitIndex);
    }
    RecoveredGroups ended = wal.notes().endedDoubts();
    LogLoss loss = wal.loss();
    if (loss != null) {
      damage = repairs.own(DamagedPart.LOG, 0, loss.file(), loss.offset());
      groups.recoverDamaged(List.of());
    } else if (wal.isDamaged()) {
      damage = repairs.own(DamagedPart.LOG, 0, null, 0);
      groups.recoverDamaged(ended.ofDamage());
    }
    if (wal.notes().isInDoubt()) {
      groups.recoverInDoubt(ended.ofCrash());
    }
  }

  /** The lost part of a log may have replaced entries. Those of the right term are sure. */
  private long mapCommitIndex(GroupView ofMap) {
    SuperblockNotes notes = wal.notes();
    long index = Math.min(notes.mapCommitIndex(), ofMap.lastIndex());
    return !wal.isHeld() || ofMap.termAt(index) == notes.mapCommitTerm() ? index : 0;
  }

  /** Part of each flush, before the log is staged. */
  public void flush(long nowNanos) {
    if (damage == null && !wal.notes().isInDoubt()) {
      return;
    }
    boolean isAnyInDoubt = groups.isAny(GroupView::isInDoubt);
    boolean isAllDurable = !wal.isHeld() && wal.idle();
    if (isAnyInDoubt && isAllDurable && wal.notes().isAtLevel2()) {
      saveEndedDoubts();
    }
    if (damage == null) {
      return;
    }
    if (wal.awaitsCut() && (!isAnyInDoubt || groups.isAny(LogDoubt::canBeRefilled))) {
      refillCopies.run();
      wal.cut(mapCommitIndex);
    } else if (!isAnyInDoubt && isAllDurable) {
      if (wal.notes().endDamage()) {
        damage.repaired();
        damage = null;
      }
    } else if (hope.isGone(nowNanos, !groups.isAny(LogDoubt::lacksLeader))) {
      damage.stuck();
    }
  }

  /** Without this, one group that is stuck would put all others in doubt at each boot. */
  private void saveEndedDoubts() {
    List<Long> ended = new ArrayList<>();
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      boolean isHit =
          Config.isPartition(view.group()) || (damage != null && view.group() == ClusterMap.GROUP);
      if (isHit && view.replica() != 0 && !view.isInDoubt() && !saved.get((int) view.group())) {
        saved.set((int) view.group());
        ended.add(view.group());
      }
    }
    if (!ended.isEmpty()) {
      wal.notes().endDoubts(ended);
    }
  }

  private static boolean lacksLeader(GroupView view) {
    return view.isInDoubt() && view.leaderReplica() == 0;
  }

  /** Without a leader, only a refounding gives a group entries. */
  private static boolean canBeRefilled(GroupView view) {
    return view.leaderReplica() != 0 || view.lastIndex() > view.durableIndex();
  }
}
