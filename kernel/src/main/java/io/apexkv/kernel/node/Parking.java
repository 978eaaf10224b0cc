package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.KernelClock;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.Trace;
import io.apexkv.kernel.TraceQueue;
import io.apexkv.kernel.raft.GroupSet;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.repair.Healing;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.wal.DamagedRange;
import io.apexkv.kernel.store.wal.ParkedFiles;
import io.apexkv.kernel.store.wal.ParkedHeader;
import io.apexkv.kernel.store.wal.Wal;
import io.apexkv.kernel.store.wal.WalListener;

/**
 * Decides whose entries are parked, so that no group holds up the log that all groups share.
 *
 * <p>A snapshot covers only entries that are applied. A group without a majority and one that waits
 * for a snapshot apply nothing. When the next entry of such a group lies half the log's budget
 * back, its entries are copied into {@link ParkedFiles}. Raft notices nothing.
 *
 * <p>A snapshot ends the files. The group is saved when it has applied their entries. If a file is
 * damaged before that, the snapshot has to come from a peer.
 */
final class Parking implements ParkedFiles.Listener {

  private static final long FULL_PAUSE_NANOS = 1_000_000_000L;

  /** It looks at the groups so many times in a segment at least. */
  private static final int LOOKS = 8;

  private final KernelClock clock;
  private final TraceQueue traces;
  private final Groups groups;
  private final Wal wal;
  private final Snapshots snapshots;
  private final Healing healing;
  private final Repairs repairs;
  private final DiskKeeper room;
  private final long pauseNanos;
  private final long segmentBytes;

  /** The next look is due at this time, or when so much log was written. */
  private long lookAtNanos = Long.MIN_VALUE;

  private long lookAtBytes;

  Parking(
      Config config,
      KernelClock clock,
      TraceQueue traces,
      Groups groups,
      Wal wal,
      Snapshots snapshots,
      Healing healing,
      Repairs repairs,
      DiskKeeper room) {
    this.room = room;
    this.clock = clock;
    this.traces = traces;
    this.groups = groups;
    this.wal = wal;
    this.snapshots = snapshots;
    this.healing = healing;
    this.repairs = repairs;
    pauseNanos = config.timing().heartbeatNanos();
    segmentBytes = config.limits().walSegmentBytes();
  }

  /** Begins the next file, if one is due. The directory is at level 2. */
  void flush() {
    boolean isDue = clock.nowNanos() >= lookAtNanos || wal.writtenBytes() >= lookAtBytes;
    if (!isDue || wal.parked().isWriting() || wal.isHeld()) {
      return;
    }
    lookAtNanos = clock.nowNanos() + pauseNanos;
    lookAtBytes = wal.writtenBytes() + segmentBytes / LOOKS;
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
    long mostBytes = wal.budgetBytes() / 2;
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      long bytes = wal.pinnedBytes(view.group(), view.appliedIndex());
      if (bytes > mostBytes) {
        furthest = view.group();
        mostBytes = bytes;
      }
    }
    return furthest;
  }

  /** See {@link WalListener#parkedDamaged}. */
  void damaged(FileId file, long offset, long lastIndex) {
    long group = ParkedHeader.group(file);
    repairs.found(DamagedPart.PARKED, group, file, offset);
    if (wal.parked().holds(group, lastIndex)) {
      healing.cover(DamagedPart.PARKED, group, lastIndex);
    }
  }

  /** At a boot: if a damaged file may be why a group's log has a gap, begins the repair. */
  boolean repairsGap(long group) {
    DamagedRange broken = wal.parked().brokenAtBoot(group);
    if (broken == null) {
      return false;
    }
    repairs.found(DamagedPart.PARKED, group, broken.file(), broken.offset());
    return healing.lose(DamagedPart.PARKED, group, 0);
  }

  @Override
  public void parked(long group, long firstIndex, int count) {
    traces.add(Trace.ENTRIES_PARKED, group, firstIndex, count);
    lookAtNanos = clock.nowNanos();
  }

  @Override
  public boolean allows(long group, long fileBytes) {
    return room.canSpare(fileBytes) || givesSegmentBack(group);
  }

  /**
   * Whether only this group keeps the log from giving an awaited file back. It may then borrow the
   * room of the next snapshot, because a peer's snapshot may be too large for that room.
   */
  private boolean givesSegmentBack(long group) {
    if (!room.awaitsLogFile()) {
      return false;
    }
    GroupSet all = groups.all();
    for (int place = all.first(); place >= 0; place = all.next(place)) {
      GroupView view = groups.at(place).view();
      boolean isHeld =
          view.group() == group
              ? view.appliedIndex() < view.commitIndex()
              : wal.pinnedBytes(view.group(), 0) > wal.usedBytes() - segmentBytes;
      if (isHeld) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void clear(long fileBytes, Runnable then) {
    room.reclaim(fileBytes, then);
  }

  /** A full log can't take a leader's entries in the place of its own, but a snapshot fits. */
  @Override
  public void refused(long group, long fileBytes) {
    lookAtNanos = clock.nowNanos() + FULL_PAUSE_NANOS;
    lookAtBytes = Long.MAX_VALUE;
    GroupView view = groups.group(group).view();
    boolean isUndecided = view.commitIndex() < view.lastIndex();
    if (wal.isFull() && isUndecided && group != Config.LOCAL_GROUP) {
      healing.askPast(view);
    }
  }
}
