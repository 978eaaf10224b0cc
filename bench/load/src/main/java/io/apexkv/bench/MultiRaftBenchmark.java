package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Measures the overhead of many Raft groups: PUT throughput, restart time and idle CPU. */
public record MultiRaftBenchmark(Path dataDir, int rounds, Consumer<String> progress) {
  private static final int NODES = 3;
  private static final long MEMORY_BYTES = 1L << 30;
  private static final int IDLE_GROUPS = 1000;
  private static final int IDLE_SECONDS = 3;
  private static final int MAX_RESTARTS = 3;

  private static final Load ROUND = Preset.PUT_64.during(0, 2);

  /** Code that only heartbeats run is compiled later. */
  private static final int IDLE_WARM_UP_SECONDS = 60;

  /** Starts a cluster, and warms it up with PUTs. */
  public BenchmarkCluster warm(int groups) throws IOException {
    return warm(NODES, groups);
  }

  private BenchmarkCluster warm(int nodes, int groups) throws IOException {
    BenchmarkCluster cluster = new BenchmarkCluster(dataDir, nodes, groups, MEMORY_BYTES, progress);
    try {
      JitWarmUp.run(cluster.target(), () -> cluster.measure("warm-up", ROUND));
      return cluster;
    } catch (IOException failed) {
      cluster.close();
      throw failed;
    }
  }

  /** Compares the PUT throughput of many groups and of one group. */
  public Figure puts(BenchmarkCluster one, BenchmarkCluster many, int groups) throws IOException {
    return putRates(one, many, groups)
        .higherIsBetter("put-64, " + groups + " groups", "one group", "/s");
  }

  /** Like {@link #puts} on single nodes, which shows what groups cost without replication. */
  public Figure unreplicatedPuts(int groups) throws IOException {
    try (BenchmarkCluster one = warm(1, 1);
        BenchmarkCluster many = warm(1, groups)) {
      return putRates(one, many, groups)
          .higherIsBetter("one node, " + groups + " groups", "one group", "/s");
    }
  }

  private Figure.Pair putRates(BenchmarkCluster one, BenchmarkCluster many, int groups)
      throws IOException {
    return Figure.Pair.alternate(
        rounds,
        () -> many.measure(groups + " groups", ROUND).perSecond(),
        () -> one.measure("one group", ROUND).perSecond());
  }

  /** Compares restart times, which include replaying the log of the earlier PUTs. */
  public Figure restart(BenchmarkCluster one, BenchmarkCluster many, int groups)
      throws IOException {
    return Figure.Pair.alternate(
            Math.min(rounds, MAX_RESTARTS), many::restartAllSeconds, one::restartAllSeconds)
        .lowerIsBetter("restart, " + groups + " groups", "one group", "s");
  }

  /** The mean CPU usage of a node with idle groups. */
  public Figure idle() throws IOException, InterruptedException {
    try (BenchmarkCluster idle =
        new BenchmarkCluster(dataDir, NODES, IDLE_GROUPS, MEMORY_BYTES, progress)) {
      progress.accept("1,000 groups rest");
      TimeUnit.SECONDS.sleep(IDLE_WARM_UP_SECONDS);
      double[] percents = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        long beforeNanos = idle.cpuNanos();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        percents[round] = (idle.cpuNanos() - beforeNanos) / 1e7 / IDLE_SECONDS / NODES;
      }
      return new Figure.Pair(Figure.Pair.median(percents), 100)
          .lowerIsBetter("a node, 1,000 idle groups", "a core", "%");
    }
  }
}
