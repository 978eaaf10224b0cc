package io.apexkv.tools.chaos;

import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.kernel.FileId;
import io.apexkv.server.disk.FileNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Corruption that a nemesis injected into one file.
 *
 * @param wasKilled whether the node was down at the time
 * @param found how many damaged ranges the node reported; 0 if it did not need those bytes
 * @param tookNanos until the cluster had healed
 */
record Damage(
    int node,
    boolean wasKilled,
    FileCorruption harm,
    FileId file,
    long offset,
    long found,
    long tookNanos) {

  String describe() {
    return "%s of %s at %d on %s node %d"
        .formatted(harm.word(), FileNames.of(file), offset, wasKilled ? "killed" : "running", node);
  }

  Damage healed(long damages, long nanos) {
    return new Damage(node, wasKilled, harm, file, offset, damages, nanos);
  }

  Facts facts() {
    return new Facts()
        .add("node", node)
        .add("killed", wasKilled)
        .add("harm", harm.word())
        .add("file", FileNames.of(file))
        .add("offset", offset)
        .add("found", found)
        .add("nanos", tookNanos);
  }

  /** How many of the damages a node detected and repaired. */
  static long repaired(List<Damage> damages) {
    return damages.stream().filter(damage -> damage.found > 0).count();
  }

  /** Counts damages by kind of file, state of the node, and kind of corruption. */
  static Table table(List<Damage> all) {
    Table table = new Table().left("FILE").left("NODE");
    for (FileCorruption harm : FileCorruption.values()) {
      table.right(harm.word().toUpperCase(Locale.ROOT));
    }
    table.right("REPAIRED").right("SLOWEST");
    for (FileId.Kind kind : FileId.Kind.values()) {
      addRow(table, all, kind, false);
      addRow(table, all, kind, true);
    }
    return table;
  }

  private static void addRow(Table table, List<Damage> all, FileId.Kind kind, boolean wasKilled) {
    List<Damage> damages =
        all.stream()
            .filter(damage -> damage.file().kind() == kind && damage.wasKilled() == wasKilled)
            .toList();
    if (damages.isEmpty()) {
      return;
    }
    List<Cell> row = new ArrayList<>();
    row.add(Cell.of(kind.label()));
    row.add(Cell.of(wasKilled ? "killed" : "running"));
    for (FileCorruption harm : FileCorruption.values()) {
      row.add(Cell.of(damages.stream().filter(damage -> damage.harm() == harm).count()));
    }
    row.add(Cell.of(repaired(damages)));
    row.add(Cell.of(Amounts.took(damages.stream().mapToLong(Damage::tookNanos).max().orElse(0))));
    table.row(row);
  }
}
