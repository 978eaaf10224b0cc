package io.apexkv.kernel.store.superblock;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.Check;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.io.Known;
import io.apexkv.kernel.store.io.Sectors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the mirrored superblock, which has two files. A copy is durable when all files <em>in
 * use</em> have it.
 *
 * <p>Every file of the right size is in use. Any other is recreated, while copies go to the
 * remaining file, and is in use before it gets its first copy. So a file with an intact copy has
 * received every later acknowledged copy, which {@link SuperblockFiles} relies on. A new directory,
 * or one from below level 2, gets its second file in this way too.
 */
public final class SuperblockPair {

  /** Who has the content. */
  interface Owner {
    /** The copy in flight is durable. */
    void written();

    /** The pair may be {@link #isReady ready} again. */
    void resume(boolean wantsCopy);
  }

  private final Disk disk;
  private final ByteBuffer buffer;
  private final SuperblockScan scan;
  private final RepairTracker repairs;
  private final Halt halt;
  private final Sectors sectors = Sectors.ofSuperblock();
  private final ByteBuffer payload = ByteBuffer.allocate(Superblock.SLOT_BYTES);
  private final Disk.Handler written = this::written;

  private final List<FileId> inUse = new ArrayList<>();
  private final List<FileId> beingCreated = new ArrayList<>();

  /** Whether a file in use has no copy yet, and gets none from the writes in flight. */
  private boolean hasEmptyFile;

  private @Nullable Owner owner;
  private @Nullable SuperblockFiles found;

  /** The copy that is being written, or else the last one. */
  private @Nullable Superblock copy;

  private int writesInFlight;

  /** Who waits for a check, which begins when no write is in flight. */
  private @Nullable Runnable checked;

  /**
   * @param buffer space for one slot, this pair's alone
   */
  public SuperblockPair(Disk disk, ByteBuffer buffer, RepairTracker repairs, Halt halt) {
    this.disk = disk;
    this.buffer = buffer;
    this.scan = new SuperblockScan(disk, buffer);
    this.repairs = repairs;
    this.halt = halt;
  }

  /** Reads the files at startup, and changes nothing. */
  public void read(FileList files, Consumer<SuperblockFiles> then) {
    scan.read(
        files.superblockBytes(Superblock.FILE),
        files.superblockBytes(Superblock.SECOND_FILE),
        read -> {
          found = read;
          then.accept(read);
        });
  }

  /** How a read has failed, or null if none has. */
  public @Nullable DiskStatus failedRead() {
    return scan.failedRead();
  }

  /** Repairs what {@link #read} has found, which must have no {@link SuperblockFiles#problem}. */
  public void open(Runnable then) {
    SuperblockFiles files = Known.value(found, "the files were read");
    files.damages().forEach(damage -> report(damage.file(), damage.offset()));
    for (FileId file : Superblock.FILES) {
      if (files.of(file).hasItsSize()) {
        inUse.add(file);
      }
    }
    Superblock newest = Known.value(files.newest(), "a copy is intact");
    new SuperblockRepair(disk, buffer, halt, then).begin(files, newest);
  }

  void belongsTo(Owner newOwner) {
    owner = newOwner;
  }

  /** Whether a copy can be written now. */
  boolean isReady() {
    return writesInFlight == 0 && checked == null && !inUse.isEmpty();
  }

  /** Returns the copy as it is written. */
  Superblock write(Superblock content) {
    int flag = Superblock.IN_TWO_FILES;
    boolean lacksFlag = inUse.contains(Superblock.SECOND_FILE) && !content.has(flag);
    Superblock next = lacksFlag ? content.with(flag) : content;
    Check.that(copy == null || next.sequence() == copy.sequence() + 1, "copies alternate slots");
    copy = next;
    hasEmptyFile = false;
    int bytes = next.encode(buffer, 0, sectors, payload);
    writesInFlight = inUse.size();
    for (FileId file : inUse) {
      disk.write(file, Superblock.slotOffset(next.sequence()), buffer, 0, bytes, true, written);
    }
    return next;
  }

  private void written(DiskStatus status, @Nullable ByteBuffer ignored, int length) {
    if (status != DiskStatus.OK) {
      failed("writing", status);
    } else if (--writesInFlight == 0) {
      complete();
      if (checked != null) {
        list();
      }
      owner().written();
    }
  }

