package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.lsm.TableSpaceBudget;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotSpace;
import io.apexkv.kernel.store.snapshot.SnapshotSpaceBudget;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.DiskSpace;
import io.apexkv.kernel.store.wal.Halt;
import io.apexkv.kernel.store.wal.LogLimit;
import io.apexkv.kernel.store.wal.Superblock;
import io.apexkv.kernel.store.wal.Wal;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/**
 * Keeps the node's files to the {@link DiskPlan}: it limits the log, holds the {@link Ballast}, and
 * clears room for new snapshot files. It makes or deletes one file at a time.
 */
final class DiskKeeper implements SnapshotSpaceBudget, TableSpaceBudget {
  /** The data is measured so often, and sooner if it may outgrow the disk. */
  private static final long PEAK_NANOS = 600_000_000_000L;

  private static final long MEASURE_NANOS = 20_000_000;

  /** With less room for values, each flush fits the plan to the files. */
  private static final long FAR_FROM_FULL_BYTES = 256L << 20;

  /** It measures again when the applied entries are this part of the distance to a full disk. */
  private static final int PARTS_OF_ROOM = 16;

  private static final long RETRY_NANOS = 1_000_000_000L;

  /** A node that has written less has next to no data to keep room for. */
  private static final long FIRST_BALLAST_AT_BYTES = 1 << 20;

  /** After a boot it waits so many election timeouts to hear what is committed. */
  private static final int REPLAY_TIMEOUTS = 16;

  /** A snapshot file that waits for its room. */
  private record Wish(long bytes, Runnable then) {}

  private final Lifecycle life;
  private final DiskPlan plan;
  private final DiskSpace space;
  private final Wal wal;
  private final SnapshotSpace snapshots;
  private final Ballast ballast;
  private final ExpectedGrowth growth;
  private final Supplier<Groups> groups;
  private final Supplier<LsmStore> tiers;
  private final Halt halt;
  private final long segmentBytes;
  private final long electionTimeoutNanos;
  private final ArrayDeque<Wish> wishes = new ArrayDeque<>();
  private final Runnable done = this::done;
  private final Runnable refused = this::refused;

  private long nowNanos;
  private long measureAtNanos = Long.MIN_VALUE;
  private long sessionsAtNanos = Long.MIN_VALUE;
  private long ballastAtNanos = Long.MIN_VALUE;
  private boolean isBusy;

  /**
   * As of the last measurement: what tables may take at times, and what of that is kept for them.
   */
  private long mostTableBytes;

  private long workBytes;

  /** What tables may take while no peer's state is fetched. */
  private long ownTableBytes;

  /** The most that {@link #usualBytes} have been lately, and until when that counts. */
  private long peakBytes;

  private long peakUntilNanos;

  /** Bytes of work since the last measurement. The data has grown by no more than that. */
  private long unmeasuredBytes;

  /** Whether a new file may have taken the place of ballast that is still there. */
  private boolean hasGranted;

  /** Whether the log may hold more data than is applied since the boot. */
  private boolean isReplaying = true;

  /**
   * @param groups are made later, on top of this, and so are {@code tiers}
   */
  DiskKeeper(
      Config config,
      Lifecycle life,
      DiskPlan plan,
      Disk disk,
      Wal wal,
      SnapshotSpace snapshots,
      Supplier<Groups> groups,
      Supplier<LsmStore> tiers,
      Halt halt) {
    this.tiers = tiers;
    this.life = life;
    this.plan = plan;
    this.wal = wal;
    this.snapshots = snapshots;
    this.groups = groups;
    this.halt = halt;
    space = disk.space();
    ballast = new Ballast(disk, halt);
    segmentBytes = config.limits().walSegmentBytes();
    electionTimeoutNanos = config.timing().electionTimeoutNanos();
    growth = new ExpectedGrowth(electionTimeoutNanos);
    limitLog();
  }

  /** Entries were applied; the bytes may include answers. */
  void applied(int bytes) {
    unmeasuredBytes += bytes;
  }

  /** Part of every flush, after entries were applied. */
  void flush(long newNowNanos) {
    nowNanos = newNowNanos;
    boolean isDue = nowNanos >= measureAtNanos || plan.valueRoomBytes() < FAR_FROM_FULL_BYTES;
    if (!space.isKnown() || (!isDue && life.isRecovered())) {
      return;
    }
    boolean mayHaveGrown = unmeasuredBytes > Math.abs(plan.valueRoomBytes()) / PARTS_OF_ROOM;
    if (nowNanos >= measureAtNanos || mayHaveGrown || !life.isRecovered()) {
      measure();
    }
    divide();
    isReplaying = isReplaying && (!life.isRecovered() || mayReplay());
    limitLog();
    if (logBytes() == 0 && plan.isFull()) {
      refuseDisk();
    } else if (!isBusy && !isReplaying) {
      tidy();
    }
  }

