package io.apexkv.kernel.store.table;

import io.apexkv.kernel.DamagedPart;
import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileContent;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.HaltReason;
import io.apexkv.kernel.Repairs;
import io.apexkv.kernel.base.LongMap;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.wal.Disk;
import io.apexkv.kernel.store.wal.Halt;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Makes the files of a node's tables, and deletes those that nobody needs. */
final class TableFiles {
  private final Disk disk;
  private final TableRoom room;
  private final Repairs repairs;
  private final Halt halt;
  private final LongMap<GroupTables> groups = new LongMap<>();

  /** The files that are to be deleted, and what waits for each. They go one at a time. */
  private final TreeMap<FileId, List<Runnable>> deleting = new TreeMap<>();

  TableFiles(Disk disk, TableRoom room, Repairs repairs, Halt halt) {
    this.disk = disk;
    this.room = room;
    this.repairs = repairs;
    this.halt = halt;
  }

  GroupTables of(long group) {
    GroupTables known = groups.get(group);
    if (known == null) {
      known = new GroupTables(group, disk.space());
      groups.put(group, known);
    }
    return known;
  }

  /** The files are listed, and none was made yet. */
  void recovered() {
    for (FileId file : disk.space().files(FileId.Kind.TABLE)) {
      of(SortedTable.group(file)).found(file);
    }
  }

  TableRoom room() {
    return room;
  }

  /**
   * Makes a file. It stays until {@link GroupTables#endWriting}, which has to follow in any case. A
   * damaged copy of the same table is written over, so a crash leaves it no worse than it was.
   */
  void make(FileId file, long bytes, SnapshotFiles.Made then) {
    GroupTables tables = of(SortedTable.group(file));
    tables.beginWriting(file);
    Runnable create = () -> room.clear(bytes, () -> create(tables, file, bytes, then));
    if (disk.space().bytes(file) >= bytes && !deleting.containsKey(file)) {
      then.made(true);
    } else if (tables.exists(file)) {
      delete(file).add(create);
    } else {
      create.run();
    }
  }

  private void create(GroupTables tables, FileId file, long bytes, SnapshotFiles.Made then) {
    disk.create(
        file,
        bytes,
        FileContent.UNWRITTEN,
        (status, _, _) -> {
          tables.made(file); // a part of it may exist in any case
          if (status == DiskStatus.OK || status == DiskStatus.NO_SPACE) {
            then.made(status == DiskStatus.OK);
          } else {
            failed("creating", file, status);
          }
        });
  }

  /** A fetched table is whole. */
  void arrived(SortedTable table) {
    long group = SortedTable.group(table.file());
    if (of(group).arrived(table)) {
      repairs.repaired(DamagedPart.TABLE, group, table.file());
    }
  }

  /** Deletes what a group needs no more. */
  void collect(GroupTables tables) {
    for (FileId file : tables.garbage()) {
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
    if (of(SortedTable.group(file)).deleted(file)) {
      repairs.repaired(DamagedPart.TABLE, SortedTable.group(file), file);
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