  /** Begins to make the files that are not in use. After a full disk, this is the next attempt. */
  private void complete() {
    boolean isWhole = !hasEmptyFile;
    for (FileId file : Superblock.FILES) {
      if (!inUse.contains(file)) {
        isWhole = false;
        recreate(file);
      }
    }
    if (isWhole) {
      repairs.repaired(DamagedPart.SUPERBLOCK, 0);
    }
  }

  private void recreate(FileId file) {
    if (!beingCreated.contains(file)) {
      beingCreated.add(file);
      disk.delete(file, (status, ignored, length) -> deleted(file, status));
    }
  }

  private void deleted(FileId file, DiskStatus deletion) {
    if (deletion == DiskStatus.OK || deletion == DiskStatus.NO_SUCH_FILE) {
      disk.create(
          file,
          Superblock.FILE_BYTES,
          sectors.blanks(Superblock.FILE),
          (status, ignored, length) -> created(file, status));
    } else {
      failed("deleting a file of", deletion);
    }
  }

  private void created(FileId file, DiskStatus status) {
    beingCreated.remove(file);
    if (status == DiskStatus.OK) {
      inUse.add(file);
      hasEmptyFile = true;
      owner().resume(true);
    } else if (status != DiskStatus.NO_SPACE || (inUse.isEmpty() && beingCreated.isEmpty())) {
      failed("creating a file of", status);
    } else if (repairs.isOpen(DamagedPart.SUPERBLOCK, 0)) {
      repairs.stuck(DamagedPart.SUPERBLOCK, 0);
    }
  }

  /** Reads the files of a running node, and repairs them from memory. Copies wait meanwhile. */
  void check(Runnable then) {
    checked = then;
    if (writesInFlight == 0) {
      list();
    }
  }

  private void list() {
    List<FileId> filled = hasEmptyFile ? List.of() : List.copyOf(inUse);
    disk.list(
        buffer,
        0,
        buffer.capacity(),
        (status, ignored, length) -> {
          if (status != DiskStatus.OK || filled.isEmpty()) {
            endCheck(); // a new file waits for its copy, which is more urgent
            return;
          }
          FileList files = FileList.read(buffer, 0, length);
          scan.read(
              bytesOf(Superblock.FILE, filled, files),
              bytesOf(Superblock.SECOND_FILE, filled, files),
              read -> verify(filled, read));
        });
  }

  private static long bytesOf(FileId file, List<FileId> filled, FileList files) {
    return filled.contains(file) ? files.superblockBytes(file) : -1;
  }

  private void verify(List<FileId> filled, SuperblockFiles files) {
    boolean isIntact = true;
    for (FileId file : filled) {
      List<DamagedRange> damages = files.of(file).damages(file);
      SuperblockSlot older = files.of(file).slotOf(copy().sequence() + 1);
      if (!damages.isEmpty() || files.of(file).sequence() != copy().sequence()) {
        isIntact = false;
        long newestAt = Superblock.slotOffset(copy().sequence());
        report(file, damages.isEmpty() ? newestAt : damages.getFirst().offset());
      } else if (older.mayBeErased() && copy().has(Superblock.IN_TWO_FILES)) {
        isIntact = false;
        report(file, older.zerosAt());
      }
      if (!files.of(file).hasItsSize()) {
        inUse.remove(file);
      }
    }
    if (isIntact) {
      endCheck();
    } else {
      new SuperblockRepair(disk, buffer, halt, this::endCheck).begin(files, copy());
    }
  }

  private void endCheck() {
    Runnable then = Known.value(checked, "somebody waits for the check");
    checked = null;
    complete();
    owner().resume(false);
    then.run();
  }

  private void report(FileId file, long offset) {
    repairs.found(DamagedPart.SUPERBLOCK, 0, file, offset);
  }

  private void failed(String what, DiskStatus status) {
    halt.halt(
        HaltReason.DISK_FAILURE,
        what + " the superblock failed with " + status + "; see the device and its free space");
  }

  private Superblock copy() {
    return Known.value(copy, "a copy was written");
  }

  private Owner owner() {
    return Known.value(owner, "the pair has an owner");
  }
}