  /** This looks at all groups. */
  private void measure() {
    measureAtNanos = nowNanos + Math.max(MEASURE_NANOS, tiers.get().scheduleNanos());
    unmeasuredBytes = 0;
    if (nowNanos >= sessionsAtNanos) {
      sessionsAtNanos = nowNanos + electionTimeoutNanos;
      snapshots.measureSessions();
    }
    snapshots.measure();
    workBytes = tiers.get().workBytes();
    long liveBytes = tiers.get().liveBytes() + tiers.get().holeBytes();
    ownTableBytes = liveBytes + workBytes;
    mostTableBytes = liveBytes + Math.max(workBytes, tiers.get().largestBytes());
    if (!swings() || usualBytes() >= peakBytes || nowNanos >= peakUntilNanos) {
      peakBytes = usualBytes();
      peakUntilNanos = nowNanos + PEAK_NANOS;
    }
  }

  /**
   * With tables, the need rises and falls with each spill. Ballast that followed it would be most
   * of what the node writes, so it follows the peaks while there is room.
   */
  private boolean swings() {
    return workBytes > 0 && !plan.isScarce();
  }

  /** The room that snapshots, spills and merges should have for certain. */
  private long usualBytes() {
    return snapshots.usualBytes() + workBytes;
  }

  private void divide() {
    long otherBytes = space.bytes() - logBytes() - heldBytes();
    long parkedBytes = otherBytes - space.bytes(FileId.Kind.SUPERBLOCK);
    long roomBytes = space.capacityBytes() - 2L * Superblock.FILE_BYTES - parkedBytes;
    long promisedBytes = DiskPlan.BYTES_PER_VALUE_BYTE * snapshots.promisedBytes();
    plan.divide(roomBytes, logBytes(), dueTableBytes() + promisedBytes, snapshots);
  }

  private long logBytes() {
    return space.bytes(FileId.Kind.WAL);
  }

  /** Without the room of a superblock file that is being replaced; negative if that lacks. */
  private long freeBytes() {
    long dueBytes = (wal.notes().isAtLevel2() ? 2L : 1L) * Superblock.FILE_BYTES;
    return space.freeBytes() - Math.max(0, dueBytes - space.bytes(FileId.Kind.SUPERBLOCK));
  }

  /** The room that snapshots have for certain. */
  private long heldBytes() {
    return space.bytes(FileId.Kind.SNAPSHOT) + ballast.bytes();
  }

  private boolean mayReplay() {
    boolean isYoung = life.uptimeNanos(nowNanos) < REPLAY_TIMEOUTS * electionTimeoutNanos;
    return groups.get().isAny(isYoung ? DiskKeeper::hasUnapplied : DiskKeeper::isApplying);
  }

  private static boolean hasUnapplied(GroupView group) {
    return group.appliedIndex() < group.lastIndex();
  }

  private static boolean isApplying(GroupView group) {
    return group.appliedIndex() < group.commitIndex();
  }

  /** While the log is replayed it gets a new file only if all of it could be data. */
  private void limitLog() {
    int mostFiles = mostFiles(0);
    if (isReplaying) {
      int files = (int) (logBytes() / segmentBytes);
      mostFiles = Math.clamp(files, mostFiles(logBytes()), mostFiles);
    }
    LogLimit limit = wal.limit();
    if (limit.budgetBytes() != plan.budgetBytes()
        || limit.wantedFiles() != plan.wantedFiles()
        || limit.maxFiles() != mostFiles) {
      wal.limit(new LogLimit(plan.budgetBytes(), plan.wantedFiles(), mostFiles));
    }
  }

  private int mostFiles(long unappliedBytes) {
    return plan.mostFiles(unappliedBytes + growth.bytes(nowNanos));
  }

  /** A node that has a log starts on any disk, because deletions may be what it needs. */
  private void refuseDisk() {
    halt.halt(
        HaltReason.DISK_FAILURE,
        "the disk is too small: it has "
            + space.freeBytes()
            + " bytes free, but a node needs "
            + (space.freeBytes() + plan.missingBytes())
            + " for two log segments and empty snapshots. Make room, or lower --segment-bytes");
  }

