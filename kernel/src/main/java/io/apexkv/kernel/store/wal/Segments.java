package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.superblock.LogFiles;
import io.apexkv.kernel.store.superblock.SuperblockStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The segments that exist, and the next one ahead of its use.
 *
 * <p>The next segment is added when an eighth of the one before is durable log, or no further batch
 * is sure to fit into it. It gets the file of a segment that the log needs no more, or a new file.
 * It is used only after a durable superblock records it: so a new file that a superblock doesn't
 * record holds nothing, and a recorded one that is missing was lost. The same superblock records
 * where the log begins.
 *
 * <p>If the disk has no room for a new file, the log is <em>cramped</em>: it goes on with the files
 * that it has, and keeps less in them. From then on a new file is tried with each segment. If the
 * next segment gets no file at all, the log is full, and that is tried again each second.
 *
 * <p>A file beyond the {@link LogLimit} is given back when it is spare: first a durable superblock
 * records it no more, then it is deleted. So a crash leaves at most one unrecorded file.
 */
final class Segments {

  private static final long RETRY_NANOS = 1_000_000_000L;

  /** The second file comes so early, because somebody else may fill the disk. */
  private static final int SECOND_FILE_AT_BYTES = 1 << 20;

  private final Disk disk;
  private final Sectors sectors;
  private final SuperblockStore superblocks;
  private final int segmentBytes;
  private final int maxBatchBytes;
  private final Halt halt;
  private final Disk.Handler created = this::created;
  private final Disk.Handler cleared = this::cleared;
  private final Disk.Handler givenBack = this::givenBack;

  private LogLimit limit = LogLimit.NONE;

  /** Whether a file may have become spare, or too many, since {@link #giveBack} looked. */
  private boolean mayShrink;

  /** Those that a durable superblock records. */
  private LogFiles files;

  private final List<FileId> spoiled = new ArrayList<>();

  /** The first one that the log still needs. */
  private long begin;

  /** Whether the next one is being created or recorded, or waits for room; or a file is going. */
  private boolean extending;

  /** The segments that the superblock under way records, and its version; 0 if there is none. */
  private LogFiles recorded;

  private long recordingVersion;

  /** The spare file that is being given back, if any. */
  private @Nullable FileId releasing;

  /** Whether the disk had no room for the last new file. */
  private boolean cramped;

  /** There was no file for the next segment, and it is not there yet. */
  private boolean full;

  /** Nothing is under way for it until {@link #retryAtNanos}, which the next flush sets. */
  private boolean refused;

  private long retryAtNanos = TimerQueue.NONE;

  Segments(
      Disk disk,
      Sectors sectors,
      SuperblockStore superblocks,
      int segmentBytes,
      int maxBatchBytes,
      Halt halt) {
    this.disk = disk;
    this.sectors = sectors;
    this.superblocks = superblocks;
    this.segmentBytes = segmentBytes;
    this.maxBatchBytes = maxBatchBytes;
    this.files = superblocks.current().log();
    this.recorded = files;
    this.begin = files.first();
    this.halt = halt;
  }

  /** True if the segment after this one may be used. */
  boolean hasNext(long segment) {
    return files.last() > segment && !isSpoiled(file(segment + 1));
  }

  /** Those of the segments in their order, then the spare ones. */
  List<FileId> allFiles() {
    return files.files();
  }

  /** Whether the log has this file, and will still have it after the superblock under way. */
  boolean names(FileId file) {
    return recorded.files().contains(file);
  }

  /** The segment that a durable superblock gives to a file; 0 if it gives none. */
  long recordedSegment(FileId file) {
    int place = files.files().indexOf(file);
    return place >= 0 && place < files.segments() ? files.first() + place : 0;
  }

  /** No batch enters this file until it is {@link #renewed}. See {@link LogSalvage}. */
  void spoil(FileId file) {
    if (!isSpoiled(file)) {
      spoiled.add(file);
    }
  }

  boolean isSpoiled(FileId file) {
    return spoiled.contains(file);
  }

  void renewed(FileId file) {
    spoiled.remove(file);
  }

  /** The segment behind the last spoiled one that the log has left; 0 if there is none. */
  long firstUnspoiled(long lastSegment) {
    long first = 0;
    for (int i = 0; i < spoiled.size(); i++) {
      long segment = recordedSegment(spoiled.get(i));
      if (segment >= begin && segment < lastSegment) {
        first = Math.max(first, segment + 1);
      }
    }
    return first;
  }

  /** Records where the log begins, without a new segment. */
  void recordBegin() {
    if (!extending) {
      extending = true;
      record(files.from(begin));
    }
  }

  /** The file of a segment that the log needs. */
  FileId file(long segment) {
    return files.file(segment);
  }

  /** Number of the first segment that the log needs. */
  long begin() {
    return begin;
  }

  /** The log needs nothing before this segment any more: files become spare. */
  void beginAt(long segment) {
    Check.that(segment <= files.last(), "the log keeps its last segment", segment);
    begin = segment;
    mayShrink = true;
    if (refused) {
      refused = false;
      retryAtNanos = TimerQueue.NONE;
      recordSpare();
    }
  }

