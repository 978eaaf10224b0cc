package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Host;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Reads each {@linkplain ParkedFiles parked log file} during recovery, and passes it to its group's
 * {@link ParkedChain}. A corrupt file is a loss only if the group's log has a gap without it.
 */
final class ParkedScan {

  private record Listed(FileId file, long bytes, ParkedChain chain) {}

  private final Disk disk;
  private final Sectors sectors;
  private final ByteBuffer window;
  private final Halt halt;
  private final ArrayDeque<Listed> left = new ArrayDeque<>();
  private Runnable ended = () -> {};
  private long highestNumber;

  ParkedScan(Disk disk, Sectors sectors, ByteBuffer window, Halt halt) {
    this.disk = disk;
    this.sectors = sectors;
    this.window = window;
    this.halt = halt;
  }

  /** Notes the parked files among rows of {@link Host#diskList}. */
  void list(ByteBuffer rows, int length, GroupLog[] groups) {
    for (int row = 0; row < length; row += Host.LIST_ROW_BYTES) {
      if (rows.get(row) == FileId.Kind.PARKED.code()) {
        FileId file = new FileId(FileId.Kind.PARKED, rows.getLong(row + 8));
        int place = GroupLog.place(groups, ParkedHeader.group(file));
        if (place >= 0) {
          highestNumber = Math.max(highestNumber, ParkedHeader.number(file));
          left.add(new Listed(file, rows.getLong(row + 16), groups[place].parked));
        }
      }
    }
  }

  /** The highest number of any listed file. */
  long highestNumber() {
    return highestNumber;
  }

  /** Reads them, and then continues unless the node halts. */
  void read(Runnable then) {
    ended = then;
    next();
  }

  private void next() {
    while (!left.isEmpty() && left.element().bytes() <= ParkedHeader.ENTRIES_AT) {
      skip(0);
    }
    if (left.isEmpty()) {
      ended.run();
    } else {
      disk.read(left.element().file(), 0, window, 0, ParkedHeader.ENTRIES_AT, this::headerRead);
    }
  }

  private void skip(long damagedAt) {
    Listed listed = left.remove();
    listed.chain().broken(listed.file(), damagedAt);
  }

  private void headerRead(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    FileId file = left.element().file();
    ParkedHeader header =
        status == DiskStatus.OK ? ParkedHeader.decode(sectors, file, window) : null;
    if (header == null || header.fileBytes() > left.element().bytes()) {
      skip(header == null ? 0 : left.element().bytes());
      next();
    } else if (header.sectoredBytes() > window.capacity()) {
      halt.halt(
          HaltReason.OUT_OF_MEMORY,
          ParkedFiles.name(file)
              + " has more bytes than a chunk of memory: configure chunks as large as when it was"
              + " written");
    } else {
      disk.read(
          file,
          ParkedHeader.ENTRIES_AT,
          window,
          0,
          header.sectoredBytes(),
          (outcome, buffer, bytes) -> entriesRead(header, outcome));
    }
  }

  private void entriesRead(ParkedHeader header, DiskStatus status) {
    int at = ParkedHeader.ENTRIES_AT;
    long damagedAt =
        status == DiskStatus.OK ? header.open(sectors, at, window, header.sectoredBytes()) : at;
    ParkedFileIndex run = damagedAt < 0 ? ParkedFileIndex.of(header, window) : null;
    if (run == null) {
      skip(Math.max(at, damagedAt));
      next();
    } else {
      // If the last process was killed, what can be read need not be durable.
      disk.sync(header.file(), (outcome, buffer, bytes) -> synced(run, outcome));
    }
  }

  private void synced(ParkedFileIndex run, DiskStatus status) {
    if (ParkedFiles.succeeded(status, "syncing", run.header().file(), halt)) {
      left.remove().chain().found(run);
      next();
    }
  }
}
