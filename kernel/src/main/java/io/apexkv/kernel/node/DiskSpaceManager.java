package io.apexkv.kernel.node;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskUsage;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Lifecycle;
import io.apexkv.kernel.LsmStats;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.raft.GroupView;
import io.apexkv.kernel.raft.Groups;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.DiskSpace;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.lsm.TableSpaceBudget;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.snapshot.SnapshotNeeds;
import io.apexkv.kernel.store.snapshot.SnapshotSpace;
import io.apexkv.kernel.store.snapshot.SnapshotSpaceBudget;
import io.apexkv.kernel.store.snapshot.Snapshots;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.wal.LogLimit;
import io.apexkv.kernel.store.wal.Wal;
import java.util.ArrayDeque;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Enforces the {@link DiskBudget}: limits the WAL, maintains the {@link Ballast}, and frees space
 * for new snapshot files. It creates or deletes one file at a time.
 */
final class DiskSpaceManager implements SnapshotSpaceBudget, TableSpaceBudget {
  /** How long a peak of {@link #usualBytes} is remembered. */
  private static final long PEAK_NANOS = 600_000_000_000L;

  private static final long MEASURE_NANOS = 20_000_000;

  /** With less free space for values than this, every flush recomputes the budget. */
  private static final long FAR_FROM_FULL_BYTES = 256L << 20;

  /** The data is measured again when the applied bytes exceed the free space divided by this. */
  private static final int REMEASURE_DIVISOR = 16;

  private static final long RETRY_NANOS = 1_000_000_000L;

  /** A node that has written less than this has too little data to need ballast. */
  private static final long FIRST_BALLAST_AT_BYTES = 1 << 20;

  /** Without SSTables, ballast exceeds the need by at most this much, or by a 64th. */
  private static final long BALLAST_STEP_BYTES = 16 << 20;

  /** How many election timeouts to wait after log recovery to learn what is committed. */
  private static final int REPLAY_TIMEOUTS = 16;

  /** A snapshot file that waits for disk space. */
  private record SpaceRequest(long bytes, Runnable then) {}

  private final Lifecycle life;
  private final DiskBudget plan;
  private final DiskSpace space;
  private final Wal wal;
  private final SnapshotSpace snapshots;
  private final SnapshotNeeds needs;
  private final LongPredicate isFetching;
  private final Ballast ballast;
  private final IncomingSnapshotGrowth growth;
  private final Supplier<Groups> groups;
  private final Supplier<LsmStore> lsm;
  private final Halt halt;
  private final long segmentBytes;
  private final long electionTimeoutNanos;
  private final ArrayDeque<SpaceRequest> spaceRequests = new ArrayDeque<>();
  private final DeletionThrottle throttle = new DeletionThrottle();
  private final Runnable done = this::done;
  private final Runnable refused = this::refused;

  private long nowNanos;
  private long measureAtNanos = Long.MIN_VALUE;
  private long sessionsAtNanos = Long.MIN_VALUE;
  private long ballastAtNanos = Long.MIN_VALUE;
  private boolean isBusy;
  private boolean isThrottled;

  /**
   * As of the last measurement: the peak space of SSTables, and the part reserved as working space.
   */
  private long maxTableBytes;

  private long workBytes;

  /** The peak space of SSTables while no peer's state is being fetched. */
  private long ownTableBytes;

  /** The recent maximum of {@link #usualBytes}, and when it expires. */
  private long peakBytes;

  private long peakUntilNanos;

  /** Bytes of work since the last measurement. The data has grown by no more than that. */
  private long unmeasuredBytes;

  /** Whether a new file may have taken the place of ballast that is still there. */
  private boolean hasGranted;

  /** Whether the log may hold more data than is applied since the boot. */
  private boolean isReplaying = true;

  /** The uptime at the last flush of log recovery, which takes seconds if the log is long. */
  private long recoveryNanos;

  /**
   * @param groups supplied lazily, like {@code lsm}, because they depend on this object
   */
  DiskSpaceManager(
      Config config,
      Lifecycle life,
      DiskBudget plan,
      Disk disk,
      Wal wal,
      Snapshots snapshots,
      Supplier<Groups> groups,
      Supplier<LsmStore> lsm,
      Halt halt) {
    this.lsm = lsm;
    this.life = life;
    this.plan = plan;
    this.wal = wal;
    this.snapshots = snapshots.space();
    needs = snapshots.space().needs();
    isFetching = snapshots::isFetching;
    this.groups = groups;
    this.halt = halt;
    space = disk.space();
    ballast = new Ballast(disk, halt);
    segmentBytes = config.limits().walSegmentBytes();
    electionTimeoutNanos = config.timing().electionTimeoutNanos();
    growth = new IncomingSnapshotGrowth(electionTimeoutNanos);
    limitLog();
  }

