package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.repair.StateRepair;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.ParkedFiles;
import io.apexkv.kernel.store.wal.ParkedHeader;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.store.wal.WalListener;

/**
 * Moves ("parks") a stalled group's entries out of the shared WAL, so that they do not pin it.
 *
 * <p>A snapshot covers only applied entries, and a group applies nothing while it lacks a majority
 * or waits for a snapshot. When its next entry lies half the log's budget back, its entries are
 * copied into {@link ParkedFiles}. This is transparent to Raft.
 *
 * <p>Once the group has applied the entries, a snapshot replaces the files. If a file is corrupted
 * before that, the snapshot has to come from a peer.
 */
final class LogParking implements ParkedFiles.Listener {

  private static final long FULL_PAUSE_NANOS = 1_000_000_000L;

  /** The minimum number of checks per written segment. */
  private static final int CHECKS_PER_SEGMENT = 8;

  private final KernelClock clock;
  private final TraceQueue traces;
  private final Groups groups;
  private final Wal wal;
  private final Snapshots snapshots;
  private final StateRepair stateRepair;
  private final RepairTracker repairs;
  private final DiskSpaceManager diskSpace;
  private final long pauseNanos;
  private final long segmentBytes;

  /** The next check is due at this time, or at this count of written log bytes. */
  private long checkAtNanos = Long.MIN_VALUE;

  private long checkAtBytes;

  LogParking(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      Groups groups,
      Wal wal,
      Snapshots snapshots,
      StateRepair stateRepair,
      RepairTracker repairs,
      DiskSpaceManager diskSpace) {
    this.diskSpace = diskSpace;
    this.clock = clock;
    this.traces = traces;
    this.groups = groups;
    this.wal = wal;
    this.snapshots = snapshots;
    this.stateRepair = stateRepair;
    this.repairs = repairs;
    pauseNanos = config.timing().heartbeatNanos();
    segmentBytes = config.limits().walSegmentBytes();
  }

  /** Begins the next file, if one is due. */
  void flush() {
    boolean isDue = clock.nowNanos() >= checkAtNanos || wal.writtenBytes() >= checkAtBytes;
    if (!isDue || wal.parked().isWriting() || wal.isHeld()) {
      return;
    }
    checkAtNanos = clock.nowNanos() + pauseNanos;
    checkAtBytes = wal.writtenBytes() + segmentBytes / CHECKS_PER_SEGMENT;
    if (wal.parked().bytes() > 0) {
      saveApplied();
    }
    long group = wal.usedBytes() > wal.budgetBytes() / 2 ? furthest() : -1;
    if (group >= 0) {
      wal.parked().park(group, this);
    }
  }

  private void saveApplied() {
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      long lastIndex = wal.parked().lastIndex(view.group());
      if (lastIndex > 0 && view.appliedIndex() >= lastIndex) {
        snapshots.want(view.group(), lastIndex);
      }
    }
  }

  /** The group whose next entry to apply lies furthest back, if that is too far; else -1. */
  private long furthest() {
    long furthest = -1;
    long maxBytes = wal.budgetBytes() / 2;
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      long bytes = wal.pinnedBytes(view.group(), view.appliedIndex());
      if (bytes > maxBytes) {
        furthest = view.group();
        maxBytes = bytes;
      }
    }
    return furthest;
  }

  /** See {@link WalListener#parkedDamaged}. */
  void damaged(FileId file, long offset, long lastIndex) {
    long group = ParkedHeader.group(file);
    repairs.found(DamagedPart.PARKED, group, file, offset);
    if (wal.parked().holds(group, lastIndex)) {
      stateRepair.cover(DamagedPart.PARKED, group, lastIndex);
    }
  }

  /** At a boot: if a damaged file may be why a group's log has a gap, begins the repair. */
  boolean repairsGap(long group) {
    DamagedRange broken = wal.parked().brokenAtBoot(group);
    if (broken == null) {
      return false;
    }
    repairs.found(DamagedPart.PARKED, group, broken.file(), broken.offset());
    stateRepair.discardState(DamagedPart.PARKED, group, 0);
    return true;
  }

  @Override
  public void parked(long group, long firstIndex, int count) {
    traces.add(Trace.ENTRIES_PARKED, group, firstIndex, count);
    checkAtNanos = clock.nowNanos();
  }

  @Override
  public boolean allows(long group, long fileBytes) {
    return diskSpace.canSpare(fileBytes) || givesSegmentBack(group);
  }

  /**
   * Whether only this group keeps the log from releasing an awaited file. It may then borrow the
   * space reserved for the next snapshot, because a peer's snapshot may not fit there.
   */
  private boolean givesSegmentBack(long group) {
    if (!diskSpace.awaitsLogFile()) {
      return false;
    }
    long releasedBytes = (wal.isFull() ? 2 : 1) * segmentBytes; // a full log reuses the first file
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      boolean isHeld =
          view.group() == group
              ? view.appliedIndex() < view.commitIndex()
              : wal.pinnedBytes(view.group(), 0) > wal.usedBytes() - releasedBytes;
      if (isHeld) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void clear(long fileBytes, Runnable then) {
    diskSpace.reclaim(fileBytes, then);
  }

  /** A full log can't take a leader's entries in the place of its own, but a snapshot fits. */
  @Override
  public void refused(long group, long fileBytes) {
    checkAtNanos = clock.nowNanos() + FULL_PAUSE_NANOS;
    checkAtBytes = Long.MAX_VALUE;
    GroupView view = groups.group(group).view();
    boolean isUndecided = view.commitIndex() < view.lastIndex();
    if (wal.isFull() && isUndecided && group != Config.LOCAL_GROUP) {
      stateRepair.requestSnapshotPastLog(view);
    }
  }
}
