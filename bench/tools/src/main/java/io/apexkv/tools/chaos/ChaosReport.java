package io.apexkv.tools.chaos;

import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.tools.trial.TrialCluster.Fall;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The verdict and the statistics of a run, as text or JSON. The {@link Nemesis} adds its part. */
final class ChaosReport {

  final ChaosPlan plan;
  final RunCounts counts;
  final HistoryCheck check;

  /** The JSON fields that follow the verdict. */
  final Facts fields = new Facts();

  private final RunDirectory directory;
  private final List<List<Cell>> rows = new ArrayList<>();
  private final List<Table> tables = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private final List<String> missedFloors = new ArrayList<>();
  private List<String> crashLog = List.of();
  private boolean ownsCluster;

  ChaosReport(ChaosPlan plan, RunDirectory directory, RunCounts counts, HistoryCheck check) {
    this.plan = plan;
    this.directory = directory;
    this.counts = counts;
    this.check = check;
    fields
        .add("seconds", plan.seconds())
        .add("seed", plan.seed())
        .add("acknowledged", counts.acknowledged())
        .add("writesAcknowledged", counts.writes())
        .add("failed", counts.failed())
        .add("unknown", counts.unknown())
        .add("keysRead", counts.keysRead())
        .add("checkNanos", check.tookNanos())
        .add("history", directory.history());
  }

  /** Fails the run. */
  void fail(String problem) {
    failures.add(problem);
  }

  /** Adds a row to the table of counts. */
  void count(String label, long count) {
    rows.add(List.of(Cell.of(label), Cell.of(number(count)), Cell.of("")));
  }

  /**
   * Adds a count, and fails the run if the count is below its floor.
   *
   * @param clause follows the count in the verdict: "leaders were killed"
   */
  void require(String label, long count, long floor, String clause) {
    Cell cell = new Cell(number(count), count < floor ? Style.BAD : Style.PLAIN);
    rows.add(List.of(Cell.of(label), cell, Cell.of(number(floor))));
    if (count < floor) {
      missedFloors.add(number(count) + " " + clause + ", the floor is " + number(floor));
    }
  }

  /** Requires enough acknowledged operations, and a final read of every shared key. */
  void requireWorkload() {
    long floor = ChaosMinimum.of(plan.seconds(), plan.keys()).operations();
    require(
        "operations acknowledged", counts.acknowledged(), floor, "operations were acknowledged");
    require("keys read at the end", counts.keysRead(), plan.keys(), "keys were read at the end");
  }

  /** Adds a table below the counts, unless it is empty. */
  void table(Table table) {
    if (table.rowCount() > 0) {
      tables.add(table);
    }
  }

  /** Adds a line below the tables. */
  void note(String line) {
    notes.add(line);
  }

  /** Records that the command started the nodes. A node that exited by itself fails the run. */
  void ranOnOwnCluster(@Nullable Fall crash) {
    ownsCluster = true;
    if (crash != null) {
      failures.addFirst(
          "node " + crash.node() + " ended by itself, with exit code " + crash.exitCode());
      crashLog = crash.lastWords();
    }
  }

  /** Why the run failed. Missed floors come last, so that a script can tell a merely slow run. */
  List<String> problems() {
    List<String> problems = new ArrayList<>(failures);
    if (check.verdict() != Verdict.LINEARIZABLE) {
      problems.addFirst("the history is " + check.verdictWords());
    }
    problems.addAll(missedFloors);
    return problems;
  }

  boolean passed() {
    return problems().isEmpty();
  }

  /** One object on one line, with times in nanoseconds. */
  String json() {
    return new Facts()
        .add("passed", passed())
        .add("verdict", check.verdictWords())
        .add("problems", problems())
        .add("explanation", check.explanation())
        .addAll(fields)
        .json();
  }

  void print(Screen screen) {
    Table events = new Table().left("WHAT HAPPENED").right("COUNT").right("FLOOR");
    rows.forEach(events::row);
    events.row("operations FAILED: certainly not applied", number(counts.failed()), "");
    events.row("operations UNKNOWN: left open in the history", number(counts.unknown()), "");
    events.lines(screen.colour()).forEach(screen::say);
    screen.say("");
    for (Table table : tables) {
      table.lines(screen.colour()).forEach(screen::say);
      screen.say("");
    }
    notes.forEach(screen::say);
    printVerdict(screen);
  }

  /**
   * Prints the result of the history check, the verdict, and after a failure where the logs are.
   */
  void printVerdict(Screen screen) {
    check.tell(directory.history(), screen);
    String success =
        ownsCluster
            ? ", linearizable"
            : ": no acknowledged write is lost, and the history is linearizable";
    String verdict =
        passed()
            ? screen.paint(Style.GOOD, "passed") + success
            : screen.paint(Style.BAD, "failed") + ": " + String.join("; ", problems());
    screen.paragraph("verdict: " + verdict);
    crashLog.forEach(line -> screen.say("  " + line));
    if (ownsCluster && !passed()) {
      Path logs = directory.cluster().resolve("node-*/log");
      screen.say("the nodes' data and logs: " + ClusterFiles.shown(logs));
    }
  }

  static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