  /** Entries were applied; the bytes may include answers. */
  void applied(int bytes) {
    unmeasuredBytes += bytes;
  }

  /** Part of every flush, after entries were applied. */
  void flush(long newNowNanos) {
    nowNanos = newNowNanos;
    if (!life.isRecovered()) {
      recoveryNanos = life.uptimeNanos(nowNanos);
    }
    boolean isDue = nowNanos >= measureAtNanos || plan.valueHeadroomBytes() < FAR_FROM_FULL_BYTES;
    if (!space.isKnown() || (!isDue && life.isRecovered())) {
      return;
    }
    boolean mayHaveGrown =
        unmeasuredBytes > Math.abs(plan.valueHeadroomBytes()) / REMEASURE_DIVISOR;
    if (nowNanos >= measureAtNanos || mayHaveGrown || !life.isRecovered()) {
      measure();
    }
    divide();
    isThrottled =
        workBytes > 0
            && plan.isFull()
            && spareBytes() < workBytes
            && throttle.isAhead(nowNanos, lsm.get().progress(), lsm.get().memoryBytes(), workBytes);
    isReplaying = isReplaying && (!life.isRecovered() || mayReplay());
    limitLog();
    if (isNew() && plan.isFull()) {
      refuseDisk();
    } else if (!isBusy && !isReplaying) {
      adjustBallast();
    }
  }

  /** Whether the {@link DeletionThrottle} holds writes back. */
  boolean awaitsCompaction() {
    return isThrottled && plan.isFull();
  }

  /** Measures the space that all groups need. */
  private void measure() {
    measureAtNanos = nowNanos + Math.max(MEASURE_NANOS, lsm.get().scheduleNanos());
    unmeasuredBytes = 0;
    if (nowNanos >= sessionsAtNanos) {
      sessionsAtNanos = nowNanos + electionTimeoutNanos;
      snapshots.measureSessions();
    }
    snapshots.measure();
    workBytes = lsm.get().workBytes();
    long liveBytes = lsm.get().liveBytes() + lsm.get().holeBytes();
    ownTableBytes = liveBytes + workBytes;
    maxTableBytes = liveBytes + Math.max(workBytes, lsm.get().largestBytes());
    if (!needFluctuates() || usualBytes() >= peakBytes || nowNanos >= peakUntilNanos) {
      peakBytes = usualBytes();
      peakUntilNanos = nowNanos + PEAK_NANOS;
    }
  }

  /**
   * With SSTables, the space needed changes with each memtable flush. Resizing ballast each time
   * would dominate the node's writes, so ballast follows the peaks unless space is scarce.
   */
  private boolean needFluctuates() {
    return workBytes > 0 && !plan.isScarce();
  }

  /** The space to reserve for snapshots, memtable flushes, compactions and MVCC deletions. */
  private long usualBytes() {
    long minBytes = needs.minBytes();
    long bytes =
        workBytes > 0
            ? needs.usualBytes() + workBytes
            : Math.min(needs.usualBytes(), minBytes + Math.max(minBytes / 64, BALLAST_STEP_BYTES));
    return bytes + promisedBytes();
  }

  private void divide() {
    long otherBytes = space.bytes() - logBytes() - heldBytes();
    long parkedBytes = otherBytes - space.bytes(FileId.Kind.SUPERBLOCK);
    long roomBytes = space.capacityBytes() - 2L * Superblock.FILE_BYTES - parkedBytes;
    plan.divide(roomBytes, logBytes(), dueTableBytes() + promisedBytes(), needs);
  }

  /** The space for deleting all MVCC keys. That is one entry, so no throttle can pace it. */
  private long promisedBytes() {
    return DiskBudget.BYTES_PER_VALUE_BYTE * snapshots.promisedBytes();
  }

  private long logBytes() {
    return space.bytes(FileId.Kind.WAL);
  }

  /** Free space, minus that for a superblock file being replaced; may be negative. */
  private long freeBytes() {
    long dueBytes = 2L * Superblock.FILE_BYTES;
    return space.freeBytes() - Math.max(0, dueBytes - space.bytes(FileId.Kind.SUPERBLOCK));
  }

  /** The space reserved for snapshots: their files and the ballast. */
  private long heldBytes() {
    return space.bytes(FileId.Kind.SNAPSHOT) + ballast.bytes();
  }

  private boolean mayReplay() {
    boolean isYoung =
        life.uptimeNanos(nowNanos) - recoveryNanos < REPLAY_TIMEOUTS * electionTimeoutNanos;
    return groups
        .get()
        .isAny(isYoung ? DiskSpaceManager::hasUnapplied : DiskSpaceManager::isApplying);
  }