  /** Whether there was no file for the next segment, and is none yet as far as is known. */
  boolean isFull() {
    return full;
  }

  /** Whether a superblock that changes the log's files is being written. */
  boolean isRecording() {
    return recordingVersion != 0;
  }

  /**
   * How long the log may be as far as the disk is concerned: one of the files that it can have is
   * for the next segment. If that has none, or if files must go, the log should give up all that it
   * can.
   */
  long mostBytes() {
    int count = files.files().size();
    if (full || count > limit.maxFiles()) {
      return 0;
    }
    return Math.min(
        limit.budgetBytes(), ((cramped ? count : limit.maxFiles()) - 1L) * segmentBytes);
  }

  /** From now on the log gets so much of the disk. */
  void limit(LogLimit newLimit) {
    limit = newLimit;
    mayShrink = true;
  }

  /** Begins to give a file back if there are too many; the log is durable up to this place. */
  void giveBack(long segment, int offset) {
    if (!mayShrink || extending || !spoiled.isEmpty()) {
      return;
    }
    logReached(segment, offset); // the next segment comes first
    if (!extending) {
      mayShrink = false;
      FileId spare = isTooMany() ? files.from(begin).releasable() : null;
      if (spare != null) {
        extending = true;
        releasing = spare;
        record(files.from(begin).without(spare));
      }
    }
  }

  private boolean isTooMany() {
    return files.files().size() > Math.min(limit.wantedFiles(), limit.maxFiles());
  }

  private void givenBack(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status == DiskStatus.OK || status == DiskStatus.NO_SUCH_FILE) {
      releasing = null;
      extending = false;
      mayShrink = true;
    } else {
      failed(
          "deleting the spare log file " + Known.value(releasing, "a file is released").id(),
          status);
    }
  }

  /** The log is durable up to this place; adds the next segment in time. */
  void logReached(long segment, int offset) {
    boolean soon = offset > segmentBytes / 8 || segmentBytes - offset < maxBatchBytes;
    soon |= files.last() == 1 && offset > SECOND_FILE_AT_BYTES;
    if (soon && files.last() <= segment && !extending) {
      extending = true;
      boolean wantsFile = cramped && files.files().size() < limit.wantedFiles();
      if (files.from(begin).hasSpare() && !wantsFile) {
        recordSpare();
      } else {
        create();
      }
    }
  }

  private void create() {
    if (files.files().size() < limit.maxFiles()) {
      disk.create(files.unrecorded(), segmentBytes, sectors.blanks(files.unrecorded()), created);
    } else {
      refuse();
    }
  }

  private void recordSpare() {
    LogFiles needed = files.from(begin);
    record((isTooMany() ? needed.lowestFirst() : needed).extended());
  }

  private void record(LogFiles extended) {
    Check.that(!isRecording(), "one change of the log's files is in flight");
    Check.that(extended.first() <= begin, "only a segment that is not needed is reused", begin);
    Check.that(extended.last() >= files.last(), "a recorded segment stays", files.last());
    recorded = extended;
    recordingVersion = superblocks.write(superblocks.current().withLog(extended));
  }

  private void refuse() {
    cramped = true;
    if (files.from(begin).hasSpare()) {
      recordSpare();
    } else {
      full = true;
      refused = true;
    }
  }

  /** Tries again what was refused for want of room, if it is time. */
  void time(long nowNanos) {
    if (refused && retryAtNanos == TimerQueue.NONE) {
      retryAtNanos = nowNanos + RETRY_NANOS;
    } else if (refused && nowNanos >= retryAtNanos) {
      refused = false;
      retryAtNanos = TimerQueue.NONE;
      create();
    }
  }

  /** When {@link #time} has something to do. */
  long nextDeadlineNanos() {
    return retryAtNanos;
  }

  /** A superblock became durable. */
  void superblockDurable() {
    if (recordingVersion != 0 && superblocks.durableVersion() >= recordingVersion) {
      extending = releasing != null;
      files = recorded;
      mayShrink = isTooMany();
      if (releasing != null) {
        disk.delete(releasing, givenBack);
      }
      full = false;
      recordingVersion = 0;
    }
  }

  private void created(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status == DiskStatus.OK) {
      cramped = false;
      record(files.from(begin).grown().extended());
    } else if (status == DiskStatus.NO_SPACE) {
      disk.delete(files.unrecorded(), cleared); // a part of it may exist
    } else {
      failed(
          "creating log file " + files.unrecorded().id() + " of " + segmentBytes + " bytes",
          status);
    }
  }

  private void cleared(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status == DiskStatus.OK || status == DiskStatus.NO_SUCH_FILE) {
      refuse();
    } else {
      failed("deleting the beginning of log file " + files.unrecorded().id(), status);
    }
  }

  private void failed(String what, DiskStatus status) {
    halt.halt(HaltReason.DISK_FAILURE, what + " failed with " + status + "; see the device");
  }
}
