package io.apexkv.cli.offline;

import io.apexkv.console.text.Facts;
import io.apexkv.kernel.FileId;
import io.apexkv.kernel.store.Items;
import io.apexkv.kernel.store.io.DamagedRange;
import io.apexkv.kernel.store.lsm.sstable.SsTable;
import io.apexkv.kernel.store.lsm.version.SortedRun;
import io.apexkv.kernel.store.snapshot.SnapshotFiles;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.offline.SnapshotScan;
import io.apexkv.server.offline.SsTableScan;
import io.apexkv.server.offline.StoppedFiles;
import java.util.List;
import java.util.function.Consumer;

/** Describes an SSTable file offline, using its manifest entry in the group's newest snapshot. */
final class SsTableExplanation {
  private final long group;
  private long keys;
  private long tombstones;

  private SsTableExplanation(long group) {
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
    for (int runIndex = 0; runIndex < runs.size(); runIndex++) {
      for (SsTable table : runs.get(runIndex).tables()) {
        if (table.file().equals(file)) {
          facts.add("run", runIndex + 1).add("runs", runs.size());
          return new SsTableExplanation(group)
              .read(new SsTableScan(files, superblock, table), facts, rows);
        }
      }
    }
    return new FileExplanation(true, facts.add("state", "unused: the newest snapshot lacks it"));
  }

  private FileExplanation read(SsTableScan scan, Facts facts, Consumer<Facts> rows) {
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