  private static boolean hasUnapplied(GroupView group) {
    return group.appliedIndex() < group.lastIndex();
  }

  private static boolean isApplying(GroupView group) {
    return group.appliedIndex() < group.commitIndex();
  }

  /**
   * The log releases a file only after a snapshot. So it gets a new one only if that snapshot still
   * fits after a burst of values. During a replay, the whole log may be such values.
   */
  private void limitLog() {
    long burstBytes = isReplaying ? logBytes() : segmentBytes / 4;
    int maxFiles = Math.clamp(logBytes() / segmentBytes, maxFiles(burstBytes), maxFiles(0));
    Check.that(maxFiles >= LogLimit.MIN_FILES, "the log may always have two files", maxFiles);
    LogLimit limit = wal.limit();
    if (limit.budgetBytes() != plan.budgetBytes()
        || limit.wantedFiles() != plan.wantedFiles()
        || limit.maxFiles() != maxFiles) {
      wal.limit(new LogLimit(plan.budgetBytes(), plan.wantedFiles(), maxFiles));
    }
  }

  private int maxFiles(long unappliedBytes) {
    return plan.maxFiles(unappliedBytes + growth.bytes(nowNanos));
  }

  /** The first start creates the second superblock file, so a lost log makes no node new. */
  private boolean isNew() {
    return logBytes() == 0 && space.bytes(FileId.Kind.SUPERBLOCK) <= Superblock.FILE_BYTES;
  }

  /** A node that has run starts on any disk, because deletions may be what it needs. */
  private void refuseDisk() {
    halt.halt(
        HaltReason.DISK_FAILURE,
        "the disk is too small: it has "
            + space.freeBytes()
            + " bytes free, but a node needs "
            + (space.freeBytes() + plan.missingBytes())
            + " for two log segments and empty snapshots. Make room, or lower --segment-bytes");
  }

  private void adjustBallast() {
    if (ballast.dropLost(done)) {
      isBusy = true;
    } else if (isInTheWay()) {
      isBusy = ballast.release(done) || snapshots.deleteIdle(done);
    } else if (hasGranted && !space.isChanging()) {
      isBusy = !needFluctuates() && heldBytes() > usualBytes() && ballast.release(done);
      hasGranted = isBusy;
    } else if (heldBytes() > 2 * Math.max(peakBytes, usualBytes())) {
      isBusy = ballast.release(done);
    } else if (mayAddBallast()) {
      addBallast();
    }
  }

  /**
   * Whether ballast or idle snapshots take space that the log may use. What {@link #addBallast}
   * would add again gives way only to the log's minimum size.
   */
  private boolean isInTheWay() {
    long spareBytes = plan.restBytes() - logBytes();
    long wantedBytes =
        heldBytes() > usualBytes() ? Math.max(segmentBytes, spareBytes / 2) : missingLogBytes();
    return freeBytes() < (spareBytes < segmentBytes ? 0 : wantedBytes);
  }

  private long missingLogBytes() {
    return Math.max(0, plan.minLogBytes() - logBytes());
  }

  private boolean mayAddBallast() {
    return wal.writtenBytes() >= FIRST_BALLAST_AT_BYTES
        && nowNanos >= ballastAtNanos
        && life.isServing();
  }

  /** The log's files do not count: it may take two rounds of snapshots to free the last one. */
  private void addBallast() {
    long hysteresisBytes = promisedBytes() / 3; // or each write would add a ballast file
    long neededBytes = needs.minBytes() + workBytes + promisedBytes() - hysteresisBytes;
    long freeBytes = freeBytes() - missingLogBytes();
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
    Check.that(isBusy, "one file is created or deleted at a time");
    isBusy = false;
    grantSpaceRequests();
  }

  @Override
  public long maxBytes(long group, long payloadBytes) {
    if (!space.isKnown()) {
      return Long.MAX_VALUE;
    }
    snapshots.measure();
    divide();
    long spareBytes = plan.restBytes() - Math.max(logBytes(), plan.minLogBytes());
    long plannedBytes =
        spareBytes < 0
            ? SnapshotFiles.leastFileBytes(payloadBytes)
            : SnapshotFiles.newFileBytes(payloadBytes) + spareBytes / 4;

    long clearedBytes = freeBytes() + ballast.bytes() + snapshots.idleBytes(group);
    // Excludes space for a peer's SSTables: without this snapshot, deletions would soon fail.
    // A fetch may take the working space too, because deletions may wait for this replica.
    long mergeBytes =
        isFetching.test(group) ? 0 : Math.max(0, ownTableBytes - space.bytes(FileId.Kind.TABLE));
    // A compaction cannot continue without the snapshot that releases its input tables.
    long releasedBytes = lsm.get().obsoleteBytes(group);
    long spaceBytes =
        plan.capacityBytes()
            - plan.minLogBytes()
            + (releasedBytes > 0 ? releasedBytes : -mergeBytes);
    long replaceableBytes = snapshots.replaceableBytes(group, spaceBytes);
    return Math.min(plannedBytes, Math.min(clearedBytes, replaceableBytes));
  }

