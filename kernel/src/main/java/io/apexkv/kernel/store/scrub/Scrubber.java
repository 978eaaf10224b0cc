package io.apexkv.kernel.store.scrub;

import io.apexkv.kernel.Config;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.Knob;
import io.apexkv.kernel.Knobs;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.LongLongMap;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.LsmStore;
import io.apexkv.kernel.store.scrub.ScrubTarget.Finding;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.wal.ParkedHeader;
import io.apexkv.kernel.store.wal.Wal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Verifies all files of a running node in the background, and reports corruption to their owners.
 *
 * <p>The files are written, deleted and created meanwhile. So corruption is reported only if two
 * consecutive reads show it, and no {@link Disk} operation changed those bytes during either.
 */
public final class Scrubber {

  private record Target(ScrubTarget owner, FileId file) {}

  private final Knobs knobs;
  private final Disk disk;
  private final Wal wal;
  private final Sectors sectors;
  private final RepairTracker repairs;
  private final ScrubRateLimiter pace;
  private final List<ScrubTarget> owners;

  /** What is left of the scrub in flight. */
  private final ArrayDeque<Target> targets = new ArrayDeque<>();

  /** Parked log files are verified first, each in one piece, by their owner. */
  private final ArrayDeque<ParkedHeader> parked = new ArrayDeque<>();

  private long offset;

  /** Whether the last read at this offset looked corrupt. */
  private boolean isRereading;

  /** By {@link #key}: the sizes of the files when they were listed last. */
  private LongLongMap sizes = new LongLongMap(-1);

  private boolean isInFlight;
  private boolean isDemanded;
  private boolean wasDemanded;
  private boolean isQueued;

  /**
   * A log that awaits truncation is skipped. Another scrub follows the truncation, at the same
   * rate.
   */
  private boolean owesLog;

  private boolean isWaitingForDisk;
  private long stepAtNanos;
  private long readBytes;
  private long totalBytes;

  public Scrubber(
      Config config,
      Disk disk,
      Wal wal,
      SnapshotFiles snapshots,
      LsmStore lsm,
      RepairTracker repairs) {
    knobs = config.knobs();
    this.disk = disk;
    this.wal = wal;
    this.repairs = repairs;
    sectors = Sectors.ofLog(config.cluster(), config.node());
    pace = new ScrubRateLimiter(config.timing());
    owners =
        List.of(
            new WalScrubTarget(wal), new SnapshotScrubTarget(snapshots), new TableScrubTarget(lsm));
  }

  public void recovered(long nowNanos, int node) {
    pace.recovered(nowNanos, node);
  }

  /**
   * Starts an unthrottled scrub at the next flush, unless one is running. A restart would let
   * frequent requests keep every scrub from its last files.
   *
   * @return false if the request {@link #isQueued} instead
   */
  public boolean demand() {
    isQueued = isInFlight && wasDemanded && !isDemanded;
    isDemanded = !isQueued;
    return isDemanded;
  }

  /** Whether the last {@link #demand} has to be repeated. */
  public boolean isQueued() {
    return isQueued;
  }

  /**
   * Takes the next step, if it is due.
   *
   * @param mayEnd false while the end of the scrub shall not be reported
   */
  public void flush(long nowNanos, boolean mayEnd) {
    if (isWaitingForDisk) {
      return;
    }
    if (owesLog && !wal.isHeld()) {
      isDemanded |= wasDemanded;
      begin(nowNanos);
    } else if (isDemanded || (!isInFlight && nowNanos >= pace.beginAtNanos())) {
      begin(nowNanos);
    } else if (isInFlight && (hasReadAll() || nowNanos >= stepAtNanos)) {
      step(nowNanos, mayEnd);
    }
  }

  public long nextDeadlineNanos(long nowNanos) {
    if (isWaitingForDisk) {
      return TimerQueue.NONE;
    }
    if (isDemanded) {
      return nowNanos;
    }
    if (isInFlight) {
      return hasReadAll() ? TimerQueue.NONE : Math.max(nowNanos, stepAtNanos);
    }
    return pace.beginAtNanos();
  }

  private boolean hasReadAll() {
    return parked.isEmpty() && targets.isEmpty();
  }

  private void begin(long nowNanos) {
    parked.clear();
    parked.addAll(wal.parked().files());
    targets.clear();
    readBytes = 2L * Superblock.FILE_BYTES;
    totalBytes = readBytes + wal.parked().bytes();
    for (ScrubTarget owner : owners) {
      for (FileId file : owner.files()) {
        targets.add(new Target(owner, file));
        totalBytes += owner.bytes(file);
      }
    }
    pace.begin(nowNanos, totalBytes, isDemanded);
    sizes = new LongLongMap(-1);
    offset = 0;
    isRereading = false;
    stepAtNanos = nowNanos;
    isInFlight = true;
    wasDemanded = isDemanded;
    isDemanded = false;
    owesLog = wal.isHeld();
    isWaitingForDisk = true;
    repairs.scrubbing(0, totalBytes);
    wal.notes().check(() -> isWaitingForDisk = false);
  }

