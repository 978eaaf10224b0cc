package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.TimerQueue;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Repairs unused parts of the write-ahead log, one operation at a time. It recreates lost files,
 * and writes blank sectors over corrupt or missing blocks. On a full disk it waits for space,
 * unless it may leave a file to {@link LogSalvage}.
 */
final class LogWipe {

  private static final long RETRY_NANOS = 1_000_000_000L;

  private final Disk disk;
  private final Sectors sectors;
  private final ByteBuffer buffer;
  private final int segmentBytes;
  private final Halt halt;

  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
  private final List<FileId> left = new ArrayList<>();
  private boolean mayLeave;
  private Runnable ended = () -> {};
  private long nowNanos;
  private long retryAtNanos = TimerQueue.NONE;

  /**
   * @param buffer is its own until it has ended
   */
  LogWipe(Disk disk, Sectors sectors, ByteBuffer buffer, int segmentBytes, Halt halt) {
    this.disk = disk;
    this.sectors = sectors;
    this.buffer = buffer;
    this.segmentBytes = segmentBytes;
    this.halt = halt;
  }

  /**
   * Begins; {@code then} runs when all is durable, unless the node halts.
   *
   * @param lostFiles are missing, or have another size than a segment
   * @param blocks ranges of whole blocks
   */
  void begin(List<FileId> lostFiles, List<DamagedRange> blocks, Runnable then) {
    mayLeave = false;
    wipe(lostFiles, blocks, then);
  }

  /**
   * Like {@link #begin}, at startup. Only a running node can free space, so short files are left.
   */
  void beginAtBoot(List<FileId> lostFiles, List<DamagedRange> blocks, Runnable then) {
    mayLeave = true;
    wipe(lostFiles, blocks, then);
  }

  /** The files that had no space to get their size back. */
  List<FileId> left() {
    return left;
  }

  private void wipe(List<FileId> lostFiles, List<DamagedRange> blocks, Runnable then) {
    ended = then;
    lostFiles.reversed().forEach(this::recreate);
    for (DamagedRange range : blocks) {
      for (long at = range.offset(); at < range.end(); at += buffer.capacity()) {
        long offset = at;
        int bytes = (int) Math.min(buffer.capacity(), range.end() - at);
        steps.add(() -> writeBlanks(range.file(), offset, bytes));
      }
    }
    next();
  }

  /** Sets the time before each flush. */
  void time(long nanos) {
    nowNanos = nanos;
    if (retryAtNanos != TimerQueue.NONE && nanos >= retryAtNanos) {
      retryAtNanos = TimerQueue.NONE;
      next();
    }
  }

  long nextDeadlineNanos() {
    return retryAtNanos;
  }

  /** A creation that was refused may have left a part of the file. */
  private void recreate(FileId file) {
    Disk.Handler created = (status, none, length) -> created(file, status);
    steps.addFirst(() -> disk.create(file, segmentBytes, sectors.blanks(file), created));
    steps.addFirst(() -> disk.delete(file, (status, none, length) -> deleted(file, status)));
  }

  private void created(FileId file, DiskStatus status) {
    if (status == DiskStatus.NO_SPACE && mayLeave) {
      leave(file);
    } else if (status == DiskStatus.NO_SPACE) {
      recreate(file);
      awaitSpace();
    } else {
      done("creating", file, status);
    }
  }

  private void writeBlanks(FileId file, long offset, int bytes) {
    if (left.contains(file) && mayLeave) {
      next();
      return;
    }
    sectors.blanks(file).put(offset, buffer, bytes);
    disk.write(
        file,
        offset,
        buffer,
        0,
        bytes,
        true,
        (status, _, _) -> written(file, offset, bytes, status));
  }

  private void written(FileId file, long offset, int bytes, DiskStatus status) {
    if (status == DiskStatus.NO_SPACE && mayLeave && offset + bytes > disk.space().bytes(file)) {
      leave(file);
    } else if (status == DiskStatus.NO_SPACE) {
      steps.addFirst(() -> writeBlanks(file, offset, bytes));
      awaitSpace();
    } else {
      disk.space().reaches(file, offset + bytes);
      done("overwriting a part of", file, status);
    }
  }

  private void leave(FileId file) {
    left.add(file);
    next();
  }

  private void awaitSpace() {
    retryAtNanos = nowNanos + RETRY_NANOS;
  }

  private void deleted(FileId file, DiskStatus status) {
    done("deleting", file, status == DiskStatus.NO_SUCH_FILE ? DiskStatus.OK : status);
  }

  private void done(String doing, FileId file, DiskStatus status) {
    if (status == DiskStatus.OK) {
      next();
    } else {
      String what = doing + " the damaged log file " + file.id() + " failed with " + status;
      halt.halt(HaltReason.DISK_FAILURE, what + "; see the device and its free space");
    }
  }

  private void next() {
    (steps.isEmpty() ? ended : steps.remove()).run();
  }
}