  /** The extra space that SSTables may need temporarily, beyond their current files. */
  private long dueTableBytes() {
    return Math.max(0, maxTableBytes - space.bytes(FileId.Kind.TABLE));
  }

  /** The disk must keep enough space to fetch a peer's copy of any one group. */
  @Override
  public boolean mayGrow(long tableBytes) {
    if (!space.isKnown()) {
      return true;
    }
    measure();
    divide();
    long roomBytes = plan.capacityBytes() + space.bytes(FileId.Kind.TABLE) - plan.minLogBytes();
    return maxTableBytes + 2 * tableBytes + needs.roundBytes() <= roomBytes;
  }

  @Override
  public boolean admits(long group, long payloadBytes) {
    long growthBytes = space.isKnown() ? snapshots.growthBytes(group, payloadBytes) : 0;
    return growthBytes == 0
        || logBytes() <= plan.maxFiles(growthBytes) * segmentBytes
        || growth.offered(nowNanos, growthBytes, snapshots.isAnyWritten());
  }

  @Override
  public void reclaim(long bytes, Runnable then) {
    spaceRequests.addLast(new SpaceRequest(bytes, then));
    grantSpaceRequests();
  }

  @Override
  public boolean canReclaim(long bytes) {
    return !space.isKnown() || freeBytes() + ballast.bytes() + snapshots.idleBytes() >= bytes;
  }

  /** Releases ballast only if that helps, because another program may take the freed space. */
  private void grantSpaceRequests() {
    while (!isBusy && !spaceRequests.isEmpty()) {
      long bytes = spaceRequests.getFirst().bytes();
      boolean lacksRoom = space.isKnown() && freeBytes() < bytes;
      boolean mayFit = lacksRoom && canReclaim(bytes);
      isBusy = mayFit && (ballast.release(done) || snapshots.deleteIdle(done));
      if (!isBusy) {
        hasGranted = true;
        spaceRequests.removeFirst().then().run();
      }
    }
  }

  /** Whether another file of this size leaves enough space for the next snapshot. */
  @Override
  public boolean canSpare(long bytes) {
    snapshots.measure(); // the newest snapshot may just have moved to a much larger file
    return !space.isKnown() || spareBytes() >= bytes;
  }

  /** The space that the next snapshot does not need, as of the last measurement. */
  private long spareBytes() {
    return heldBytes() + freeBytes() - needs.minBytes() - snapshots.inFlightBytes();
  }

  /** Whether writes or a fetch wait for the log to drop a segment and delete an excess file. */
  boolean awaitsLogFile() {
    boolean isAwaited = wal.isFull() || growth.bytes(nowNanos) > 0;
    return isAwaited && logBytes() > maxFiles(0) * segmentBytes;
  }

  @Override
  public boolean isLow() {
    return plan.isScarce();
  }

  @Override
  public long writableBytes() {
    return space.isKnown() ? plan.writableBytes() : LsmStats.UNKNOWN;
  }

  /** The unwritten tails of sparse tables take no space. Corrupt files may be too short. */
  DiskUsage usage() {
    if (!space.isKnown() || !life.isRecovered()) {
      return DiskUsage.UNKNOWN;
    }
    long tableBytes = space.bytes(FileId.Kind.TABLE) - lsm.get().sparseBytes();
    long liveTableBytes = Math.min(tableBytes, lsm.get().liveBytes() - lsm.get().garbageBytes());
    long snapshotBytes = space.bytes(FileId.Kind.SNAPSHOT);
    long liveSnapshotBytes = Math.min(snapshotBytes, snapshots.liveBytes());
    long keptFreeBytes =
        Math.clamp(plan.capacityBytes() - plan.restBytes() - heldBytes(), 0, space.freeBytes());
    return new DiskUsage(
        liveTableBytes + liveSnapshotBytes,
        tableBytes - liveTableBytes,
        logBytes() + space.bytes(FileId.Kind.PARKED) + space.bytes(FileId.Kind.SUPERBLOCK),
        snapshotBytes - liveSnapshotBytes,
        ballast.bytes() + keptFreeBytes,
        space.freeBytes() - keptFreeBytes);
  }

  void audit() {
    Check.that(
        isBusy || spaceRequests.isEmpty(), "a request for space waits only for a file operation");
  }
}
