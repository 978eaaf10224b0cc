package io.apexkv.bench.command;

import io.apexkv.bench.Figure;
import io.apexkv.bench.Machine;
import io.apexkv.bench.report.ReportJson;
import io.apexkv.bench.report.ReportTables;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of benchmark commands that start their own nodes and print {@link Figure}s. */
@Command(
    exitCodeList = {
      "0:Every request was answered correctly.",
      "1:A request failed.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    })
abstract class FigureCommand extends ApexCommand {

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Rounds per side; the median is reported. Default: ${DEFAULT-VALUE}.")
  int rounds;

  @Option(names = "--json", description = "Print one JSON object instead of a table.")
  private boolean json;

  @Mixin private ServerDirectory directory;

  final List<Figure> figures = new ArrayList<>();

  /** The systems that could not run, and why. */
  final Map<String, String> absent = new TreeMap<>();

  /** Failures after which the benchmark has continued. */
  final List<String> failures = new ArrayList<>();

  /** Runs the benchmark, and adds its results to {@link #figures}. */
  abstract void measure(Path dataDir, Consumer<String> onProgress)
      throws IOException, InterruptedException;

  @Override
  public final Integer call() throws IOException, InterruptedException {
    OptionRange.require("--rounds", rounds, 1, 1000);
    Path dataDir = directory.create();
    Screen screen = Screen.of(spec);
    screen.err().println(Machine.now().words());
    try (ProgressLine progress = new ProgressLine(screen)) {
      measure(dataDir, new BenchCommand.Said(progress));
    }
    if (json) {
      screen.sayUnchanged(ReportJson.of(figures, absent));
    } else {
      ReportTables.figures(figures, screen.colour()).forEach(screen::sayUnchanged);
    }
    absent.forEach((name, why) -> screen.err().println("Skipped " + name + ": " + why + "."));
    failures.forEach(failure -> screen.err().println("apex: " + failure));
    return failures.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
  }
}
