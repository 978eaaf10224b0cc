package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.replica.MapService;
import io.apexkv.kernel.store.superblock.RecoveredGroups;
import io.apexkv.kernel.store.superblock.SuperblockNotes;
import io.apexkv.kernel.store.wal.LogLoss;
import io.apexkv.kernel.store.wal.Wal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Recovers from a log that may lack acknowledged entries. The node marks its replicas as <em>in
 * doubt</em>, and the superblock keeps each mark until the replica has the entries back.
 *
 * <p>A corrupt log is truncated only when a leader is reachable, or an operator has accepted the
 * loss. Until then its bytes may be the only copy, and truncation would not help.
 */
public final class LogLossRecovery {

  private final Groups groups;
  private final Wal wal;
  private final RepairTracker repairs;
  private final StateRepair states;
  private final MapService maps;
  private final long mapTimeoutNanos;
  private long recoveredAtNanos;

  /** The repair can progress while each replica in doubt has a leader. */
  private final StallDetector stallDetector;

  /** The known commit index of group 0 at boot. */
  private long mapCommitIndex;

  /** Null unless a boot may still find replicas in doubt from damage. */
  private RepairTracker.@Nullable Row damage;

  /** The groups that this boot has saved as free of doubt. */
  private final BitSet saved = new BitSet();

  public LogLossRecovery(
      Config config,
      Groups groups,
      Wal wal,
      RepairTracker repairs,
      StateRepair states,
      MapService maps) {
    this.groups = groups;
    this.wal = wal;
    this.repairs = repairs;
    this.states = states;
    this.maps = maps;
    mapTimeoutNanos = config.timing().electionTimeoutNanos();
    stallDetector = new StallDetector(config.timing());
  }

  /** Called when the groups have recovered from disk, before they take part in Raft. */
  public void recovered(long nowNanos) {
    stallDetector.reset(nowNanos);
    recoveredAtNanos = nowNanos;
    Group ofMap = groups.group(ClusterMap.GROUP);
    mapCommitIndex = mapCommitIndex(ofMap.view());
    ofMap.recovery().committed(mapCommitIndex);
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

  /** The lost part of a log may have replaced entries, so the saved index needs a matching term. */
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
    if (isAnyInDoubt && isAllDurable) {
      saveEndedDoubts();
    }
    if (damage == null) {
      return;
    }
    if (wal.awaitsCut() && (!isAnyInDoubt || groups.isAny(LogLossRecovery::canBeRefilled))) {
      if (areQuorumWritesPreserved(nowNanos)) {
        states.refill();
        Check.that(
            groups.find(Config.LOCAL_GROUP) == null || wal.notes().hasLostCopies(),
            "quorum copies are noted as lost before their log is cut");
        wal.cut(mapCommitIndex);
      } else if (stallDetector.isStuck(nowNanos, false)) {
        damage.stuck();
      }
    } else if (!isAnyInDoubt && isAllDurable) {
      if (wal.notes().endDamage()) {
        damage.repaired();
        damage = null;
      }
    } else if (stallDetector.isStuck(nowNanos, !groups.isAny(LogLossRecovery::lacksLeader))) {
      damage.stuck();
    }
  }

  /** The map decides whether a checkpoint is needed, so it gets a moment to load. */
  private boolean areQuorumWritesPreserved(long nowNanos) {
    if (groups.find(Config.LOCAL_GROUP) == null) {
      return true;
    }
    boolean isMapCurrent = maps.version() > 0 && maps.hasApplied(wal.notes().mapCommitIndex());
    return (isMapCurrent || nowNanos - recoveredAtNanos >= mapTimeoutNanos)
        && states.prepareLogTruncation(isMapCurrent);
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
