package io.apexkv.bench;

import io.apexkv.bench.etcd.LongHistory;
import io.apexkv.bench.rivals.OwnEndpoint;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.text.Amounts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A history far beyond memory: writes it, kills all nodes, reads it, and compacts it. */
record HistoryFigures(TimedCluster cluster, Consumer<String> said) {

  private static final double MIB = 1 << 20;

  /** The share of the tables that may stay after the compaction. */
  private static final double LEFT = 0.25;

  /** For the endpoint to serve again, and for the tables to shrink any further. */
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(3);

  List<Figure> measure(long bytes) throws IOException, InterruptedException {
    int half = (int) (bytes / LongHistory.VALUE_BYTES / 2);
    try (Rival endpoint = new OwnEndpoint(cluster.directory(), cluster.nodes().addresses());
        LongHistory history = new LongHistory(endpoint, 2 * half)) {
      double first = history.writesPerSecond(half, said) * LongHistory.VALUE_BYTES / MIB;
      double second = history.writesPerSecond(half, said) * LongHistory.VALUE_BYTES / MIB;
      restart();
      history.awaitEndpoint(PATIENCE_NANOS, said);
      said.accept("watching and reading the past");
      history.watchOldest();
      Figure.Pair reads = new Figure.Pair(history.pastReadMillis(), history.newestReadMillis());
      long before = tableBytes();
      history.compact();
      long after = awaitRoom(before);
      history.newestReadMillis(); // these must have stayed
      return List.of(
          new Figure.Pair(second, first)
              .atLeast(Figure.NO_AIM, "history, second half", "first", "MiB/s"),
          reads.atMost(Figure.NO_AIM, "read of the past", "newest", "ms"),
          new Figure.Pair(after / MIB, before / MIB)
              .atMost(LEFT, "compacted tables", "before", "MiB"));
    }
  }

  private void restart() throws IOException {
    cluster.requireRunning();
    said.accept("killing and starting all nodes");
    for (int node = 1; node <= cluster.nodes().nodes(); node++) {
      cluster.nodes().kill(node);
    }
    cluster.heal();
  }

  private long awaitRoom(long before) throws IOException, InterruptedException {
    long least = before;
    long now = before;
    long shrankNanos = System.nanoTime();
    while (now > LEFT * before && System.nanoTime() - shrankNanos < PATIENCE_NANOS) {
      said.accept("compacted; the tables take " + Amounts.bytes(now));
      TimeUnit.SECONDS.sleep(1);
      now = tableBytes();
      if (now < least) {
        least = now;
        shrankNanos = System.nanoTime();
      }
    }
    return now;
  }

  /** Of the node that has most. */
  private long tableBytes() throws IOException {
    long most = 0;
    for (int node = 1; node <= cluster.nodes().nodes(); node++) {
      most = Math.max(most, cluster.tables(node).bytes());
    }
    return most;
  }
}
