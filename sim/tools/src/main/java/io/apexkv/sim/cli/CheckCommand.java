package io.apexkv.sim.cli;

import io.apexkv.checker.history.FailMeaning;
import io.apexkv.checker.history.HistoryReader;
import io.apexkv.checker.history.Model;
import io.apexkv.checker.history.ParsedHistory;
import io.apexkv.checker.history.RecordedHistory;
import io.apexkv.checker.history.UnreadableHistoryException;
import io.apexkv.checker.linearizability.Budget;
import io.apexkv.checker.linearizability.CheckResult;
import io.apexkv.checker.linearizability.LinearizabilityChecker;
import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.console.command.PathOrDashConverter;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.shell.TextInput;
import io.apexkv.console.text.StandardError;
import io.apexkv.sim.cli.HistoryFiles.Argument;
import io.apexkv.sim.cli.HistoryFiles.Found;
import io.apexkv.sim.page.HistoryPage;
import io.apexkv.sim.page.NemesisLines;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code apex check}: checks whether recorded histories are linearizable. */
@Command(
    name = "check",
    description = {
      "Checks whether recorded histories of clients are linearizable, key by key.",
      "",
      "It reads Jepsen logs of a register, EDN maps, and ApexKV's own JSON lines, and recognises"
          + " them by their content (see docs/reference/histories.md). In a folder it skips files"
          + " that hold no history."
    },
    exitCodeOnInvalidInput = CheckCommand.WRONG_USE,
    exitCodeOnExecutionException = CheckCommand.SOME_UNREADABLE,
    exitCodeListHeading = "%nExit codes (the first of 4, 3, 1, 2, 0 that applies):%n",
    exitCodeList = {
      "0:All histories are linearizable.",
      "1:A history is not linearizable.",
      "2:Unknown: the check of a history ran out of time or memory.",
      "3:An input can't be read as a history, or none of its operations succeeded. The message says"
          + " where and why.",
      "4:The page could not be written. The message says why.",
      "64:Invalid option or argument."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./apex check history.jsonl",
      "  ./apex check --model register --time-limit 10 runs/",
      "  ./apex check --html page.html history.jsonl"
    })
public final class CheckCommand implements Callable<Integer> {
  static final int ALL_LINEARIZABLE = 0;
  static final int SOME_NOT = 1;
  static final int SOME_UNKNOWN = 2;
  static final int SOME_UNREADABLE = 3;
  static final int UNWRITABLE = 4;
  static final int WRONG_USE = 64;

  private static final double MAX_TIME_LIMIT_SECONDS = 1e9;
  private static final int STEPS_BETWEEN_CLOCK_READINGS = 1 << 12;

  private final LongSupplier clockNanos;

  @Spec private CommandSpec spec;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  @SuppressWarnings("UnusedVariable") // picocli looks at it
  private boolean helpRequested;

  @Option(
      names = "--model",
      paramLabel = "register|kv",
      converter = ModelWord.class,
      description =
          "What each key is: a register (read, write, cas, delete; starts as nil) or a kv string"
              + " (get, put, append; starts empty). Other operations are errors. Default: decided"
              + " by the first operation of the file.")
  private Optional<Model> model = Optional.empty();

  @Option(
      names = "--strict-fail",
      description =
          "In Jepsen's formats, a :fail of a cas without an error means that the register held"
              + " another value, and a :fail with a value like :timed-out means unknown. Default:"
              + " :fail means only that the operation did not happen, as in Jepsen.")
  private boolean isFailStrict;

  @Option(names = "--json", description = "Prints a JSON object for each file, not a table.")
  private boolean json;

  @Option(
      names = "--html",
      paramLabel = "PAGE",
      description =
          "Writes one history as a page for a browser; it needs no network. It shows the first"
              + " history that is not linearizable, or else the first of all.")
  private Optional<Path> html = Optional.empty();

  @Option(
      names = "--time-limit",
      paramLabel = "SECONDS",
      converter = Durations.InFractionalSeconds.class,
      defaultValue = "60",
      description =
          "Timeout per file, after which the verdict is unknown. Default: ${DEFAULT-VALUE}.")
  private double timeLimitSeconds;

  @Parameters(
      arity = "1..*",
      paramLabel = "FILE|DIR",
      converter = PathOrDashConverter.class,
      description = "Histories, or folders with histories. - is standard input.")
  private List<Path> arguments = List.of();

  /** For picocli. */
  public CheckCommand() {
    this(System::nanoTime);
  }

