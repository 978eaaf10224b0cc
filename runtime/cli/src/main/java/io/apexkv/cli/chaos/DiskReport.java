package io.apexkv.cli.chaos;

import io.apexkv.cli.chaos.DiskNemesis.Strike;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.Facts;
import io.apexkv.cli.text.JsonLine;
import io.apexkv.cli.text.Screen;
import io.apexkv.cli.text.Table;
import io.apexkv.cli.text.Table.Cell;
import io.apexkv.kernel.FileId;
import io.apexkv.server.disk.FileNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;

/** The result of a run with {@code --disks}, for people and for programs. */
record DiskReport(DiskResult result, RunDirectory directory) {

  void print(Screen screen) {
    for (Table table :
        result.strikes().isEmpty() ? List.of(counts()) : List.of(files(), counts())) {
      table.lines(screen.colour()).forEach(screen::say);
      screen.say("");
    }
    screen.say(
        Amounts.count(result.plan().nodes(), "node")
            + ", "
            + Amounts.count(DiskRun.GROUPS, "group")
            + " and a quorum keyspace; seed "
            + result.plan().seed());
    result.check().tell(directory.history(), screen);
    ChaosTable.verdict(result.problems(), result.fall(), directory, screen);
  }

  private Table files() {
    Table table = new Table().left("FILE").left("NODE");
    for (FileHarm harm : FileHarm.values()) {
      table.right(harm.word().toUpperCase(Locale.ROOT));
    }
    table.right("REPAIRED").right("SLOWEST");
    for (FileId.Kind kind : FileId.Kind.values()) {
      addRow(table, kind, false);
      addRow(table, kind, true);
    }
    return table;
  }

  private void addRow(Table table, FileId.Kind kind, boolean wasKilled) {
    List<Strike> strikes =
        result.strikes().stream()
            .filter(strike -> strike.file().kind() == kind && strike.wasKilled() == wasKilled)
            .toList();
    if (strikes.isEmpty()) {
      return;
    }
    List<Cell> row = new ArrayList<>();
    row.add(Cell.of(kind.label()));
    row.add(Cell.of(wasKilled ? "killed" : "running"));
    for (FileHarm harm : FileHarm.values()) {
      row.add(Cell.of(strikes.stream().filter(strike -> strike.harm() == harm).count()));
    }
    row.add(Cell.of(DiskResult.repaired(strikes)));
    row.add(Cell.of(Amounts.took(strikes.stream().mapToLong(Strike::tookNanos).max().orElse(0))));
    table.row(row);
  }

  private Table counts() {
    RunCounts counts = result.counts();
    long repaired = DiskResult.repaired(result.strikes());
    Table table = new Table().left("WHAT HAPPENED").right("COUNT").right("FLOOR");
    ChaosTable.row(table, "files damaged", result.strikes().size(), result.leastDamages());
    ChaosTable.row(table, "  found and repaired", repaired, result.leastRepaired());
    ChaosTable.row(table, "  not needed, or overwritten", result.strikes().size() - repaired);
    ChaosTable.row(
        table, "operations acknowledged", counts.acknowledged(), result.floors().operations());
    ChaosTable.row(table, "keys read at the end", counts.keysRead(), result.floors().keys());
    ChaosTable.row(table, "further keys, written once", result.coldKeys());
    ChaosTable.row(table, "operations FAILED or UNKNOWN", counts.failed() + counts.unknown());
    return table;
  }

  /** One object on one line; times in nanoseconds. */
  String json() {
    return JsonLine.object(this::write);
  }

  private void write(JsonGenerator json) {
    ChaosJson.verdict(json, result.problems(), result.check());
    new Facts()
        .add("seconds", result.plan().seconds())
        .add("seed", result.plan().seed())
        .add("acknowledged", result.counts().acknowledged())
        .add("failed", result.counts().failed())
        .add("unknown", result.counts().unknown())
        .add("keysRead", result.counts().keysRead())
        .add("coldKeys", result.coldKeys())
        .add("repaired", DiskResult.repaired(result.strikes()))
        .add("damages", result.strikes().stream().map(DiskReport::facts).toList())
        .add("history", directory.history())
        .write(json);
  }

  private static Facts facts(Strike strike) {
    return new Facts()
        .add("node", strike.node())
        .add("killed", strike.wasKilled())
        .add("harm", strike.harm().word())
        .add("file", FileNames.of(strike.file()))
        .add("offset", strike.offset())
        .add("found", strike.found())
        .add("nanos", strike.tookNanos());
  }
}
