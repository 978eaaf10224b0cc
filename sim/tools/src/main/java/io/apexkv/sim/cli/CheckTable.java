package io.apexkv.sim.cli;

import io.apexkv.checker.linearizability.Explanation;
import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.console.shell.Printable;
import io.apexkv.console.text.StatusLine;
import io.apexkv.sim.cli.FileReport.Checked;
import io.apexkv.sim.cli.FileReport.Skipped;
import io.apexkv.sim.cli.FileReport.Unreadable;
import io.apexkv.sim.cli.HistoryFiles.Argument;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Help.Ansi;

/**
 * Prints the results for people. The table has a row for each file, with the name last, because it
 * may be long. Then come the reasons for each violation, and the totals. Errors about unreadable
 * files go to standard error, where a status line shows the current file.
 */
final class CheckTable implements CheckPrinter {
  private static final int VERDICT_WIDTH = "not linearizable".length();

  private final PrintWriter out;
  private final PrintWriter err;
  private final StatusLine line;
  private final Ansi ansi;
  private final int fileCount;

  /**
   * @param isErrTerminal whether {@code err} is a terminal
   * @param ansi whether {@code out} may be coloured
   */
  CheckTable(
      PrintWriter out, PrintWriter err, boolean isErrTerminal, Ansi ansi, List<Argument> inputs) {
    this.out = out;
    this.err = err;
    line = new StatusLine(err, isErrTerminal);
    this.ansi = ansi;
    fileCount = inputs.stream().mapToInt(input -> input.files().size()).sum();
    row("VERDICT", "", "MODEL", "OPERATIONS", "KEYS", "FILE");
  }

  @Override
  public void progress(int done, String name) {
    if (fileCount > 1) {
      line.show("checking " + (done + 1) + " of " + fileCount + ": " + name);
    }
  }

  @Override
  public void print(FileReport report) {
    line.erase();
    String colour = colourOf(report);
    switch (report) {
      case Checked checked ->
          row(
              checked.verdict(),
              colour,
              checked.recorded().model().word(),
              Integer.toString(checked.recorded().history().size()),
              Integer.toString(checked.result().keyCount()),
              checked.name());
      case Unreadable unreadable ->
          row(unreadable.verdict(), colour, "-", "-", "-", unreadable.name());
      case Skipped skipped ->
          row(skipped.verdict(), colour, "-", "-", "-", skipped.name() + " holds no history");
    }
  }

  private void row(
      String verdict, String colour, String model, String operations, String keys, String name) {
    out.println(
        (colour.isEmpty() ? verdict : ansi.string("@|" + colour + " " + verdict + "|@"))
            + " ".repeat(VERDICT_WIDTH - verdict.length())
            + String.format(Locale.ROOT, "  %-8s  %10s  %4s  %s", model, operations, keys, name));
  }

  private static String colourOf(FileReport report) {
    return switch (report) {
      case Checked checked ->
          switch (checked.result().verdict()) {
            case LINEARIZABLE -> "green";
            case NOT_LINEARIZABLE -> "bold,red";
            case UNKNOWN -> "yellow";
          };
      case Unreadable unreadable -> "bold,red";
      case Skipped skipped -> "faint";
    };
  }

  @Override
  public void end(List<FileReport> reports) {
    for (FileReport report : reports) {
      if (report instanceof Checked checked) {
        explain(checked);
      }
    }
    out.println();
    out.println(summary(reports));
    out.flush();
    for (FileReport report : reports) {
      if (report instanceof Unreadable unreadable) {
        err.println(Printable.of(unreadable.name() + ": " + unreadable.reason()));
      }
    }
    err.flush();
  }

  private void explain(Checked checked) {
    if (!checked.notes().isEmpty()) {
      out.println();
      out.println(Printable.of(checked.name()) + ":");
      checked.notes().forEach(note -> out.println("  " + Printable.of(note)));
    }
    if (checked.result().verdict() != Verdict.NOT_LINEARIZABLE) {
      return;
    }
    out.println();
    int broken = checked.result().brokenKeys().size();
    out.println(
        checked.name()
            + " is not linearizable"
            + (broken > 1 ? " on " + broken + " keys; the first:" : ":"));
    Explanation explanation =
        new Explanation(checked.recorded().history(), checked.recorded().model(), "line");
    checked
        .result()
        .violation()
        .ifPresentOrElse(
            violation -> explanation.lines(violation).forEach(line -> out.println("  " + line)),
            () -> out.println("  the time limit was reached before the reason was found"));
  }

  private static String summary(List<FileReport> reports) {
    List<String> parts = new ArrayList<>();
    for (String verdict :
        List.of("linearizable", "not linearizable", "unknown", "unreadable", "skipped")) {
      long count = reports.stream().filter(report -> report.verdict().equals(verdict)).count();
      if (count > 0) {
        parts.add(count + " " + verdict);
      }
    }
    return String.join(", ", parts);
  }
}
