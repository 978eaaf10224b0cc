package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Repairs the superblock files that have the right size, before the next copy is written.
 * Operations run one at a time and never touch the valid copy, so the repair is crash-safe.
 *
 * <ol>
 *   <li>Sync. What can be read need not be durable, if the last process was killed.
 *   <li>Write the newest copy to a file that lacks it. The next copy overwrites the one before, and
 *       the file must not fall back behind that one.
 *   <li>Write blanks over damage, and with two files also over zeros. That comes last, because an
 *       empty slot says that nothing newer was written.
 * </ol>
 */
final class SuperblockRepair {

  private final Disk disk;
  private final ByteBuffer buffer;
  private final Halt halt;
  private final Runnable then;
  private final FileContent blanks = Sectors.ofSuperblock().blanks(Superblock.FILE);
  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();

  /**
   * @param buffer space for one slot
   */
  SuperblockRepair(Disk disk, ByteBuffer buffer, Halt halt, Runnable then) {
    this.disk = disk;
    this.buffer = buffer;
    this.halt = halt;
    this.then = then;
  }

  void begin(SuperblockFiles found, Superblock newest) {
    for (FileId file : Superblock.FILES) {
      if (found.of(file).hasItsSize()) {
        steps.add(() -> disk.sync(file, this::done));
      }
    }
    for (FileId file : Superblock.FILES) {
      if (found.of(file).hasItsSize()) {
        plan(file, found.of(file), newest);
      }
    }
    next();
  }

  private void plan(FileId file, SuperblockFile found, Superblock newest) {
    SuperblockSlot own = found.slotOf(newest.sequence());
    SuperblockSlot other = found.slotOf(newest.sequence() + 1);
    boolean lacksNewest = own.sequence() != newest.sequence();
    if (lacksNewest) {
      steps.add(() -> writeCopy(file, newest));
    }
    for (SuperblockSlot slot : lacksNewest ? List.of(other) : List.of(own, other)) {
      long zerosAt = newest.has(Superblock.IN_TWO_FILES) ? slot.zerosAt() : -1;
      boolean areZerosFirst = zerosAt >= 0 && (slot.damagedAt() < 0 || zerosAt < slot.damagedAt());
      long at = areZerosFirst ? zerosAt : slot.damagedAt();
      if (at >= 0) {
        steps.add(() -> writeBlanks(file, at & -Sectors.BLOCK_BYTES));
      }
    }
  }

  private void writeCopy(FileId file, Superblock copy) {
    long offset = Superblock.slotOffset(copy.sequence());
    blanks.put(offset, buffer, Superblock.SLOT_BYTES);
    copy.encode(buffer, 0);
    disk.write(file, offset, buffer, 0, Superblock.SLOT_BYTES, true, this::done);
  }

  /** Up to the end of the slot. */
  private void writeBlanks(FileId file, long offset) {
    int bytes = (int) (Superblock.SLOT_BYTES - offset % Superblock.SLOT_BYTES);
    blanks.put(offset, buffer, bytes);
    disk.write(file, offset, buffer, 0, bytes, true, this::done);
  }

  private void done(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status == DiskStatus.OK) {
      next();
    } else {
      halt.halt(HaltReason.DISK_FAILURE, "making the superblock durable failed with " + status);
    }
  }

  private void next() {
    (steps.isEmpty() ? then : steps.remove()).run();
  }
}