  /** With a clock of its own, for tests. */
  CheckCommand(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  @Override
  public Integer call() {
    if (!(timeLimitSeconds > 0 && timeLimitSeconds <= MAX_TIME_LIMIT_SECONDS)) {
      throw WrongUse.found(
          spec.commandLine(),
          "--time-limit " + timeLimitSeconds,
          "seconds greater than 0, at most a billion");
    }
    html.ifPresent(file -> PageFile.requirePlace(spec.commandLine(), file));
    List<Argument> inputs = arguments.stream().map(HistoryFiles::below).toList();
    CheckPrinter printer = printer(inputs);
    List<FileReport> reports = new ArrayList<>();
    for (Argument input : inputs) {
      reports.addAll(check(input, printer, reports.size()));
    }
    printer.end(reports);
    boolean written = html.isEmpty() || writePage(html.get(), reports);
    return written ? exitCode(reports) : UNWRITABLE;
  }

  private boolean writePage(Path file, List<FileReport> reports) {
    Optional<FileReport.Checked> shown = Optional.empty();
    for (FileReport report : reports) {
      if (report instanceof FileReport.Checked checked) {
        if (shown.isEmpty() || (isBroken(checked) && !isBroken(shown.get()))) {
          shown = Optional.of(checked);
        }
      }
    }
    if (shown.isEmpty()) {
      spec.commandLine().getErr().println("no page was written: there is no history to show");
      spec.commandLine().getErr().flush();
      return true;
    }
    FileReport.Checked checked = shown.get();
    String data =
        HistoryPage.data(
            checked.name(),
            isFailStrict
                ? ShellLine.apex("check", "--strict-fail", checked.name())
                : ShellLine.apex("check", checked.name()),
            checked.recorded(),
            checked.result(),
            nemesis(checked.name()));
    return PageFile.write(spec.commandLine(), file, data);
  }

  /** What was done to the cluster; a page goes without it if the file is gone meanwhile. */
  private static List<NemesisLines.Mark> nemesis(String file) {
    try {
      Path path = Path.of(file);
      return Files.isRegularFile(path) // a pipe can't be read twice
          ? NemesisLines.in(HistoryFiles.text(path).lines().toList())
          : List.of();
    } catch (IOException gone) {
      return List.of();
    }
  }

  private static boolean isBroken(FileReport.Checked checked) {
    return checked.result().verdict() == Verdict.NOT_LINEARIZABLE;
  }

  private CheckPrinter printer(List<Argument> inputs) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    return json
        ? new CheckJson(out)
        : new CheckTable(
            out,
            err,
            StandardError.isTerminal(),
            spec.commandLine().getColorScheme().ansi(),
            inputs);
  }

  /** Checks and prints the files of one argument; a folder without any history is unreadable. */
  private List<FileReport> check(Argument input, CheckPrinter printer, int doneBefore) {
    List<FileReport> reports = new ArrayList<>();
    boolean onlySkipped = true;
    for (Found file : input.files()) {
      printer.progress(doneBefore + reports.size(), file.path().toString());
      FileReport report = check(file);
      printer.print(report);
      reports.add(report);
      onlySkipped &= report instanceof FileReport.Skipped;
    }
    if (onlySkipped) {
      String reason =
          input
              .error()
              .orElse("found no history in its " + reports.size() + " files, expected one");
      FileReport report = new FileReport.Unreadable(input.path().toString(), reason);
      printer.print(report);
      reports.add(report);
    }
    return reports;
  }

  private FileReport check(Found file) {
    String name = file.path().toString();
    boolean mayBeHistory = file.named() || HistoryFiles.hasNameOfHistory(file.path());
    try {
      String text = HistoryFiles.text(file.path());
      mayBeHistory |= text.contains("invoke"); // the folder of a Jepsen run has other logs too
      if (!mayBeHistory) {
        return new FileReport.Skipped(name);
      }
      HistoryReader reader = HistoryReader.of(TextInput.requireValid(text));
      if (!file.named() && !HistoryFiles.mustBeHistory(file.path()) && !reader.looksLikeHistory()) {
        return new FileReport.Skipped(name);
      }
      ParsedHistory reading =
          reader.read(model, isFailStrict ? FailMeaning.STRICT : FailMeaning.NOT_APPLIED);
      RecordedHistory recorded = reading.recorded();
      if (!recorded.history().hasAnswer()) {
        return new FileReport.Unreadable(
            name,
            "found no operation that succeeded, expected at least one: this history proves nothing."
                + " Check that the clients reached the cluster");
      }
      CheckResult result =
          LinearizabilityChecker.check(recorded.history(), recorded.model(), timeLimit());
      return new FileReport.Checked(name, recorded, result, reading.notes());
    } catch (UnreadableHistoryException | TextInput.TooLong e) {
      return new FileReport.Unreadable(name, String.valueOf(e.getMessage()));
    } catch (TextInput.NotText e) {
      return mayBeHistory
          ? new FileReport.Unreadable(name, String.valueOf(e.getMessage()))
          : new FileReport.Skipped(name);
    } catch (IOException e) {
      return new FileReport.Unreadable(name, HistoryFiles.reason(e));
    } catch (OutOfMemoryError | StackOverflowError e) {
      return new FileReport.Unreadable(
          name,
          "found more than fits into memory; give it more, for example APEX_JAVA_OPTS=-Xmx8g");
    }
  }

  private Budget timeLimit() {
    long startNanos = clockNanos.getAsLong();
    long limitNanos = (long) (timeLimitSeconds * 1e9);
    return steps ->
        steps % STEPS_BETWEEN_CLOCK_READINGS == 0
            && clockNanos.getAsLong() - startNanos > limitNanos;
  }

  private static int exitCode(List<FileReport> reports) {
    boolean notLinearizable = false;
    boolean unknown = false;
    for (FileReport report : reports) {
      switch (report) {
        case FileReport.Unreadable unreadable -> {
          return SOME_UNREADABLE;
        }
        case FileReport.Skipped skipped -> {}
        case FileReport.Checked checked -> {
          switch (checked.result().verdict()) {
            case LINEARIZABLE -> {}
            case NOT_LINEARIZABLE -> notLinearizable = true;
            case UNKNOWN -> unknown = true;
          }
        }
      }
    }
    return notLinearizable ? SOME_NOT : unknown ? SOME_UNKNOWN : ALL_LINEARIZABLE;
  }
}
