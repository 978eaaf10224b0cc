package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Target;
import io.apexkv.tools.trial.TrialChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Compares the PUT throughput of 6 and 3 real servers that each have the same CPU quota. */
public final class CpuQuotaBenchmark {
  private static final int FEW = 3;
  private static final int MANY = 6;
  private static final int GROUPS = 24;
  private static final int WARM_UP_SECONDS_PER_SERVER = 6;

  /** The logs must fit into a tmpfs, and throttling must cause no election. */
  private static final Map<String, String> NODE_OPTIONS =
      Map.of(
          "memory",
          "512m",
          "segment-bytes",
          "16m",
          "log-budget",
          "512m",
          "election-timeout",
          "1000");

  private CpuQuotaBenchmark() {}

  public static List<Figure> measure(
      Path dataDir, int rounds, int percent, Consumer<String> progress)
      throws IOException, InterruptedException {
    try (CpuQuotas quotas = new CpuQuotas(Path.of("/"), FEW + MANY, percent);
        BenchmarkCluster few = new BenchmarkCluster(dataDir, FEW, GROUPS, NODE_OPTIONS, progress);
        BenchmarkCluster many =
            new BenchmarkCluster(dataDir, FEW, GROUPS, NODE_OPTIONS, progress)) {
      progress.accept("adding servers"); // six founders would each replicate every partition
      TrialChanges changes = new TrialChanges(many.nodes());
      for (int i = FEW; i < MANY; i++) {
        changes.join();
      }
      changes.awaitRest();
      PlannedLeaders.require(few.nodes().addresses());
      warmUp(few, progress);
      PlannedLeaders.require(many.nodes().addresses());
      warmUp(many, progress);
      PlannedLeaders.require(many.nodes().addresses());
      quotas.limit(many.pids());
      quotas.limit(few.pids());
      Side six = new Side(many);
      Side three = new Side(few);
      Figure.Pair rates = Figure.Pair.alternate(rounds, six, three);
      return List.of(
          rates.higherIsBetter("6 servers, PUTs", "3 servers", "/s"),
          six.usage(percent),
          three.usage(percent));
    }
  }

  /** Each run finds the leaders again, because cold JVMs on a small machine can lose them. */
  private static void warmUp(BenchmarkCluster cluster, Consumer<String> progress)
      throws IOException {
    for (int i = 0; i < cluster.nodes().nodes(); i++) {
      LoadRun.measure(cluster.target(), "warm-up", puts(0, WARM_UP_SECONDS_PER_SERVER), progress);
    }
  }

  /** The connections divide evenly among the servers, and their pipelines outlast throttling. */
  private static Load puts(int warmUpSeconds, int seconds) {
    return Preset.Shape.of(24, 256, 0).during(warmUpSeconds, seconds);
  }

  /** One cluster's rounds. Its CPU usage shows whether the quota was the bottleneck. */
  private static final class Side implements Figure.Sampler {
    private final BenchmarkCluster cluster;
    private final int servers;
    private long cpuNanos;
    private long loadNanos;

    Side(BenchmarkCluster cluster) {
      this.cluster = cluster;
      servers = cluster.nodes().nodes();
    }

    @Override
    public double take() throws IOException {
      Load load = puts(1, 4);
      Target target = cluster.target().routed(load);
      long cpuBeforeNanos = cluster.cpuNanos();
      long beganNanos = System.nanoTime();
      double rate = cluster.measure(servers + " servers", load, target).perSecond();
      loadNanos += System.nanoTime() - beganNanos;
      cpuNanos += cluster.cpuNanos() - cpuBeforeNanos;
      return rate;
    }

    Figure usage(int percent) {
      return new Figure.Pair(100.0 * cpuNanos / loadNanos / servers, percent)
          .higherIsBetter(servers + " servers, CPU of each", "quota", "%");
    }
  }
}
