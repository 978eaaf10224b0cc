package io.apexkv.kernel.store.lsm;

import io.apexkv.kernel.DiskStatus;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.ValueRef;
import io.apexkv.kernel.store.io.Disk;
import io.apexkv.kernel.store.io.Sectors;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.sstable.TableParser;
import io.apexkv.kernel.store.lsm.version.LsmVersion;
import io.apexkv.kernel.store.lsm.version.RunOrder;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.snapshot.SnapshotListener.UnlistedTables;
import io.apexkv.kernel.store.snapshot.SnapshotWriter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads all table files of a partition, and adds the tables that an incomplete manifest does not
 * list. It drops and reports an unlisted table that is unfinished or corrupt.
 *
 * <p>A table with writes after the snapshot is omitted only if it is redundant: the snapshot's own
 * tables have its older keys, and the log has its newer keys.
 */
final class ManifestRecovery {
  private static final int MAX_READ_BYTES = 256 << 10;

  private final Disk disk;
  private final Sectors sectors;
  private final ByteBuffer buffer;
  private final LsmVersion listed;
  private final UnlistedTables unlisted;
  private final Consumer<LsmVersion> then;
  private final ArrayDeque<FileId> files = new ArrayDeque<>();
  private final RunOrder order = new RunOrder();

  /** The highest version in each listed table. */
  private final TreeMap<FileId, Long> listedVersions = new TreeMap<>();

  private boolean needsLaterTables;

  // Of the current file.
  private long sequence;
  private long tableVersion;

  ManifestRecovery(
      Disk disk,
      Sectors sectors,
      LsmVersion listed,
      UnlistedTables unlisted,
      Consumer<LsmVersion> then) {
    this.disk = disk;
    this.sectors = sectors;
    this.listed = listed;
    this.unlisted = unlisted;
    this.then = then;
    buffer = unlisted.readBuffer();
    listed.tables().forEach(table -> listedVersions.put(table.file(), 0L));
  }

  void start(long group, Collection<FileId> allTables) {
    for (FileId file : allTables) {
      if (SsTable.group(file) == group) {
        files.add(file);
      }
    }
    needsLaterTables =
        unlisted.isOutdated() || !new TreeSet<>(files).containsAll(listedVersions.keySet());
    if (needsLaterTables || unlisted.lacksRows()) {
      nextFile();
    } else {
      then.accept(listed);
    }
  }

  private void nextFile() {
    if (!files.isEmpty()) {
      sequence = 0;
      tableVersion = 0;
      read(files.removeFirst(), SnapshotWriter.fileOffset(0), new TableParser(this::addItem));
      return;
    }
    for (SortedRun run : listed.runs().reversed()) {
      long maxVersion = 0;
      for (SsTable table : run.tables()) {
        maxVersion = Math.max(maxVersion, listedVersions.getOrDefault(table.file(), 0L));
      }
      order.addRun(run.tables(), maxVersion);
    }
    then.accept(order.build());
  }

  private void read(FileId file, long offset, TableParser parser) {
    long left = (disk.space().bytes(file) - offset) & -Sectors.BLOCK_BYTES;
    int bytes = Math.clamp(left, 0, Math.min(MAX_READ_BYTES, buffer.capacity()));
    if (bytes == 0) {
      endFile(file, parser);
      return;
    }
    Disk.Handler onRead =
        (status, _, _) -> {
          if (status == DiskStatus.OK && parse(file, offset, bytes, parser)) {
            read(file, offset + bytes, parser);
          } else {
            endFile(file, parser);
          }
        };
    disk.read(file, offset, buffer, 0, bytes, onRead);
  }

  /** Returns false at the end of the payload, or at an invalid sector. */
  private boolean parse(FileId file, long offset, int bytes, TableParser parser) {
    sequence = sequence == 0 ? Sectors.sequence(buffer, 0) : sequence;
    for (int at = 0; at < bytes && !parser.isComplete(); at += Sectors.SECTOR_BYTES) {
      if (sectors.classify(file, offset + at, buffer, at) != Sectors.Kind.VALID
          || Sectors.sequence(buffer, at) != sequence) {
        return false;
      }
      disk.accept(file, offset + at, buffer, at, Sectors.SECTOR_BYTES);
      parser.add(buffer, at, Sectors.PAYLOAD_BYTES);
    }
    return !parser.isComplete();
  }

  private void addItem(ValueRef item) {
    long version = item.isTombstone() ? 0 : unlisted.policy().versionOf(item);
    tableVersion = Math.max(tableVersion, version);
    if (version > unlisted.snapshotVersion()) {
      unlisted.newerKeys().add(item);
    }
  }

  private void endFile(FileId file, TableParser parser) {
    boolean isListed = listedVersions.replace(file, tableVersion) != null;
    boolean isNeeded =
        !isListed && (needsLaterTables || tableVersion <= unlisted.snapshotVersion());
    if (isNeeded && parser.isComplete()) {
      order.addTable(parser.table(file, sequence), parser.lastKey(), tableVersion);
    } else if (isNeeded) {
      unlisted.policy().droppedTable();
    }
    unlisted.newerKeys().endTable(isNeeded && parser.isComplete());
    nextFile();
  }
}
