package io.apexkv.bench.command;

import io.apexkv.bench.growth.CostMeter;
import io.apexkv.bench.growth.GrowthRun;
import io.apexkv.bench.growth.Script;
import io.apexkv.bench.report.GrowthChart;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.sim.cli.OutputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench growth}: the cost of every operation, at two sizes and beside a peer. */
@Command(
    name = "growth",
    description = {
      "Measures the CPU time of every operation through every interface: at a usual size and at"
          + " ten times that, in memory and on disk, and beside etcd and Redis if they are on the"
          + " PATH. It also reports the longest wait of a bystander that writes one key.",
      "It starts its own servers and removes them afterwards. It needs Linux, and takes about ten"
          + " minutes."
    },
    footer = {
      "  ./apex bench growth --png growth.png",
      "  ./apex bench growth redis queue-head --modes cold --keys 300000",
      "  ./apex bench growth etcd-watch --scale 1.7 --rounds 9 --json"
    })
final class GrowthBenchCommand extends FigureCommand {

  private static final String ETCD = "etcd";
  private static final List<String> MODES = List.of("hot", "cold", ETCD);

  @Parameters(
      paramLabel = "KIND",
      arity = "0..*",
      description =
          "Runs the operations whose names begin with these words, such as etcd-lease or backup."
              + " Or names an interface: etcd, redis, http, library, command, java, python, js, go"
              + " or rust. Default: all.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Keys of the large data set. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--scale",
      paramLabel = "X",
      defaultValue = "1",
      description =
          "Multiplies the other sizes, such as bytes, watches and users, by 0.01 to 2. Default:"
              + " ${DEFAULT-VALUE}.")
  private double scale;

  @Option(
      names = "--factor",
      paramLabel = "N",
      defaultValue = "10",
      description = "How many times smaller the usual sizes are. Default: ${DEFAULT-VALUE}.")
  private int factor;

  @Option(
      names = "--modes",
      split = ",",
      paramLabel = "MODE",
      description =
          "hot: the data is in memory. cold: most of it is on disk. etcd: etcd's calls in memory;"
              + " it fails without etcd. Default: hot,cold.")
  private List<String> modes = new ArrayList<>();

  @Option(names = "--png", paramLabel = "FILE", description = "Plot the ratios.")
  private @Nullable Path png;

  @Override
  void measure(Path directory, Consumer<String> onProgress) throws IOException {
    List<Script> scripts = Script.all();
    checkOptions(scripts.stream().flatMap(script -> script.sections().stream()).toList());
    var sizes = new GrowthRun.Sizes(keys, factor, scale);
    try (ProgressLine progress = new ProgressLine(Screen.of(spec))) {
      var plan = new GrowthRun.Plan(words, modes.isEmpty() ? MODES : modes, sizes, rounds);
      new GrowthRun(plan, progress, figures, absent, failures).run(scripts, directory);
    }
    if (png != null) {
      GrowthChart.write(png, figures);
    }
  }

  private void checkOptions(List<Script.Section> sections) {
    OptionRange.require("--factor", factor, 4, 100);
    OptionRange.require("--keys", keys, 1000 * factor, 10_000_000);
    if (!(scale >= 0.01 && scale <= 2)) {
      throw new UserMistake("--scale is " + scale + ".", "Give a number from 0.01 to 2.");
    }
    for (String word : words) {
      if (sections.stream().allMatch(section -> section.chosen(List.of(word)).isEmpty())) {
        List<String> beginnings =
            sections.stream()
                .flatMap(section -> section.operations().stream())
                .map(name -> name.split("-", -1)[0])
                .distinct()
                .toList();
        throw new UserMistake(
            "no operation begins with '" + word + "'.",
            "Give some of " + String.join(", ", beginnings) + ".");
      }
    }
    if (!MODES.containsAll(modes)) {
      throw new UserMistake(
          "--modes is '" + String.join(",", modes) + "'.", "Give some of hot, cold and etcd.");
    }
    if (modes.contains(ETCD) && Rival.etcd().missing() != null) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "this machine has no " + Rival.etcd().missing() + ".",
          "Put it on the PATH.");
    }
    if (!CostMeter.isSupported()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "/proc has no CPU and I/O counters here.",
          "Run this command on Linux.");
    }
    if (png != null) {
      OutputFile.require(spec.commandLine(), "--png", png);
    }
  }
}
