package io.apexkv.kernel.node;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Memory;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Halt;
import java.util.List;

/**
 * Files that only keep room, so that nobody else takes what the next snapshots need. Nothing reads
 * them, so whatever a crash leaves of one is as good as any other.
 */
final class Ballast {
  /** A snapshot that needs the room waits for the file that is being made. */
  private static final long MOST_FILE_BYTES = 256L << 20;

  private final Disk disk;
  private final Halt halt;

  Ballast(Disk disk, Halt halt) {
    this.disk = disk;
    this.halt = halt;
  }

  long bytes() {
    return disk.space().bytes(FileId.Kind.BALLAST);
  }

  /** Adds a file of about so many bytes, at least a block. Tells whether there was room for it. */
  void add(long bytes, Runnable added, Runnable refused) {
    List<FileId> files = files();
    FileId file = new FileId(FileId.Kind.BALLAST, files.isEmpty() ? 1 : files.getLast().id() + 1);
    disk.create(
        file,
        Math.min(MOST_FILE_BYTES, bytes & -Memory.ALIGNMENT_BYTES),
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

  /** Begins to delete what is left of a lost file, so that it is made anew; false if none is. */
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
