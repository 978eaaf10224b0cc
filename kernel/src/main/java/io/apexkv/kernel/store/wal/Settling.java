package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.kernel.store.superblock.SuperblockPair;
import io.apexkv.kernel.store.superblock.SuperblockStore;
import io.apexkv.kernel.wire.ClusterLevel;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The end of a recovery: makes the disk what the superblock is about to say, then writes that. A
 * crash anywhere in between leaves a directory from which the next recovery does the same again.
 *
 * <p>This also <em>lifts</em> an older directory to {@link ClusterLevel#OLDEST}. Its log was read
 * by the rules of its own level, and no other file changes: every decoder reads the older formats.
 */
final class Settling {

  private final LogContext context;
  private final Disk disk;
  private final LogReplay replay;
  private final int segmentBytes;
  private final SuperblockPair superblockFiles;
  private final LogWipe wipe;
  private final RepairTracker repairs;
  private final BiConsumer<OpenLog, LogEnd> opened;
  private final Halt halt;

  private @Nullable Superblock content;
  private long sequence;
  private LogEnd end = LogEnd.EMPTY;
  private List<DamagedRange> zeros = List.of();
  private List<FileId> unrecorded = List.of();
  private @Nullable SuperblockStore superblocks;
  private @Nullable OpenLog log;

  /** {@code opened} gets the result of recovery. */
  Settling(
      LogContext context,
      LogReplay replay,
      SuperblockPair superblockFiles,
      LogWipe wipe,
      BiConsumer<OpenLog, LogEnd> opened) {
    this.context = context;
    this.replay = replay;
    this.superblockFiles = superblockFiles;
    this.wipe = wipe;
    this.opened = opened;
    disk = context.disk();
    segmentBytes = context.segmentBytes();
    repairs = context.repairs();
    halt = context.halt();
  }

  /**
   * Begins.
   *
   * @param content the superblock to end with, but for a first segment and hard states
   * @param sequence of its copy
   * @param unrecorded the log file that the superblock does not record, if there is one
   * @param zeros what {@link ZeroScan} has found
   */
  void begin(
      Superblock content,
      long sequence,
      List<FileId> unrecorded,
      LogEnd end,
      List<DamagedRange> zeros) {
    this.zeros = zeros;
    this.content = content;
    this.sequence = sequence;
    this.end = end;
    this.unrecorded = unrecorded;
    superblockFiles.open(this::superblockSynced);
  }

  private void superblockSynced() {
    if (!unrecorded.isEmpty()) {
      disk.delete(unrecorded.getFirst(), this::unrecordedDeleted);
    } else {
      createFirst();
    }
  }

  private void unrecordedDeleted(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status == DiskStatus.NO_SUCH_FILE
        || succeeded(status, "deleting a log file that holds nothing")) {
      createFirst();
    }
  }

  private void createFirst() {
    LogFiles files = content().log();
    if (files.isEmpty()) {
      FileId first = files.next();
      content = content().withLog(files.extended());
      disk.create(first, segmentBytes, context.sectors().blanks(first), this::firstCreated);
    } else if (end.loss() == null) {
      wipeUnused();
    } else {
      endRepairs(); // the log stays as it is until it is cut, but a misread is over
    }
  }

  /** Without a loss, all damage is in space that holds nothing. */
  private void wipeUnused() {
    for (FileId file : end.lostFiles()) {
      repairs.found(DamagedPart.LOG, 0, file, 0);
    }
    for (DamagedRange range : end.blocks()) {
      repairs.found(DamagedPart.LOG, 0, range.file(), range.offset());
    }
    wipe.beginAtBoot(end.lostFiles(), zeros.isEmpty() ? end.blocks() : zeros, this::endRepairs);
  }

  private void endRepairs() {
    repairs.repairedExcept(DamagedPart.LOG, 0, wipe.left());
    syncLast();
  }

  private void firstCreated(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status == DiskStatus.NO_SPACE) {
      halt.halt(
          HaltReason.DISK_FAILURE,
          "the disk is full (NO_SPACE): make room for "
              + segmentBytes
              + " bytes, the first log segment, and start this node again");
    } else if (succeeded(status, "creating log file 1 of " + segmentBytes + " bytes")) {
      syncLast();
    }
  }

  /** The same of the last batch. Every earlier one was durable before the next one was begun. */
  private void syncLast() {
    long last = replay.last().segment;
    if (last == 0) {
      writeSuperblock();
    } else {
      disk.sync(content().log().file(last), this::lastSynced);
    }
  }

  private void lastSynced(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (succeeded(status, "making the end of the log durable")) {
      writeSuperblock();
    }
  }

  private void writeSuperblock() {
    replay.end();
    SuperblockStore store =
        new SuperblockStore(superblockFiles, content(), sequence, this::superblockDurable);
    superblocks = store;
    store.logDurable(Math.max(replay.last().sequence, content().durableSequence()));
    store.write(GroupLog.withHardStates(content(), replay.groups()).raisedTo(ClusterLevel.OLDEST));
  }

  /** Recovery ends when older programs refuse the directory; from then on the log wants to know. */
  private void superblockDurable() {
    SuperblockStore store = Known.value(superblocks, "the superblock was written by its store");
    if (log != null) {
      log.superblockDurable();
    } else if (store.durableLevel() >= ClusterLevel.OLDEST) {
      log = new OpenLog(context, replay, store, wipe, end);
      opened.accept(log, end);
    }
  }

  private boolean succeeded(DiskStatus status, String what) {
    if (status != DiskStatus.OK) {
      halt.halt(HaltReason.DISK_FAILURE, what + " failed with " + status);
    }
    return status == DiskStatus.OK;
  }

  private Superblock content() {
    return Known.value(content, "settling has begun");
  }
}
