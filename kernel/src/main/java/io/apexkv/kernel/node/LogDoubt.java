package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.wal.Loss;
import io.apexkv.kernel.store.wal.SuperblockNotes;
import io.apexkv.kernel.store.wal.Wal;

/**
 * What a node does if its log may lack entries that it had acknowledged. It puts its replicas in
 * doubt, and the superblock keeps that until each of them has the entries back.
 *
 * <p>A damaged log is cut only when a leader is heard, or an operator has accepted the loss. Until
 * then its bytes may be the only copy, and a cut would be of no use.
 */
final class LogDoubt {

  /** A repair is stuck if a group has had no leader for so many election timeouts. */
  private static final int STUCK_TIMEOUTS = 10;

  private final Groups groups;
  private final Wal wal;
  private final Repairs repairs;
  private final Runnable refillCopies;
  private final long stuckNanos;

  /** Up to which the log of group 0 was known to be committed at the boot. */
  private long mapCommitIndex;

  /** Whether a boot may still find the replicas in doubt from damage. */
  private boolean isDamaged;

  /** When each replica in doubt last had a leader. */
  private long ledNanos;

  /**
   * @param refillCopies is told before the local group loses entries
   */
  LogDoubt(Config config, Groups groups, Wal wal, Repairs repairs, Runnable refillCopies) {
    this.groups = groups;
    this.wal = wal;
    this.repairs = repairs;
    this.refillCopies = refillCopies;
    stuckNanos = STUCK_TIMEOUTS * config.timing().electionTimeoutNanos();
  }

  /** The groups have what the disk holds, and take no part yet. */
  void recovered(long nowNanos) {
    ledNanos = nowNanos;
    Group ofMap = groups.find(ClusterMap.GROUP);
    if (ofMap != null) {
      mapCommitIndex = mapCommitIndex(ofMap.view());
      ofMap.recovery().committed(mapCommitIndex);
    }
    isDamaged = wal.isDamaged();
    if (isDamaged) {
      Loss loss = wal.loss();
      repairs.found(
          DamagedPart.LOG, 0, loss == null ? null : loss.file(), loss == null ? 0 : loss.offset());
      groups.recoverDamaged();
    }
    if (wal.notes().isInDoubt()) {
      groups.recoverInDoubt();
    }
  }

  /** The lost part of a log may have replaced entries. Those of the right term are sure. */
  private long mapCommitIndex(GroupView ofMap) {
    SuperblockNotes notes = wal.notes();
    long index = Math.min(notes.mapCommitIndex(), ofMap.lastIndex());
    return !wal.isHeld() || ofMap.termAt(index) == notes.mapCommitTerm() ? index : 0;
  }

  /** Part of each flush, before the log is staged. */
  void flush(long nowNanos) {
    if (!isDamaged) {
      return;
    }
    if (!repairs.isOpen(DamagedPart.LOG, 0)) {
      repairs.found(DamagedPart.LOG, 0, null, 0); // a scrub has repaired the same file
    }
    boolean isAnyInDoubt = groups.isAny(GroupView::isInDoubt);
    if (wal.awaitsCut() && (!isAnyInDoubt || groups.isAny(LogDoubt::canBeRefilled))) {
      refillCopies.run();
      wal.cut(mapCommitIndex);
    } else if (!isAnyInDoubt
        && !wal.isHeld()
        && wal.idle()) { // so the disk has all that was staged
      isDamaged = !wal.notes().endDamage();
      if (!isDamaged) {
        repairs.repaired(DamagedPart.LOG, 0);
      }
    } else if (!groups.isAny(view -> view.isInDoubt() && view.leaderReplica() == 0)) {
      ledNanos = nowNanos;
    } else if (nowNanos - ledNanos >= stuckNanos) {
      repairs.stuck(DamagedPart.LOG, 0);
    }
  }

  /** Without a leader, only a refounding gives a group entries. */
  private static boolean canBeRefilled(GroupView view) {
    return view.leaderReplica() != 0 || view.lastIndex() > view.durableIndex();
  }
}
