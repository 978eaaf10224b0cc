package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Disk;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Reads the files of the superblock, one slot at a time. Nobody may write them meanwhile. */
final class SuperblockScan {

  private final Disk disk;
  private final ByteBuffer buffer;
  private @Nullable DiskStatus failedRead;

  /**
   * @param buffer space for one slot
   */
  SuperblockScan(Disk disk, ByteBuffer buffer) {
    this.disk = disk;
    this.buffer = buffer;
  }

  /** Reads the files that have their size; -1 stands for a missing one. */
  void read(long firstBytes, long secondBytes, Consumer<SuperblockFiles> then) {
    readFile(
        Superblock.FILE,
        firstBytes,
        first ->
            readFile(
                Superblock.SECOND_FILE,
                secondBytes,
                second -> then.accept(new SuperblockFiles(first, second))));
  }

  /** How a read has failed, or null if none has. */
  @Nullable
  DiskStatus failedRead() {
    return failedRead;
  }

  private void readFile(FileId file, long bytes, Consumer<SuperblockFile> then) {
    if (bytes == Superblock.FILE_BYTES) {
      readSlot(
          file,
          0,
          even -> readSlot(file, 1, odd -> then.accept(new SuperblockFile(bytes, even, odd))));
    } else {
      then.accept(SuperblockFile.ofWrongSize(bytes));
    }
  }

  private void readSlot(FileId file, int slot, Consumer<SuperblockSlot> then) {
    disk.read(
        file,
        (long) slot * Superblock.SLOT_BYTES,
        buffer,
        0,
        Superblock.SLOT_BYTES,
        (status, ignored, length) -> {
          if (status == DiskStatus.OK && length == Superblock.SLOT_BYTES) {
            long fileOffset = (long) slot * Superblock.SLOT_BYTES;
            then.accept(
                SuperblockSlot.decode(
                    buffer, 0, slot, bytes -> disk.accept(file, fileOffset, buffer, 0, bytes)));
          } else {
            failedRead = status;
            then.accept(SuperblockSlot.unreadable(slot));
          }
        });
  }
}
