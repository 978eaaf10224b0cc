package io.apexkv.bench.report;

import io.apexkv.bench.BenchResult;
import io.apexkv.bench.Floors;
import io.apexkv.bench.Machine;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.ReadBack;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Screen;
import io.apexkv.console.text.Style;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.TerminalWidth;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.cli.OutputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** How results are shown, shared by the commands that have some. */
public final class ReportOptions {

  @Option(names = "--json", description = "Print one JSON object instead of tables.")
  private boolean json;

  @Option(
      names = "--png",
      paramLabel = "FILE",
      description = "Write a chart of throughput, latencies and throughput over time.")
  private @Nullable Path png;

  /** Refuses a picture that can't be written; before the measurement, which takes minutes. */
  public void check(CommandSpec spec) {
    if (png != null) {
      OutputFile.require(spec.commandLine(), "--png", png);
    }
  }

  /** Shows results as the options say. */
  public void print(Screen screen, Machine machine, List<BenchResult> results) throws IOException {
    print(screen, machine, results, Map.of(), Map.of(), ReportTables.floors(results));
  }

  /**
   * Shows results with ratios to other systems in place of floors, and returns the exit code.
   *
   * @param ours what the others are compared with, for a headline
   * @param absent why a system is not, or not everywhere, in the results; said already
   * @param guarantees what each system promises; empty to omit the legend
   */
  public int printComparison(
      Screen screen,
      Machine machine,
      String ours,
      List<BenchResult> results,
      Map<String, String> absent,
      Map<String, String> guarantees)
      throws IOException {
    print(screen, machine, results, absent, guarantees, ReportTables.ratios(ours, results));
    return results.stream().allMatch(BenchResult::isClean) ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private void print(
      Screen screen,
      Machine machine,
      List<BenchResult> results,
      Map<String, String> absent,
      Map<String, String> guarantees,
      Table second)
      throws IOException {
    if (json) {
      screen.say(ReportJson.of(machine, results, absent, guarantees));
    } else {
      printText(screen, machine, results, second);
      if (!guarantees.isEmpty()) {
        screen.say("");
        ReportTables.legend(results, guarantees).lines(screen.colour()).forEach(screen::say);
      }
    }
    if (png != null) {
      ReportPng.write(png, machine, results);
      screen.err().println("wrote " + png);
    }
  }

  private static void printText(
      Screen screen, Machine machine, List<BenchResult> results, Table second) {
    screen.say(machine.words());
    if (!machine.isQuiet()) {
      screen.say(
          screen.paint(
              Style.WARNING, "The machine was busy before: these figures are worth little."));
    }
    screen.say("");
    int columns = TerminalWidth.limit(screen);
    ReportTables.speeds(results).lines(screen.colour(), columns).forEach(screen::say);
    if (second.rowCount() > 0) {
      screen.say("");
      second.lines(screen.colour(), columns).forEach(screen::say);
    }
    screen.say("");
    LatencyPicture.lines(results).forEach(screen::say);
    for (BenchResult result : results) {
      sayTrouble(screen, ReportTables.label(result), result.measured());
      ReadBack read = result.readBack();
      if (read != null) {
        Style style = read.isClean() ? Style.GOOD : Style.BAD;
        screen.say(screen.paint(style, ReportTables.label(result) + ": " + read.words()));
      }
      Floors floors = result.floors();
      if (floors != null) {
        sayTrouble(screen, floors.echo().name(), floors.echo());
      }
    }
  }

  private static void sayTrouble(Screen screen, String label, Measurement measurement) {
    String trouble = measurement.trouble();
    if (trouble != null) {
      screen.say(screen.paint(Style.BAD, label + ": " + trouble));
    }
  }
}
