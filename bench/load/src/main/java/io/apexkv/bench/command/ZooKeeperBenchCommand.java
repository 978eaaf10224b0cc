package io.apexkv.bench.command;

import io.apexkv.bench.BenchModule;
import io.apexkv.bench.Figure;
import io.apexkv.bench.rivals.EmbeddedInstances;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.shell.Installation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex bench zookeeper}: compares an embedded node with embedded ZooKeeper and Curator. */
@Command(
    name = "zookeeper",
    description = {
      "Compares an embedded node with embedded ZooKeeper and Curator: start time, memory, disk use"
          + " and lock throughput.",
      "It needs a checkout, and downloads ZooKeeper with Maven."
    },
    footer = {"  ./apex bench zookeeper", "  ./apex bench zookeeper --rounds 5 --json"})
final class ZooKeeperBenchCommand extends FigureCommand {
  private static final int THREADS = 16;
  private static final int FOOTPRINT_CYCLES = 10_000;
  private static final long TURN_MILLIS = 1_000;

  @Option(
      names = "--compile",
      paramLabel = "SECONDS",
      defaultValue = "40",
      description = "JIT warm-up of each cluster before the rounds. Default: ${DEFAULT-VALUE}.")
  private int compileSeconds;

  private record Reading(String name, String unit, double value) {}

  private record Workload(String name, boolean isContended, int threads) {
    double rate(EmbeddedInstances instances) throws IOException {
      return instances.rate(isContended, threads, TURN_MILLIS);
    }
  }

  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload("48 locks, 48 threads", false, THREADS),
          new Workload("3 locks, 3 threads", false, 1),
          new Workload("1 lock, 3 threads", true, 1));

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException {
    OptionRange.require("--compile", compileSeconds, 1, 3600);
    BenchModule module = new BenchModule(Installation.current().root(), "zookeeper");
    module.require();
    if (!module.build()) {
      throw new IOException("Maven could not build " + module.folder());
    }
    Path build = module.folder().resolve("target").toAbsolutePath();
    progress.accept("one instance");
    measureFootprint(build, dataDir);
    progress.accept("three instances");
    try (var ours = new EmbeddedInstances(build, true, 3, dataDir);
        var theirs = new EmbeddedInstances(build, false, 3, dataDir)) {
      for (EmbeddedInstances side : List.of(ours, theirs)) {
        side.rate(true, THREADS, compileSeconds * 1000L / 3);
        side.rate(false, THREADS, compileSeconds * 1000L * 2 / 3);
      }
      for (Workload load : WORKLOADS) {
        figures.add(
            Figure.Pair.alternate(rounds, () -> load.rate(ours), () -> load.rate(theirs))
                .higherIsBetter(load.name(), "Curator", "/s"));
      }
    }
  }

  private void measureFootprint(Path build, Path dataDir) throws IOException {
    List<List<Reading>> ours = new ArrayList<>();
    List<List<Reading>> theirs = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      ours.add(footprint(build, true, dataDir));
      theirs.add(footprint(build, false, dataDir));
    }
    for (int row = 0; row < ours.getFirst().size(); row++) {
      Reading first = ours.getFirst().get(row);
      figures.add(
          new Figure.Pair(median(ours, row), median(theirs, row))
              .lowerIsBetter(first.name(), "ZooKeeper", first.unit()));
    }
  }

  private static List<Reading> footprint(Path build, boolean isApex, Path dataDir)
      throws IOException {
    try (var instance = new EmbeddedInstances(build, isApex, 1, dataDir)) {
      double residentAtStart = instance.residentMib();
      instance.runCycles(THREADS, FOOTPRINT_CYCLES / THREADS);
      return List.of(
          new Reading("start", "ms", instance.startMillis()),
          new Reading("RSS at start", "MiB", residentAtStart),
          new Reading("RSS after load", "MiB", instance.residentMib()),
          new Reading("file sizes", "MiB", instance.fileMib()),
          new Reading("disk blocks", "MiB", instance.allocatedMib()));
    }
  }

  private static double median(List<List<Reading>> samples, int row) {
    return Figure.Pair.median(
        samples.stream().mapToDouble(sample -> sample.get(row).value()).toArray());
  }
}
