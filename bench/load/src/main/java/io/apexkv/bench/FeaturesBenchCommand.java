package io.apexkv.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;

/** {@code apex bench features}: see {@link FeatureFigures}. */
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
  void measure(Path place, Consumer<String> said) throws IOException, InterruptedException {
    try (BenchRun run =
        BenchRun.onNewCluster(place, 3, List.of(FeatureFigures.PUTS), LoadProtocol.BINARY, said)) {
      FeatureFigures features = new FeatureFigures(run, rounds);
      figures.addAll(features.rates());
      figures.addAll(features.latencies());
    }
  }
}
