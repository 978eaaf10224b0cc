package io.apexkv.kernel.repair;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.StallDetector;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.raft.Group;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.transfer.Transfers;
import io.apexkv.kernel.wire.StateWanted;
import java.util.ArrayList;
import java.util.List;

/**
 * Monitors and reports replicas whose logs have holes (entries lost to corruption) after a boot.
 * Raft requests the entries from peers. If none arrive, the peers may have compacted their logs, so
 * the monitor also requests a snapshot.
 *
 * <p>When all holes are filled, log salvage removes the corrupt batches.
 *
 * <p>No timer is needed, because Raft's requests cause a flush every half election timeout.
 */
public final class LogHoleMonitor {

  /**
   * Election timeouts to wait for the entries before requesting a snapshot, which is much larger.
   */
  private static final int ENTRIES_TIMEOUTS = 2;

  private record BatchLocation(FileId file, long offset) {}

  private static final class Watched {
    final Group group;
    final StallDetector stallDetector;
    long hole;
    long askAtNanos;

    Watched(Group group, Timing timing) {
      this.group = group;
      stallDetector = new StallDetector(timing);
    }
  }

  private final Timing timing;
  private final Groups groups;
  private final Wal wal;
  private final Transfers transfers;
  private final LostStateRecovery states;
  private final RepairTracker repairs;

  /** By group: the first damaged batch with entries of it. */
  private final LongMap<BatchLocation> places = new LongMap<>();

  private final List<BatchLocation> lost = new ArrayList<>();
  private final List<Watched> watched = new ArrayList<>();

  public LogHoleMonitor(
      Timing timing,
      Groups groups,
      Wal wal,
      Transfers transfers,
      LostStateRecovery states,
      RepairTracker repairs) {
    this.timing = timing;
    this.groups = groups;
    this.wal = wal;
    this.transfers = transfers;
    this.states = states;
    this.repairs = repairs;
  }

  /** Records a corrupt batch that recovery skips. */
  public void batchLost(FileId file, long offset) {
    lost.add(new BatchLocation(file, offset));
  }

  /** Records that the last skipped batch had entries of this group. */
  public void hadEntriesOf(long group) {
    if (places.get(group) == null) {
      places.put(group, lost.getLast());
    }
  }

  /** The groups have their logs and snapshots. Returns whether the local group has holes. */
  public boolean recovered() {
    boolean isLocalHit = false;
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      if (view.firstHole() != 0) {
        BatchLocation damage = places.get(view.group()); // none if the hole is parked
        FileId file = damage == null ? null : damage.file;
        repairs.found(DamagedPart.LOG, view.group(), file, damage == null ? 0 : damage.offset);
        watched.add(new Watched(groups.at(place), timing));
        isLocalHit |= view.group() == Config.LOCAL_GROUP;
      }
    }
    return isLocalHit;
  }

  void flush(long nowNanos) {
    for (int i = watched.size() - 1; i >= 0; i--) {
      Watched each = watched.get(i);
      GroupView view = each.group.view();
      if (view.firstHole() == 0 || groups.isDropped(each.group)) {
        watched.remove(i);
        repairs.repaired(DamagedPart.LOG, view.group());
      } else if (view.group() != Config.LOCAL_GROUP) {
        follow(nowNanos, each, view);
      }
    }
    while (watched.isEmpty() && !lost.isEmpty() && !wal.isHeld()) {
      BatchLocation damage = lost.removeFirst();
      wal.salvage().damaged(damage.file, damage.offset);
    }
  }

  private void follow(long nowNanos, Watched each, GroupView view) {
    long timeoutNanos = timing.electionTimeoutNanos();
    if (view.firstHole() != each.hole) {
      each.hole = view.firstHole();
      each.askAtNanos = nowNanos + ENTRIES_TIMEOUTS * timeoutNanos;
      each.stallDetector.reset(nowNanos);
    }
    if (nowNanos < each.askAtNanos) {
      return;
    }
    each.askAtNanos = nowNanos + timeoutNanos / 2;
    states.ask(view, new StateWanted(view.group(), each.hole, view.termAt(each.hole), false));
    if (each.stallDetector.isStuck(nowNanos, transfers.isFetching(nowNanos))) {
      repairs.stuck(DamagedPart.LOG, view.group());
    }
  }
}
