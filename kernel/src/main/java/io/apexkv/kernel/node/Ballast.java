package io.apexkv.kernel.node;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import java.util.List;

/**
 * Ballast files, which reserve disk space for the next snapshots. They are never read, so their
 * content after a crash does not matter.
 */
final class Ballast {
  /** Limits how long a snapshot that needs the space waits for a ballast file to be created. */
  private static final long MAX_FILE_BYTES = 256L << 20;

  private final Disk disk;
  private final Halt halt;

  Ballast(Disk disk, Halt halt) {
    this.disk = disk;
    this.halt = halt;
  }

  long bytes() {
    return disk.space().bytes(FileId.Kind.BALLAST);
  }

  /**
   * Creates a file of about this size, at least a block. Runs {@code refused} if the disk is full.
   */
  void add(long bytes, Runnable added, Runnable refused) {
    Check.that(bytes >= Memory.ALIGNMENT_BYTES, "a ballast file has at least a block", bytes);
    List<FileId> files = files();
    FileId file = new FileId(FileId.Kind.BALLAST, files.isEmpty() ? 1 : files.getLast().id() + 1);
    disk.create(
        file,
        Math.min(MAX_FILE_BYTES, bytes & -Memory.ALIGNMENT_BYTES),
        (status, ignored, length) -> {
          if (status == DiskStatus.OK) {
            added.run();
          } else if (status == DiskStatus.NO_SPACE) {
            delete(file, refused); // a part of it may exist
          } else {
            failed("creating", file, status);
          }
        });
  }

  /** Begins to delete the last file; false if there is none. */
  boolean release(Runnable then) {
    if (bytes() == 0) {
      return false;
    }
    delete(files().getLast(), then);
    return true;
  }

  /** Starts deleting the remains of a lost file, so that it is recreated; false if none is lost. */
  boolean dropLost(Runnable then) {
    FileId lost = disk.space().lostBallast();
    if (lost != null) {
      delete(lost, then);
    }
    return lost != null;
  }

  private List<FileId> files() {
    return disk.space().files(FileId.Kind.BALLAST);
  }

  private void delete(FileId file, Runnable then) {
    disk.delete(
        file,
        (status, ignored, length) -> {
          if (status == DiskStatus.OK || status == DiskStatus.NO_SUCH_FILE) {
            then.run();
          } else {
            failed("deleting", file, status);
          }
        });
  }

  private void failed(String what, FileId file, DiskStatus status) {
    halt.halt(
        HaltReason.DISK_FAILURE,
        what + " ballast file " + file.id() + " failed with " + status + "; see the device");
  }
}
