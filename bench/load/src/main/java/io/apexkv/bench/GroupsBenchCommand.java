package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** {@code apex bench groups}: what many partitions cost. */
@Command(
    name = "groups",
    description = {
      "Measures PUTs on 16 and 64 groups against one group, and the CPU time of 1,000 idle groups.",
      "It starts its own nodes and removes them afterwards."
    },
    exitCodeList = {
      FigureCommand.OK_TEXT,
      FigureCommand.FAILED_TEXT,
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {"  ./apex bench groups", "  ./apex bench groups --rounds 5 --json"})
final class GroupsBenchCommand extends FigureCommand {

  private static final long MEMORY_BYTES = 1L << 30;
  private static final int IDLE_GROUPS = 1000;
  private static final int IDLE_SECONDS = 5;

  /** Java compiles for about so long. */
  private static final int WARM_UP_SECONDS = 15;

  @Override
  void measure(Path place, Consumer<String> said) throws IOException, InterruptedException {
    try (TimedCluster one = warm(place, 1, said)) {
      figures.add(
          compare(one, place, 16, said).atLeast(0.95, "put-64, 16 groups", "one group", "/s"));
      figures.add(
          compare(one, place, 64, said).atLeast(0.85, "put-64, 64 groups", "one group", "/s"));
    }
    try (TimedCluster idle = new TimedCluster(place, 3, IDLE_GROUPS, MEMORY_BYTES, said)) {
      said.accept("1,000 groups rest");
      TimeUnit.SECONDS.sleep(WARM_UP_SECONDS);
      double[] percents = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        Duration before = cpuTime(idle);
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        percents[round] = cpuTime(idle).minus(before).toMillis() / 10.0 / IDLE_SECONDS;
      }
      figures.add(
          new Figure.Pair(Figure.Pair.median(percents), 100)
              .atMost(0.05, "1,000 idle groups", "a core", "%"));
    }
  }

  private static TimedCluster warm(Path place, int groups, Consumer<String> said)
      throws IOException {
    TimedCluster cluster = new TimedCluster(place, 3, groups, MEMORY_BYTES, said);
    try {
      cluster.measure("warm-up", Preset.PUT_64.during(0, WARM_UP_SECONDS));
      return cluster;
    } catch (IOException failed) {
      cluster.close();
      throw failed;
    }
  }

  private Figure.Pair compare(TimedCluster one, Path place, int groups, Consumer<String> said)
      throws IOException {
    Load load = Preset.PUT_64.during(1, 3);
    try (TimedCluster many = warm(place, groups, said)) {
      return Figure.Pair.inTurns(
          rounds,
          () -> many.measure(groups + " groups", load).perSecond(),
          () -> one.measure("one group", load).perSecond());
    }
  }

  /** Of all nodes together. */
  private static Duration cpuTime(TimedCluster cluster) throws IOException {
    Duration sum = Duration.ZERO;
    for (int node = 1; node <= cluster.nodes().nodes(); node++) {
      sum =
          sum.plus(
              ProcessHandle.of(cluster.nodes().pid(node))
                  .flatMap(process -> process.info().totalCpuDuration())
                  .orElseThrow(() -> new IOException("the CPU time of a node is not known")));
    }
    return sum;
  }
}
