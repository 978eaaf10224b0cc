package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.kernel.wire.Placement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Measures the throughput and fairness of two-phase commit, in alternating rounds. */
public final class CrossPartitionBenchmark {

  private static final int NODES = 3;
  private static final Placement PLACEMENT = Placement.dealt(NODES);
  private static final long MEMORY_BYTES = 1L << 30;

  /** A full load on interpreted code could time out. */
  private static final Load FIRST_WARM_UP = Preset.Shape.of(8, 2, 0).during(0, 5);

  private static final Load WARM_UP = Preset.PUT_32.during(0, 20);
  private static final Load ROUND = Preset.PUT_32.during(1, 3);

  private CrossPartitionBenchmark() {}

  public static List<Figure> measure(Path dataDir, int rounds, Consumer<String> progress)
      throws IOException {
    try (BenchmarkCluster cluster =
            new BenchmarkCluster(dataDir, NODES, PLACEMENT.partitions(), MEMORY_BYTES, progress);
        HotKeyClients hot = new HotKeyClients(cluster.nodes().addresses(), PLACEMENT)) {
      cluster.fill(ROUND);
      PlannedLeaders.require(cluster.nodes().addresses()); // so that the steps cross the network
      rate(cluster, FIRST_WARM_UP, true);
      rate(cluster, WARM_UP, true);
      rate(cluster, WARM_UP, false);
      rate(cluster, WARM_UP, true);
      double[] within = new double[rounds];
      double[] across = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        within[round] = rate(cluster, ROUND, false);
        across[round] = rate(cluster, ROUND, true);
        hot.run(ROUND, progress);
      }
      List<Figure> figures = new ArrayList<>();
      figures.add(
          new Figure.Pair(Figure.Pair.median(across), Figure.Pair.median(within))
              .higherIsBetter("two partitions", "one partition", "/s"));
      figures.addAll(hot.figures());
      return figures;
    }
  }

  private static double rate(BenchmarkCluster cluster, Load load, boolean spansPartitions)
      throws IOException {
    Target pairs =
        new KeyPairTarget(cluster.target().routed(load), PLACEMENT, load.keys(), spansPartitions);
    String name = spansPartitions ? "two partitions" : "one partition";
    return cluster.measure(name, load, pairs).perSecond();
  }
}
