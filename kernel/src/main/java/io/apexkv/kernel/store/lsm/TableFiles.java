package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.RepairTracker;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Prng;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Halt;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.VersionSet;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Creates a node's SSTable files, and deletes obsolete ones. */
final class TableFiles {
  private final Disk disk;
  private final TableSpaceBudget space;
  private final RepairTracker repairs;
  private final Halt halt;
  private final LongMap<VersionSet> groups = new LongMap<>();

  /** The files to delete, one at a time, with their callbacks. */
  private final TreeMap<FileId, List<Runnable>> deleting = new TreeMap<>();

  private long salt;

  TableFiles(Disk disk, TableSpaceBudget space, RepairTracker repairs, Halt halt) {
    this.disk = disk;
    this.space = space;
    this.repairs = repairs;
    this.halt = halt;
  }

  VersionSet of(long group) {
    VersionSet known = groups.get(group);
    if (known == null) {
      known = new VersionSet(group, disk.space());
      groups.put(group, known);
    }
    return known;
  }

  /** Registers the files that were found at startup. */
  void recovered() {
    for (FileId file : disk.space().files(FileId.Kind.TABLE)) {
      of(SsTable.group(file)).found(file);
      salt += Mix.mix64(file.id());
    }
  }

  /** The block cache needs unique sequences, even if a restarted node gets the same seed again. */
  long newSequence(Prng random) {
    return SsTable.sequenceOf(random.next() ^ salt);
  }

  TableSpaceBudget space() {
    return space;
  }

  /**
   * Creates a file, which is protected until {@link VersionSet#endWriting}. A corrupt copy of the
   * same table is overwritten in place, so a crash leaves it no worse than it was.
   */
  void prepare(FileId file, long bytes, SnapshotFiles.Made then) {
    VersionSet versions = of(SsTable.group(file));
    versions.beginWriting(file);
    Runnable create = () -> space.reclaim(bytes, () -> create(versions, file, bytes, then));
    if (disk.space().bytes(file) >= bytes && !deleting.containsKey(file)) {
      then.made(true);
    } else if (versions.exists(file)) {
      delete(file).add(create);
    } else {
      create.run();
    }
  }

  private void create(VersionSet versions, FileId file, long bytes, SnapshotFiles.Made then) {
    disk.create(
        file,
        bytes,
        FileContent.UNWRITTEN,
        (status, _, _) -> {
          versions.created(file); // a part of it may exist in any case
          if (status == DiskStatus.OK || status == DiskStatus.NO_SPACE) {
            then.made(status == DiskStatus.OK);
          } else {
            failed("creating", file, status);
          }
        });
  }

  /** A fetched table is complete. */
  void arrived(SsTable table) {
    long group = SsTable.group(table.file());
    if (of(group).arrived(table)) {
      repairs.repaired(DamagedPart.TABLE, group, table.file());
    }
  }

  /** Deletes a group's unreferenced files. */
  void deleteObsolete(VersionSet versions) {
    for (FileId file : versions.obsoleteFiles()) {
      delete(file);
    }
  }

  /** Returns what will run when the file is gone. */
  private List<Runnable> delete(FileId file) {
    boolean isIdle = deleting.isEmpty();
    List<Runnable> waiting = deleting.computeIfAbsent(file, _ -> new ArrayList<>());
    if (isIdle) {
      deleteNext();
    }
    return waiting;
  }

  private void deleteNext() {
    FileId file = deleting.firstKey();
    disk.delete(
        file,
        (status, _, _) -> {
          if (status == DiskStatus.OK || status == DiskStatus.NO_SUCH_FILE) {
            deleted(file);
          } else {
            failed("deleting", file, status);
          }
        });
  }

  private void deleted(FileId file) {
    List<Runnable> waiting = Objects.requireNonNull(deleting.remove(file));
    if (of(SsTable.group(file)).deleted(file)) {
      repairs.repaired(DamagedPart.TABLE, SsTable.group(file), file);
    }
    if (!deleting.isEmpty()) {
      deleteNext();
    }
    waiting.forEach(Runnable::run);
  }

  private void failed(String what, FileId file, DiskStatus status) {
    String name = Long.toHexString(file.id());
    halt.halt(
        HaltReason.DISK_FAILURE,
        what + " table file " + name + " failed with " + status + "; see the device");
  }
}
