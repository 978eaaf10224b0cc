package io.apexkv.cli.chaos;

import io.apexkv.cli.chaos.FailoverMeter.Failover;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.text.Amounts;
import io.apexkv.cli.text.Paragraph;
import io.apexkv.cli.text.Screen;
import io.apexkv.cli.text.Style;
import io.apexkv.cli.text.Table;
import io.apexkv.cli.text.Table.Cell;
import io.apexkv.cli.text.TerminalWidth;
import io.apexkv.cli.trial.TrialCluster.Fall;
import io.apexkv.kernel.base.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The result of a run, for people. */
final class ChaosTable {

  private final ChaosResult result;
  private final RunDirectory directory;
  private final Screen screen;

  ChaosTable(ChaosResult result, RunDirectory directory, Screen screen) {
    this.result = result;
    this.directory = directory;
    this.screen = screen;
  }

  void print() {
    counts().lines(screen.colour()).forEach(screen::say);
    screen.say("");
    failovers().lines(screen.colour()).forEach(screen::say);
    screen.say("");
    machine();
    result.check().tell(directory.history(), screen);
    verdict(result.problems(), result.fall(), directory, screen);
  }

  private Table counts() {
    RunCounts counts = result.counts();
    ChaosMinimum floors = result.floors();
    Table table = new Table().left("WHAT HAPPENED").right("COUNT").right("FLOOR");
    row(table, "leaders killed with kill -9", counts.leaderKills(), floors.leaderKills());
    row(table, "pauses beyond the election timeout", counts.pauses(), floors.pauses());
    row(table, "operations acknowledged", counts.acknowledged(), floors.operations());
    row(table, "keys read at the end", counts.keysRead(), floors.keys());
    row(table, "other nodes killed", counts.otherKills());
    row(table, "operations FAILED: certainly not applied", counts.failed());
    row(table, "operations UNKNOWN: left open in the history", counts.unknown());
    return table;
  }

  static void row(Table table, String what, long count, long floor) {
    Cell cell = new Cell(number(count), count < floor ? Style.BAD : Style.PLAIN);
    table.row(List.of(Cell.of(what), cell, Cell.of(number(floor))));
  }

  static void row(Table table, String what, long count) {
    table.row(List.of(Cell.of(what), Cell.of(number(count)), Cell.of("")));
  }

  private static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** How long nothing could be written; where nobody was left to elect, apart. */
  private Table failovers() {
    Table table =
        new Table()
            .left("NO WRITE ACKNOWLEDGED AFTER")
            .right("TIMES")
            .right("MIN")
            .right("MEDIAN")
            .right("P99")
            .right("MAX");
    failoverRow(table, ChaosFault.KILL_LEADER.words(), of(ChaosFault.KILL_LEADER));
    failoverRow(table, ChaosFault.PAUSE_LEADER.words(), of(ChaosFault.PAUSE_LEADER));
    failoverRow(
        table,
        "no majority left, until a node is back",
        result.failovers().stream().filter(one -> !one.fault().majorityLeft()).toList());
    return table;
  }

  /** Those after which the rest could elect at once. */
  private List<Failover> of(ChaosFault kind) {
    return result.failovers().stream()
        .filter(one -> one.fault().majorityLeft() && one.fault().kind() == kind)
        .toList();
  }

  private static void failoverRow(Table table, String what, List<Failover> failovers) {
    if (failovers.isEmpty()) {
      return;
    }
    Spread spread = Spread.of(failovers.stream().mapToLong(Failover::nanos).toArray());
    List<Cell> cells = new ArrayList<>(List.of(Cell.of(what), Cell.of(spread.count())));
    for (long nanos : new long[] {spread.min(), spread.median(), spread.p99(), spread.max()}) {
      cells.add(Cell.of(Amounts.took(nanos)));
    }
    table.row(cells);
  }

  private void machine() {
    screen.say(
        String.format(
            Locale.ROOT,
            "%s, %s, %s; seed %d; %d cores%s",
            Amounts.count(result.plan().seconds(), "second"),
            Amounts.count(result.plan().nodes(), "node"),
            Amounts.count(result.plan().clients(), "client"),
            result.plan().seed(),
            Runtime.getRuntime().availableProcessors(),
            result.loadAverage() < 0
                ? ""
                : String.format(Locale.ROOT, " at load %.1f", result.loadAverage())));
  }

  /** Says whether a run has passed, and else why not. */
  static void verdict(
      List<String> problems, @Nullable Fall fall, RunDirectory directory, Screen screen) {
    if (problems.isEmpty()) {
      screen.say("verdict: " + screen.paint(Style.GOOD, "passed") + ", linearizable");
      return;
    }
    String verdict =
        "verdict: " + screen.paint(Style.BAD, "failed") + ": " + String.join("; ", problems);
    Paragraph.lines(verdict, TerminalWidth.of(screen)).forEach(screen::say);
    if (fall != null) {
      fall.lastWords().forEach(line -> screen.say("  " + line));
    }
    screen.say(
        "the nodes' data and logs: "
            + ClusterFiles.shown(directory.cluster().resolve("node-*/log")));
  }
}