  private void step(long nowNanos, boolean mayEnd) {
    if (!parked.isEmpty()) {
      readParked(parked.remove(), nowNanos);
      return;
    }
    while (!targets.isEmpty() && leftBytes(targets.element()) <= 0) {
      nextFile();
    }
    Target target = targets.peek();
    if (target == null) {
      if (mayEnd) {
        isInFlight = false;
        repairs.scrubbed(readBytes);
      }
      return;
    }
    isWaitingForDisk = true;
    if (sizes.get(key(target.file())) == bytes(target)) {
      wal.probe().borrow(() -> read(target, nowNanos));
    } else {
      wal.probe().borrow(() -> list(target));
    }
  }

  private void readParked(ParkedHeader file, long nowNanos) {
    readBytes += file.fileBytes();
    stepAtNanos = nowNanos + pace.pauseNanos((int) file.fileBytes());
    isWaitingForDisk = true;
    wal.parked().scrub(file, () -> isWaitingForDisk = false);
  }

  private static long bytes(Target target) {
    return target.owner().bytes(target.file());
  }

  /** Skips what is not read. A file that was cut short before the boot may end within a block. */
  private long leftBytes(Target target) {
    offset = Math.max(offset, target.owner().from(target.file()));
    return (target.owner().to(target.file()) & -Sectors.BLOCK_BYTES) - offset;
  }

  private void nextFile() {
    targets.remove();
    offset = 0;
    isRereading = false;
  }

  // Sizes. A node can still read a file that was deleted while it was open.

  private void list(Target target) {
    ByteBuffer rows = wal.probe().window();
    disk.watch(target.file(), 0, Long.MAX_VALUE);
    disk.list(rows, 0, rows.capacity(), (status, _, length) -> listed(target, status, length));
  }

  private void listed(Target target, DiskStatus status, int length) {
    boolean wasReplaced = disk.endWatch() == Disk.Change.REPLACED;
    ByteBuffer rows = wal.probe().window();
    sizes = new LongLongMap(-1);
    for (int row = 0; row < length; row += Host.LIST_ROW_BYTES) {
      sizes.put(rows.getLong(row) | rows.getLong(row + 8), rows.getLong(row + 16));
    }
    if (status != DiskStatus.OK) {
      sizes.put(key(target.file()), bytes(target)); // the reads will tell
    } else if (wasReplaced) {
      nextFile();
    } else if (bytes(target) > 0 && sizes.get(key(target.file())) != bytes(target)) {
      target.owner().lost(target.file());
      nextFile();
    }
    releaseWindow();
  }

  private static long key(FileId file) {
    return (long) file.kind().code() << 56 | file.id();
  }

  // Contents.

  private void read(Target target, long nowNanos) {
    ByteBuffer window = wal.probe().window();
    int maxBytes = knobs.get(Knob.SCRUB_READ_BLOCKS) * Sectors.BLOCK_BYTES;
    int bytes = (int) Math.min(Math.min(maxBytes, window.capacity()), leftBytes(target));
    if (bytes == maxBytes) {
      knobs.reached(Knob.SCRUB_READ_BLOCKS);
    }
    if (bytes <= 0) {
      releaseWindow();
      return;
    }
    stepAtNanos = nowNanos + pace.pauseNanos(bytes);
    target.owner().beginRead(target.file());
    disk.watch(target.file(), offset, offset + bytes);
    disk.read(
        target.file(), offset, window, 0, bytes, (status, _, _) -> verify(target, status, bytes));
  }

  private void verify(Target target, DiskStatus status, int bytes) {
    Disk.Change change = disk.endWatch();
    Finding finding =
        status == DiskStatus.OK ? find(target, bytes) : new Finding(target.file(), offset);
    if (change == Disk.Change.REPLACED) {
      nextFile();
    } else if (finding == null) {
      target.owner().advance();
      offset += bytes;
      readBytes += bytes;
      isRereading = false;
      repairs.scrubbing(readBytes, totalBytes);
    } else if (change == Disk.Change.WRITTEN || !isRereading) {
      isRereading = change == Disk.Change.NONE;
    } else if (bytes(target) > 0) {
      target.owner().damaged(finding);
      target.owner().advance();
      isRereading = false;
    }
    releaseWindow();
  }

  private @Nullable Finding find(Target target, int bytes) {
    ByteBuffer window = wal.probe().window();
    for (int at = 0; at < bytes; at += Sectors.SECTOR_BYTES) {
      if (sectors.classify(target.file(), offset + at, window, at) == Sectors.Kind.INVALID) {
        return new Finding(target.file(), offset + at);
      }
    }
    return target.owner().verify(target.file(), offset, window, bytes);
  }

  private void releaseWindow() {
    isWaitingForDisk = false;
    wal.probe().release();
  }
}
