package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What many partitions cost. */
record GroupFigures(Path place, int rounds, Consumer<String> said) {
  private static final int NODES = 3;
  private static final long MEMORY_BYTES = 1L << 30;
  private static final int IDLE_GROUPS = 1000;
  private static final int IDLE_SECONDS = 3;
  private static final int MOST_RESTARTS = 3;

  /** Java compiles for about so long. */
  private static final int WARM_UP_SECONDS = 20;

  /** Code that only heartbeats run is compiled later. */
  private static final int IDLE_WARM_UP_SECONDS = 60;

  /** A new cluster that has had PUTs for a while. */
  TimedCluster warm(int groups) throws IOException {
    TimedCluster cluster = new TimedCluster(place, NODES, groups, MEMORY_BYTES, said);
    try {
      cluster.measure("warm-up", Preset.PUT_64.during(0, WARM_UP_SECONDS));
      return cluster;
    } catch (IOException failed) {
      cluster.close();
      throw failed;
    }
  }

  /** PUTs on so many groups, in turns with a cluster of one group. */
  Figure puts(TimedCluster one, TimedCluster many, int groups, double aim) throws IOException {
    Load load = Preset.PUT_64.during(0, 2);
    return Figure.Pair.inTurns(
            rounds,
            () -> many.measure(groups + " groups", load).perSecond(),
            () -> one.measure("one group", load).perSecond())
        .atLeast(aim, "put-64, " + groups + " groups", "one group", "/s");
  }

  /** The same for a restart, which applies the log of those PUTs. */
  Figure restart(TimedCluster one, TimedCluster many, int groups) throws IOException {
    return Figure.Pair.inTurns(
            Math.min(rounds, MOST_RESTARTS), many::restartAllSeconds, one::restartAllSeconds)
        .atMost(Figure.NO_AIM, "restart, " + groups + " groups", "one group", "s");
  }

  /** The CPU time of a node, on average. */
  Figure idle() throws IOException, InterruptedException {
    try (TimedCluster idle = new TimedCluster(place, NODES, IDLE_GROUPS, MEMORY_BYTES, said)) {
      said.accept("1,000 groups rest");
      TimeUnit.SECONDS.sleep(IDLE_WARM_UP_SECONDS);
      double[] percents = new double[rounds];
      for (int round = 0; round < rounds; round++) {
        long beforeNanos = idle.cpuNanos();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        percents[round] = (idle.cpuNanos() - beforeNanos) / 1e7 / IDLE_SECONDS / NODES;
      }
      return new Figure.Pair(Figure.Pair.median(percents), 100)
          .atMost(0.05, "a node, 1,000 idle groups", "a core", "%");
    }
  }
}
