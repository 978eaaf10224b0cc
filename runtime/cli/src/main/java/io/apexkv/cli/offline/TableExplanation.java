package io.apexkv.cli.offline;

import io.apexkv.console.text.Facts;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.lsm.SortedRun;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.wal.DamagedRange;
import io.apexkv.kernel.store.wal.Superblock;
import io.apexkv.server.offline.SnapshotScan;
import io.apexkv.server.offline.StoppedFiles;
import io.apexkv.server.offline.TableScan;
import java.util.List;
import java.util.function.Consumer;

/** Explains a table by the row that the newest snapshot of its group has for it. */
final class TableExplanation {
  private final long group;
  private long keys;
  private long tombstones;

  private TableExplanation(long group) {
    this.group = group;
  }

  /**
   * @param rows gets each key
   */
  static FileExplanation of(
      StoppedFiles files, Superblock superblock, FileId file, Consumer<Facts> rows) {
    long group = SsTable.group(file);
    SnapshotScan one = new SnapshotScan(files, superblock, SnapshotFiles.file(group, 0));
    SnapshotScan other = new SnapshotScan(files, superblock, SnapshotFiles.file(group, 1));
    SnapshotScan newest = one.sequence() > other.sequence() ? one : other;
    newest.read((_, _, _) -> {});
    Facts facts = new Facts().add("kind", "table").add("group", group);
    List<SortedRun> runs = newest.runs().runs();
    for (int place = 0; place < runs.size(); place++) {
      for (SsTable table : runs.get(place).tables()) {
        if (table.file().equals(file)) {
          facts.add("run", place + 1).add("runs", runs.size());
          return new TableExplanation(group)
              .read(new TableScan(files, superblock, table), facts, rows);
        }
      }
    }
    return new FileExplanation(true, facts.add("state", "unused: the newest snapshot lacks it"));
  }

  private FileExplanation read(TableScan scan, Facts facts, Consumer<Facts> rows) {
    List<DamagedRange> damages =
        scan.read(
            (buffer, item, _) -> {
              boolean isTombstone = Items.isTombstone(buffer, item);
              keys += isTombstone ? 0 : 1;
              tombstones += isTombstone ? 1 : 0;
              rows.accept(FileExplanation.item(group, buffer, item));
            });
    facts.add("keys", keys).add("tombstones", tombstones).add("whole", damages.isEmpty());
    return FileExplanation.withDamages(damages, facts);
  }
}
