package io.apexkv.bench.command;

import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.bench.Figure;
import io.apexkv.bench.Preset;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.kernel.Timing;
import io.apexkv.kernel.map.ServerRow;
import io.apexkv.tools.trial.TrialChanges;
import io.apexkv.tools.trial.TrialCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex bench recovery}: measures how failovers, restarts and joins affect clients. */
@Command(
    name = "recovery",
    description = {
      "Measures the Java client's failover time after a leader is killed or paused,"
          + " throughput after a restart, and p99 while a server joins or replicas move.",
      "It starts its own nodes and removes them afterwards."
    },
    footer = {"  ./apex bench recovery", "  ./apex bench recovery --rounds 5 --json"})
final class RecoveryBenchCommand extends FigureCommand {

  private static final long MEMORY_BYTES = 512L << 20;
  private static final int NODES = 3;
  private static final double ELECTION_TIMEOUT_MILLIS = Timing.DEFAULT.electionTimeoutNanos() / 1e6;
  private static final int MAX_WAIT_MILLIS = 500;
  private static final int JOIN_GROUPS = 8;
  private static final int JOIN_PUTS_PER_SECOND = 2000;
  private static final Load JOIN_PUTS = Preset.PUT_32.during(0, 1).at(JOIN_PUTS_PER_SECOND);

  @Option(names = "--moves", description = "Measures only the join and the replica moves.")
  private boolean onlyMoves;

  /** Injects a fault into a node, or undoes it. */
  private interface NodeAction {
    void applyTo(int node) throws IOException;
  }

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException {
    if (!onlyMoves) {
      try (BenchmarkCluster cluster =
          new BenchmarkCluster(dataDir, NODES, MEMORY_BYTES, progress)) {
        cluster.fill(Preset.GET_32.during(0, 1));
        measureFailover(cluster, progress);
        figures.add(firstSeconds(cluster).higherIsBetter("get-32, seconds 2 to 5", "steady", "/s"));
      }
    }
    try (BenchmarkCluster cluster =
        new BenchmarkCluster(dataDir, NODES, JOIN_GROUPS, MEMORY_BYTES, progress)) {
      measureJoin(cluster);
    }
  }

  private void measureFailover(BenchmarkCluster cluster, Consumer<String> progress)
      throws IOException {
    TrialCluster nodes = cluster.nodes();
    progress.accept("failing over");
    try (ApexClient client = cluster.connect()) {
      Figure.Pair waits =
          Figure.Pair.alternate(
              rounds,
              () -> waitMillis(cluster, client, nodes::kill, nodes::start),
              () -> waitMillis(cluster, client, nodes::pause, nodes::resume));
      figures.add(
          new Figure.Pair(waits.ours(), ELECTION_TIMEOUT_MILLIS)
              .lowerIsBetter("killed leader", "timeout", "ms"));
      figures.add(
          new Figure.Pair(waits.other(), MAX_WAIT_MILLIS)
              .lowerIsBetter("paused leader", "allowed", "ms"));
    }
  }

  /** The failover time: from just before the fault to the response to the next PUT. */
  private static double waitMillis(
      BenchmarkCluster cluster, ApexClient client, NodeAction fault, NodeAction recovery)
      throws IOException {
    cluster.measure("warm-up", Preset.PUT_1.during(0, 1));
    try {
      client.put("recovery", "before");
      int leader = cluster.leader();
      long beganNanos = System.nanoTime();
      fault.applyTo(leader);
      client.put("recovery", "after");
      double millis = (System.nanoTime() - beganNanos) / 1e6;
      recovery.applyTo(leader);
      cluster.heal();
      return millis;
    } catch (ApexException failed) {
      throw new IOException(failed.getMessage(), failed);
    }
  }

  /**
   * Measures throughput after a restart of all nodes. Time counts from the first response, which
   * follows log replay. The steady rate is measured in seconds 13 to 16.
   */
  private Figure.Pair firstSeconds(BenchmarkCluster cluster) throws IOException {
    return Figure.Pair.alternate(
        rounds,
        () -> {
          cluster.restartAllSeconds();
          return cluster.measure("first seconds", Preset.GET_32.during(1, 4)).perSecond();
        },
        () -> cluster.measure("steady", Preset.GET_32.during(7, 4)).perSecond());
  }

  /** Runs only once, as it needs a new cluster. The fourth JVM shares the others' CPU cores. */
  private void measureJoin(BenchmarkCluster cluster) throws IOException {
    cluster.fill(JOIN_PUTS);
    Target founders = cluster.forwarding();
    Load usual = Preset.PUT_32.during(15, 10).at(JOIN_PUTS_PER_SECOND);
    double usualMillis = cluster.measure("usual", usual, founders).p99Millis();
    TrialChanges changes = new TrialChanges(cluster.nodes());
    figures.add(
        new Figure.Pair(p99MillisDuring(changes::join, cluster, founders), usualMillis)
            .lowerIsBetter("p99, a server starts", "before", "ms"));
    figures.add(
        new Figure.Pair(p99MillisDuring(changes::awaitRest, cluster, founders), usualMillis)
            .lowerIsBetter("p99, replicas move", "before", "ms"));
    measureWarmMoves(cluster, changes, founders);
  }

  /** Moves replicas between running JVMs. The first cycle is the JIT warm-up. */
  private void measureWarmMoves(BenchmarkCluster cluster, TrialChanges changes, Target founders)
      throws IOException {
    Callable<?> awayAndBack =
        () -> {
          long kept = changes.reweigh(NODES + 1, 1);
          if (changes.reweigh(NODES + 1, ServerRow.DEFAULT_VIRTUAL_NODES) <= kept) {
            throw new IOException("changing a server's weight moved no replica");
          }
          return null;
        };
    Figure.Sampler moving = () -> p99MillisDuring(awayAndBack, cluster, founders);
    moving.take();
    Load usual = Preset.PUT_32.during(2, 5).at(JOIN_PUTS_PER_SECOND);
    figures.add(
        Figure.Pair.alternate(
                rounds, moving, () -> cluster.measure("usual", usual, founders).p99Millis())
            .lowerIsBetter("p99, moves on warm JVMs", "at rest", "ms"));
  }

  private static double p99MillisDuring(
      Callable<?> change, BenchmarkCluster cluster, Target founders) throws IOException {
    FutureTask<?> task = new FutureTask<>(change);
    Thread.ofPlatform().daemon().start(task);
    Histogram nanos = cluster.measure("join", JOIN_PUTS, founders).corrected();
    while (!task.isDone()) {
      nanos.add(cluster.measure("join", JOIN_PUTS, founders).corrected());
    }
    if (task.state() == Future.State.FAILED) {
      throw new IOException(task.exceptionNow());
    }
    return nanos.getValueAtPercentile(99) / 1e6;
  }
}
