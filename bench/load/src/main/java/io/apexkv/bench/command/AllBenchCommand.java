package io.apexkv.bench.command;

import io.apexkv.bench.Figure;
import io.apexkv.bench.report.BenchmarkPage;
import io.apexkv.bench.report.FigureTable;
import io.apexkv.bench.report.ReportJson;
import io.apexkv.bench.report.ReportTables;
import io.apexkv.bench.rivals.ProgramVersion;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Installation;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench all}: reruns every benchmark in the manual. */
@Command(
    name = "all",
    description = {
      "Reruns every benchmark of docs/reference/benchmarks.md. Takes about 110 minutes.",
      "It needs a checkout, and the other systems that the page names."
    },
    exitCodeList = {
      "0:Every table was measured.",
      "1:A command failed twice, or a system was missing. Its table stays as it was.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {
      "  ./apex bench all --update",
      "  ./apex bench all ycsb groups",
      "  ./apex bench all --list"
    })
final class AllBenchCommand extends ApexCommand {

  @Parameters(
      paramLabel = "WORD",
      arity = "0..*",
      description = "Runs only the commands that have one of these words. Default: all.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--update",
      description = "Writes the results into that page and the README, and draws their pictures.")
  private boolean updates;

  @Option(names = "--list", description = "Only prints the commands.")
  private boolean lists;

  private final Path home = Installation.current().root();
  private final BenchmarkPage page =
      new BenchmarkPage(home.resolve("docs/reference/benchmarks.md"));

  @Override
  public Integer call() throws IOException, InterruptedException {
    Screen screen = Screen.of(spec);
    List<String> commands = chosen();
    if (lists) {
      commands.forEach(command -> screen.sayUnchanged("./apex " + command));
      return ExitCodes.OK;
    }
    ProgramVersion etcd = ProgramVersion.of("etcd");
    if (updates && etcd.isAtLeast(1, 0) && !etcd.isAtLeast(3, 7)) {
      throw new UserMistake(
          "the etcd on the PATH is " + etcd + ", but published figures need 3.7 or newer.",
          "See \"Other systems\" in bench/README.md for how to build it.");
    }
    List<String> failed = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      String command = commands.get(i);
      screen.sayUnchanged("[" + (i + 1) + "/" + commands.size() + "] ./apex " + command);
      List<Figure> figures = measure(command);
      if (figures.isEmpty()) { // a disk stall can cause an election, which aborts a load
        screen.err().println("That gave no figures. Trying once more.");
        figures = measure(command);
      }
      if (figures.isEmpty()) {
        failed.add(command);
        continue;
      }
      ReportTables.figures(figures, screen.colour()).forEach(screen::sayUnchanged);
      if (updates) {
        List<Figure> rows = FigureTable.readable(figures);
        page.update(command, rows);
        new BenchmarkPage(home.resolve("README.md")).updateExcerpt(command, rows);
      }
    }
    failed.forEach(
        command ->
            screen
                .err()
                .println(
                    "apex: no figures from './apex " + command + "'. Run it alone to see why."));
    return failed.isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private List<String> chosen() throws IOException {
    if (!Installation.current().isCheckout()) {
      throw new UserMistake(
          "'bench all' needs ApexKV's sources, because it builds other systems' clients.",
          "Run it from a checkout: ./apex bench all");
    }
    List<String> all = page.commands();
    for (String word : words) {
      if (all.stream().noneMatch(command -> command.contains(word))) {
        throw new UserMistake(
            "no command has the word '" + word + "'.", "To see them: ./apex bench all --list");
      }
    }
    return all.stream()
        .filter(command -> words.isEmpty() || words.stream().anyMatch(command::contains))
        .toList();
  }

  /** Runs a command in its own process, as a reader of the page would. Empty if it fails. */
  private List<Figure> measure(String command) throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(home.resolve("apex").toAbsolutePath().toString()));
    line.addAll(List.of(command.split(" ", -1)));
    line.add("--json");
    Process process =
        new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    String report = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() == ExitCodes.OK ? ReportJson.readFigures(report) : List.of();
  }
}
