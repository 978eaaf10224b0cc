package io.apexkv.kernel.store.wal;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** Verifies one {@linkplain ParkedFiles parked log file} for the scrubber, in a borrowed buffer. */
record ParkedScrub(Disk disk, Sectors sectors, ByteBuffer window, ParkedHeader header) {

  /**
   * @param then gets the offset of the first damaged sector; -1 if there is none
   */
  void read(LongConsumer then) {
    read(
        0,
        ParkedHeader.ENTRIES_AT,
        damagedAt -> {
          if (damagedAt >= 0) {
            then.accept(damagedAt);
          } else {
            read(ParkedHeader.ENTRIES_AT, header.sectoredBytes(), then);
          }
        });
  }

  private void read(long fileOffset, int bytes, LongConsumer then) {
    disk.read(
        header.file(),
        fileOffset,
        window,
        0,
        bytes,
        (status, buffer, length) -> {
          boolean isRead = status == DiskStatus.OK && length == bytes;
          then.accept(isRead ? header.open(sectors, fileOffset, window, bytes) : fileOffset);
        });
  }
}
