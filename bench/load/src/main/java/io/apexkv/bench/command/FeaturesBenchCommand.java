package io.apexkv.bench.command;

import io.apexkv.bench.BenchRun;
import io.apexkv.bench.FeatureBenchmark;
import io.apexkv.bench.LoadProtocol;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** {@code apex bench features}: measures feature overhead with {@link FeatureBenchmark}. */
@Command(
    name = "features",
    description = {
      "Benchmarks transactions, the Redis protocol and a quorum keyspace against plain"
          + " requests, and PUTs during scans, scrubs, repairs and watches.",
      "It starts its own nodes and removes them afterwards."
    },
    footer = {"  ./apex bench features", "  ./apex bench features --rounds 5 --json"})
final class FeaturesBenchCommand extends FigureCommand {

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException, InterruptedException {
    try (BenchRun run =
        BenchRun.onNewCluster(
            dataDir, 3, List.of(FeatureBenchmark.PUTS), LoadProtocol.BINARY, progress)) {
      FeatureBenchmark features = new FeatureBenchmark(run, rounds);
      figures.addAll(features.rates());
      figures.addAll(features.latencies());
    }
  }
}
