package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.cli.command.ApexCommand;
import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.text.ProgressLine;
import io.apexkv.cli.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench compare}: the same load on other systems, in one run. */
@Command(
    name = "compare",
    description = {
      "Puts the same load on ApexKV and on other installed systems. They take turns, use the same"
          + " disk, and get their requests from the same load generator.",
      "Known systems: etcd (three nodes), redis (one process without consensus, appendfsync"
          + " always), sofajraft and ratis (three JVMs each, built by './mvnw -f"
          + " bench/rivals/pom.xml -Dfast package'). Missing systems are skipped with a message. A"
          + " system that fails drops out of the rest."
    },
    exitCodeList = {
      "0:Every request was answered correctly.",
      "1:A request failed, on a system that did not drop out.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {
      "  ./apex bench compare",
      "  ./apex bench compare put-32 get-32 --systems etcd --png compare.png",
      "  ./apex bench compare put-1 --rounds 5 --json"
    })
final class CompareCommand extends ApexCommand {

  private static final int NODES = 3;
  private static final int MOST_ROUNDS = 1000;

  /** Between the end of a dying process' connections and its own. */
  private static final long DYING_NANOS = TimeUnit.SECONDS.toNanos(1);

  @Parameters(
      paramLabel = "LOAD",
      arity = "0..*",
      description = "Named loads. Default: all but put-many and get-many.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--systems",
      split = ",",
      paramLabel = "NAME",
      description = "Compare only with these. Default: all that are installed.")
  private List<String> systems = new ArrayList<>();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Turns of each system at each load. The median counts. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Mixin private LoadOptions options;
  @Mixin private ReportOptions report;

  /** By name of a system: why it is not, or not everywhere, in the results. */
  private final Map<String, String> absent = new LinkedHashMap<>();

  @Override
  public Integer call() throws IOException {
    if (rounds < 1 || rounds > MOST_ROUNDS) {
      throw new UserMistake("--rounds is " + rounds + ", expected 1 to 1000.", "3 is usual.");
    }
    Screen screen = Screen.of(spec);
    Map<String, Load> loads = options.loads(names, Preset.usual(), false);
    report.check(spec);
    List<Rival.Kind> kinds = kinds(screen, loads.values());
    Path directory = options.directory();
    Machine machine = Machine.now();
    List<BenchResult> results;
    try (ProgressLine progress = new ProgressLine(screen)) {
      results = measure(progress, directory, kinds, loads);
    }
    report.printComparison(screen, machine, "APEXKV", results, absent);
    return results.stream().allMatch(BenchResult::isClean) ? ExitCodes.OK : ExitCodes.FAILED;
  }

  /** Those that are wanted, installed, and able to take the loads. */
  private List<Rival.Kind> kinds(Screen screen, Collection<Load> loads) {
    List<Rival.Kind> known = Rival.all();
    for (String system : systems) {
      if (known.stream().noneMatch(kind -> kind.name().equals(system))) {
        throw new UserMistake(
            "--systems has '" + system + "', which is not known.",
            "Known: " + known.stream().map(Rival.Kind::name).collect(Collectors.joining(", ")));
      }
    }
    List<Rival.Kind> found = new ArrayList<>();
    for (Rival.Kind kind : known) {
      if (!systems.isEmpty() && !systems.contains(kind.name())) {
        continue;
      }
      String reason = whyNot(kind, loads);
      if (reason == null) {
        found.add(kind);
        screen.err().println(kind.name() + ": " + kind.setting());
      } else {
        absent.put(kind.name(), reason);
        screen.err().println(kind.name() + " is skipped: " + reason);
      }
    }
    return found;
  }

  private static @Nullable String whyNot(Rival.Kind kind, Collection<Load> loads) {
    String missing = kind.missing();
    if (missing != null) {
      return "this machine has no " + missing;
    }
    for (Load load : loads) {
      String unfit = kind.unfit(load);
      if (unfit != null) {
        return "it " + unfit;
      }
    }
    return null;
  }

  private List<BenchResult> measure(
      ProgressLine progress, Path directory, List<Rival.Kind> kinds, Map<String, Load> loads)
      throws IOException {
    Consumer<String> said = new BenchCommand.Said(progress);
    Map<String, Rival> rivals = new LinkedHashMap<>();
    try (BenchRun apex =
        BenchRun.onNewCluster(directory, NODES, loads.values(), LoadProtocol.BINARY, said)) {
      Turns turns =
          new Turns(apex::run, (system, failed) -> drop(progress, rivals, system, failed));
      for (Rival.Kind kind : kinds) {
        said.accept("starting " + kind.name());
        try {
          Rival rival = kind.start(directory);
          rivals.put(kind.name(), rival);
          Preparation preparation = new Preparation();
          prepare(rival, preparation, loads.values().iterator().next(), said);
          turns.add(
              kind.name(),
              (name, load) -> {
                prepare(rival, preparation, load, said);
                return run(kind, rival, name, load, said);
              });
        } catch (IOException failed) {
          drop(progress, rivals, kind.name(), failed);
        }
      }
      return turns.run(loads, rounds);
    } finally {
      for (Rival rival : rivals.values()) {
        rival.close();
      }
    }
  }

  /** Another system that fails is no reason to lose the figures of those that don't. */
  private void drop(
      ProgressLine progress, Map<String, Rival> rivals, String system, IOException failed)
      throws IOException {
    Rival gone = rivals.remove(system);
    String reason = failed.getMessage() + (gone == null ? "" : gone.lastWords());
    absent.put(system, reason);
    progress.say(system + " drops out: " + reason);
    if (gone != null) {
      gone.close(); // so that it takes nothing from the others
    }
  }

  private static void prepare(
      Rival rival, Preparation preparation, Load load, Consumer<String> said) throws IOException {
    String failed = preparation.before(load, () -> rival, said);
    if (failed != null) {
      throw new IOException("it did not take the keys: " + failed);
    }
  }

  private static BenchResult run(
      Rival.Kind kind, Rival rival, String name, Load load, Consumer<String> said)
      throws IOException {
    Consumer<String> named = text -> said.accept(kind.name() + " " + text);
    Measurement measured;
    try {
      measured = LoadRun.measure(rival, name, load, named);
    } catch (IOException failed) {
      rival.requireRunning(DYING_NANOS); // that is then the better reason
      throw failed;
    }
    // One of whose processes died drops out, and this round does not count.
    rival.requireRunning(measured.errors() > 0 ? DYING_NANOS : 0);
    return BenchResult.of(kind.name(), measured);
  }
}
