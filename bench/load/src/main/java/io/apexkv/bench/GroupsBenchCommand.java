package io.apexkv.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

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

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException, InterruptedException {
    MultiRaftBenchmark groups = new MultiRaftBenchmark(dataDir, rounds, progress);
    try (BenchmarkCluster one = groups.warm(1)) {
      try (BenchmarkCluster many = groups.warm(16)) {
        figures.add(groups.puts(one, many, 16, 0.95));
      }
      try (BenchmarkCluster many = groups.warm(64)) {
        figures.add(groups.puts(one, many, 64, 0.85));
        figures.add(groups.restart(one, many, 64));
      }
    }
    figures.add(groups.idle());
  }
}