  private void tidy() {
    long spareBytes = plan.restBytes() - logBytes();
    boolean isInTheWay =
        freeBytes() < (spareBytes < segmentBytes ? 0 : Math.max(segmentBytes, spareBytes / 2));
    if (ballast.dropLost(done)) {
      isBusy = true;
    } else if (isInTheWay) {
      isBusy = ballast.release(done) || snapshots.deleteIdle(done);
    } else if (hasGranted && !space.isChanging()) {
      isBusy = !swings() && heldBytes() > usualBytes() && ballast.release(done);
      hasGranted = isBusy;
    } else if (heldBytes() > 2 * Math.max(peakBytes, usualBytes())) {
      isBusy = ballast.release(done);
    } else if (mayAddBallast()) {
      addBallast();
    }
  }

  private boolean mayAddBallast() {
    return wal.notes().isDurablyAtLevel2()
        && wal.writtenBytes() >= FIRST_BALLAST_AT_BYTES
        && nowNanos >= ballastAtNanos
        && life.isServing();
  }

  /** The log's files do not count: it may take two rounds of snapshots to free the last one. */
  private void addBallast() {
    long neededBytes = snapshots.minBytes() + workBytes;
    long freeBytes = freeBytes() - Math.max(0, plan.leastLogBytes() - logBytes());
    long bytes = Math.min(usualBytes() - heldBytes(), freeBytes);
    if (heldBytes() < neededBytes && bytes >= Memory.ALIGNMENT_BYTES) {
      isBusy = true;
      ballast.add(bytes, done, refused);
    }
  }

  private void refused() {
    ballastAtNanos = nowNanos + RETRY_NANOS;
    done();
  }

  private void done() {
    isBusy = false;
    grantWishes();
  }

  @Override
  public long maxBytes(long group, long payloadBytes) {
    if (!space.isKnown()) {
      return Long.MAX_VALUE;
    }
    snapshots.measure();
    divide();
    long spareBytes = plan.restBytes() - Math.max(logBytes(), plan.leastLogBytes());
    long plannedBytes =
        spareBytes < 0
            ? SnapshotFiles.leastFileBytes(payloadBytes)
            : SnapshotFiles.newFileBytes(payloadBytes) + spareBytes / 4;

    long clearedBytes = freeBytes() + ballast.bytes() + snapshots.idleBytes(group);
    // Not the room for a peer's tables: without this snapshot the log would soon take no deletion.
    long mergeBytes = Math.max(0, ownTableBytes - space.bytes(FileId.Kind.TABLE));
    long replaceableBytes =
        snapshots.replaceableBytes(group, plan.roomBytes() - plan.leastLogBytes() - mergeBytes);
    return Math.min(plannedBytes, Math.min(clearedBytes, replaceableBytes));
  }

  /** What tables may still take at times, beyond their present files. */
  private long dueTableBytes() {
    return Math.max(0, mostTableBytes - space.bytes(FileId.Kind.TABLE));
  }

  /** The data must stay so small that a peer's state fits beside that of any group. */
  @Override
  public boolean mayGrow(long tableBytes) {
    if (!space.isKnown()) {
      return true;
    }
    measure();
    divide();
    long roomBytes = plan.roomBytes() + space.bytes(FileId.Kind.TABLE) - plan.leastLogBytes();
    return mostTableBytes + 2 * tableBytes + snapshots.roundBytes() <= roomBytes;
  }

  @Override
  public boolean admits(long group, long payloadBytes) {
    long growthBytes = space.isKnown() ? snapshots.growthBytes(group, payloadBytes) : 0;
    return growthBytes == 0
        || logBytes() <= plan.mostFiles(growthBytes) * segmentBytes
        || growth.offered(nowNanos, growthBytes, snapshots.isAnyWritten());
  }

  @Override
  public void reclaim(long bytes, Runnable then) {
    wishes.addLast(new Wish(bytes, then));
    grantWishes();
  }

  /** Ballast goes first only if it must, because another program may take what is free. */
  private void grantWishes() {
    while (!isBusy && !wishes.isEmpty()) {
      long bytes = wishes.getFirst().bytes();
      boolean lacksRoom = space.isKnown() && freeBytes() < bytes;
      isBusy = lacksRoom && (ballast.release(done) || snapshots.deleteIdle(done));
      if (!isBusy) {
        hasGranted = true;
        wishes.removeFirst().then().run();
      }
    }
  }

  /** Whether another file may take so much. The next snapshot must still find its room. */
  @Override
  public boolean canSpare(long bytes) {
    return !space.isKnown() || heldBytes() + freeBytes() - bytes >= snapshots.minBytes();
  }

  /**
   * Whether the log has a file that it would give back if it could forget a segment, and writes or
   * a fetch wait for that.
   */
  boolean awaitsLogFile() {
    boolean isAwaited = wal.isFull() || growth.bytes(nowNanos) > 0;
    return isAwaited && logBytes() > mostFiles(0) * segmentBytes;
  }

  @Override
  public boolean isLow() {
    return plan.isScarce();
  }
}
