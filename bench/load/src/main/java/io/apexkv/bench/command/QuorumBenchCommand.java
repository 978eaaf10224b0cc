package io.apexkv.bench.command;

import io.apexkv.bench.ApexTarget;
import io.apexkv.bench.BenchResult;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.Machine;
import io.apexkv.bench.Preset;
import io.apexkv.bench.Turns;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.report.ReportOptions;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench quorum}: a quorum keyspace and the linearizable one take turns. */
@Command(
    name = "quorum",
    description = {
      "Compares a quorum keyspace (N = 3, R = W = 2) with the linearizable one.",
      "It starts three nodes, and both keyspaces take turns at each load. Requests for the quorum"
          + " keyspace go to all nodes, the others to the leader."
    },
    exitCodeList = {
      "0:Every request was answered correctly.",
      "1:A request failed.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {"  ./apex bench quorum", "  ./apex bench quorum put-1 get-1 --rounds 5 --json"})
final class QuorumBenchCommand extends ApexCommand {

  private static final String LINEARIZABLE = "linearizable";
  private static final int MOST_ROUNDS = 1000;

  @Parameters(
      paramLabel = "LOAD",
      arity = "0..*",
      description = "Named loads. Default: put-32 and get-32.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Rounds per keyspace and load; the median is reported. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Mixin private LoadOptions options;
  @Mixin private ReportOptions report;

  @Override
  public Integer call() throws IOException {
    OptionRange.require("--rounds", rounds, 1, MOST_ROUNDS);
    Screen screen = Screen.of(spec);
    Map<String, Load> loads = options.loads(names, List.of(Preset.PUT_32, Preset.GET_32), false);
    report.check(spec);
    Machine machine = Machine.now();
    List<Load> inBoth = loads.values().stream().map(load -> load.on(2 * load.keys())).toList();
    List<BenchResult> results;
    try (ProgressLine progress = new ProgressLine(screen);
        BenchRun run =
            BenchRun.onNewCluster(
                options.directory(),
                ApexTarget.KEYSPACE.copies(),
                inBoth,
                LoadProtocol.BINARY,
                new BenchCommand.Said(progress))) {
      results = turns(run, run.speaking(LoadProtocol.QUORUM)).run(loads, rounds);
    }
    return report.printComparison(screen, machine, "QUORUM", results, Map.of(), Map.of());
  }

  private static Turns turns(BenchRun linearizable, BenchRun quorum) {
    Turns turns =
        new Turns(
            (name, load) -> quorum.run(name + LoadProtocol.QUORUM.suffix, load),
            (system, failed) -> {
              throw failed;
            });
    turns.add(
        LINEARIZABLE,
        (name, load) -> BenchResult.of(LINEARIZABLE, linearizable.run(name, load).measured()));
    return turns;
  }
}
