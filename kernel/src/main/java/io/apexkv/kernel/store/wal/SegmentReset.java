package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;

/**
 * Reformats a corrupt log file that is no longer needed, while the node runs. It overwrites the
 * file with blank sectors, which needs no free space. Only a lost file is recreated.
 */
final class SegmentReset {

  private static final int SLICE_BYTES = 256 << 10;

  private final Disk disk;
  private final Sectors sectors;
  private final LogReader reader;
  private final Segments segments;
  private final int segmentBytes;
  private final Halt halt;

  private boolean isBusy;

  SegmentReset(
      Disk disk,
      Sectors sectors,
      LogReader reader,
      Segments segments,
      int segmentBytes,
      Halt halt) {
    this.disk = disk;
    this.sectors = sectors;
    this.reader = reader;
    this.segments = segments;
    this.segmentBytes = segmentBytes;
    this.halt = halt;
  }

  /** Does nothing while another file is renewed. On a full disk, {@code renewed} does not run. */
  void begin(FileId file, boolean isLost, Runnable renewed) {
    if (isBusy) {
      return;
    }
    isBusy = true;
    if (isLost) {
      recreate(file, renewed);
    } else {
      wipe(file, 0, renewed);
    }
  }

  private void wipe(FileId file, int offset, Runnable renewed) {
    reader.borrow(
        () -> {
          ByteBuffer slice = reader.window();
          int bytes = Math.min(Math.min(SLICE_BYTES, slice.capacity()), segmentBytes - offset);
          sectors.blanks(file).put(offset, slice, bytes);
          disk.write(
              file,
              offset,
              slice,
              0,
              bytes,
              true,
              (status, ignored, length) -> {
                reader.end();
                wiped(file, status, offset + bytes, renewed);
              });
        });
  }

  /** Nothing rests on these writes, so a file that does not take them is replaced. */
  private void wiped(FileId file, DiskStatus status, int end, Runnable renewed) {
    if (status != DiskStatus.OK) {
      recreate(file, renewed);
      return;
    }
    disk.space().reaches(file, end); // it may have been cut short
    if (end < segmentBytes) {
      wipe(file, end, renewed);
    } else {
      end(renewed);
    }
  }

  private void recreate(FileId file, Runnable renewed) {
    if (!segments.names(file)) {
      end(renewed);
      return;
    }
    disk.delete(
        file,
        (deletion, none, zero) -> {
          if (deletion == DiskStatus.OK || deletion == DiskStatus.NO_SUCH_FILE) {
            disk.create(
                file,
                segmentBytes,
                sectors.blanks(file),
                (status, _, _) -> created(file, status, renewed));
          } else {
            failed("deleting", file, deletion);
          }
        });
  }

  private void created(FileId file, DiskStatus status, Runnable renewed) {
    if (status == DiskStatus.OK) {
      end(renewed);
    } else if (status == DiskStatus.NO_SPACE) {
      isBusy = false;
    } else {
      failed("creating", file, status);
    }
  }

  private void end(Runnable renewed) {
    isBusy = false;
    renewed.run();
  }

  private void failed(String doing, FileId file, DiskStatus status) {
    halt.halt(
        HaltReason.DISK_FAILURE,
        doing
            + " the damaged log file "
            + file.id()
            + " failed with "
            + status
            + "; see the device");
  }
}
