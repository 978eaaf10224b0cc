package io.apexkv.bench;

import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.Target;
import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.trial.TrialChanges;
import io.apexkv.cli.trial.TrialCluster;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.kernel.map.ClusterMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;

/** {@code apex bench recovery}: what clients notice of failures and changes. */
@Command(
    name = "recovery",
    description = {
      "Measures how long the Java client waits when a leader is killed or stands still, how fast"
          + " nodes are just after a restart, and p99 while a server joins.",
      "It starts its own nodes and removes them afterwards."
    },
    exitCodeList = {
      FigureCommand.OK_TEXT,
      FigureCommand.FAILED_TEXT,
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {"  ./apex bench recovery", "  ./apex bench recovery --rounds 5 --json"})
final class RecoveryBenchCommand extends FigureCommand {

  private static final long MEMORY_BYTES = 512L << 20;
  private static final int NODES = 3;
  private static final int ELECTION_TIMEOUT_MILLIS = 150;
  private static final int MOST_WAIT_MILLIS = 500;
  private static final int JOIN_GROUPS = 8;
  private static final int JOIN_PUTS_PER_SECOND = 2000;

  /** Does something to a node. */
  private interface Harm {
    void to(int node) throws IOException;
  }

  @Override
  void measure(Path place, Consumer<String> said) throws IOException, InterruptedException {
    try (TimedCluster cluster = new TimedCluster(place, NODES, MEMORY_BYTES, said)) {
      cluster.fill(Preset.GET_32.during(0, 1));
      measureFailover(cluster, said);
      figures.add(firstSeconds(cluster).atLeast(0.8, "get-32, seconds 2 to 5", "steady", "/s"));
    }
    try (TimedCluster cluster = new TimedCluster(place, NODES, JOIN_GROUPS, MEMORY_BYTES, said)) {
      figures.add(join(cluster).atMost(2, "p99 in a join", "before", "ms"));
    }
  }

  private void measureFailover(TimedCluster cluster, Consumer<String> said) throws IOException {
    TrialCluster nodes = cluster.nodes();
    said.accept("failing over");
    try (ApexClient client = ApexClient.connect(String.join(",", nodes.addresses()))) {
      Figure.Pair waits =
          Figure.Pair.inTurns(
              rounds,
              () -> waitMillis(cluster, client, nodes::kill, nodes::start),
              () -> waitMillis(cluster, client, nodes::pause, nodes::resume));
      figures.add(
          new Figure.Pair(waits.ours(), ELECTION_TIMEOUT_MILLIS)
              .atMost(1, "killed leader", "timeout", "ms"));
      figures.add(
          new Figure.Pair(waits.other(), MOST_WAIT_MILLIS)
              .atMost(1, "paused leader", "allowed", "ms"));
    }
  }

  /** From just before the harm to the answer of the next PUT. */
  private static double waitMillis(TimedCluster cluster, ApexClient client, Harm harm, Harm mend)
      throws IOException {
    cluster.measure("warm-up", Preset.PUT_1.during(0, 1));
    try {
      client.put("recovery", "before");
      int leader = cluster.leader();
      long beganNanos = System.nanoTime();
      harm.to(leader);
      client.put("recovery", "after");
      double millis = (System.nanoTime() - beganNanos) / 1e6;
      mend.to(leader);
      cluster.heal();
      return millis;
    } catch (ApexException failed) {
      throw new IOException(failed.getMessage(), failed);
    }
  }

  /**
   * All nodes restart. Seconds count from the first answer, which waits for the log to be applied.
   * The steady rate is that of seconds 13 to 16.
   */
  private Figure.Pair firstSeconds(TimedCluster cluster) throws IOException {
    return Figure.Pair.inTurns(
        rounds,
        () -> {
          for (int node = 1; node <= NODES; node++) {
            cluster.nodes().kill(node);
          }
          for (int node = 1; node <= NODES; node++) {
            cluster.nodes().start(node);
          }
          cluster.heal();
          try (ApexClient client =
              ApexClient.connect(String.join(",", cluster.nodes().addresses()))) {
            client.get("recovery");
          }
          return cluster.measure("first seconds", Preset.GET_32.during(1, 4)).perSecond();
        },
        () -> cluster.measure("steady", Preset.GET_32.during(7, 4)).perSecond());
  }

  /**
   * From the start of a fourth server until no replica moves. Only once: it needs a new cluster.
   */
  private static Figure.Pair join(TimedCluster cluster) throws IOException, InterruptedException {
    Load puts = Preset.PUT_32.during(0, 1).at(JOIN_PUTS_PER_SECOND);
    cluster.fill(puts);
    Target founders = cluster.forwarding();
    Load usual = Preset.PUT_32.during(15, 5).at(JOIN_PUTS_PER_SECOND);
    double usualMillis = millis(cluster.measure("usual", usual, founders).corrected());
    TrialChanges changes = new TrialChanges(cluster.nodes());
    FutureTask<ClusterMap> join =
        new FutureTask<>(
            () -> {
              changes.join();
              return changes.awaitRest();
            });
    Thread.ofPlatform().daemon().start(join);
    Histogram meanwhile = cluster.measure("join", puts, founders).corrected();
    while (!join.isDone()) {
      meanwhile.add(cluster.measure("join", puts, founders).corrected());
    }
    try {
      join.get();
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    }
    return new Figure.Pair(millis(meanwhile), usualMillis);
  }

  private static double millis(Histogram nanos) {
    return nanos.getValueAtPercentile(99) / 1e6;
  }
}
