package io.apexkv.bench.command;

import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.bench.ContentionBenchmark;
import io.apexkv.bench.CrossPartitionBenchmark;
import io.apexkv.bench.MultiRaftBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex bench groups}: measures the overhead of many Raft groups. */
@Command(
    name = "groups",
    description = {
      "Measures PUTs and a restart with many groups against one group, and the CPU time of 1,000"
          + " idle groups.",
      "It starts its own nodes and removes them afterwards."
    },
    footer = {"  ./apex bench groups", "  ./apex bench groups --rounds 5 --json"})
final class GroupsBenchCommand extends FigureCommand {

  @Option(
      names = "--transactions",
      description =
          "Measure cross-partition transactions instead: their throughput against single-partition"
              + " transactions, and fairness on two hot keys. Failures on the hot keys are counted,"
              + " and do not change the exit code.")
  private boolean transactions;

  @Option(
      names = "--contention",
      description =
          "Measure many concurrent clients instead: five"
              + " workloads at ten times their saturating clients. Failures under that overload are"
              + " counted, and do not change the exit code.")
  private boolean contention;

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException, InterruptedException {
    if (transactions) {
      figures.addAll(CrossPartitionBenchmark.measure(dataDir, rounds, progress));
    }
    if (contention) {
      figures.addAll(ContentionBenchmark.measure(dataDir, rounds, progress));
    }
    if (transactions || contention) {
      return;
    }
    MultiRaftBenchmark groups = new MultiRaftBenchmark(dataDir, rounds, progress);
    try (BenchmarkCluster one = groups.warm(1)) {
      try (BenchmarkCluster many = groups.warm(16)) {
        figures.add(groups.puts(one, many, 16));
      }
      try (BenchmarkCluster many = groups.warm(64)) {
        figures.add(groups.puts(one, many, 64));
        figures.add(groups.restart(one, many, 64));
      }
    }
    figures.add(groups.unreplicatedPuts(64));
    figures.add(groups.idle());
  }
}
