package io.apexkv.bench;

import io.apexkv.bench.etcd.HistoryWorkload;
import io.apexkv.bench.rivals.ApexEtcdEndpoint;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.console.text.Amounts;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Benchmarks an MVCC history far larger than memory: write, crash, read and compact. */
public record HistoryBenchmark(BenchmarkCluster cluster, Consumer<String> progress) {

  private static final double MIB = 1 << 20;

  /** The fraction of SSTable bytes that may remain after the compaction. */
  private static final double MAX_REMAINING_FRACTION = 0.25;

  /** How long to wait for the endpoint to serve again, or for the SSTables to shrink further. */
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(3);

  public List<Figure> measure(long bytes) throws IOException, InterruptedException {
    int half = (int) (bytes / HistoryWorkload.VALUE_BYTES / 2);
    try (Rival endpoint = new ApexEtcdEndpoint(cluster.directory(), cluster.nodes().addresses());
        HistoryWorkload history = new HistoryWorkload(endpoint, 2 * half)) {
      double first = history.writesPerSecond(half, progress) * HistoryWorkload.VALUE_BYTES / MIB;
      double second = history.writesPerSecond(half, progress) * HistoryWorkload.VALUE_BYTES / MIB;
      restart();
      history.awaitEndpoint(TIMEOUT_NANOS, progress);
      progress.accept("watching and reading the past");
      history.watchOldest();
      Figure.Pair reads = new Figure.Pair(history.pastReadMillis(), history.newestReadMillis());
      long before = tableBytes();
      history.compact();
      long after = awaitSpaceReclaimed(before);
      history.newestReadMillis(); // the latest versions must survive compaction
      return List.of(
          new Figure.Pair(second, first).higherIsBetter("history, second half", "first", "MiB/s"),
          reads.lowerIsBetter("read of the past", "newest", "ms"),
          new Figure.Pair(after / MIB, before / MIB)
              .lowerIsBetter("compacted tables", "before", "MiB"));
    }
  }

  private void restart() throws IOException {
    cluster.requireRunning();
    progress.accept("killing and starting all nodes");
    for (int node = 1; node <= cluster.nodes().nodes(); node++) {
      cluster.nodes().kill(node);
    }
    cluster.heal();
  }

  private long awaitSpaceReclaimed(long before) throws IOException, InterruptedException {
    long minBytes = before;
    long now = before;
    long shrankNanos = System.nanoTime();
    while (now > MAX_REMAINING_FRACTION * before
        && System.nanoTime() - shrankNanos < TIMEOUT_NANOS) {
      progress.accept("compacted; the tables take " + Amounts.bytes(now));
      TimeUnit.SECONDS.sleep(1);
      now = tableBytes();
      if (now < minBytes) {
        minBytes = now;
        shrankNanos = System.nanoTime();
      }
    }
    return now;
  }

  /** The total SSTable size on the node where it is largest. */
  private long tableBytes() throws IOException {
    long maxBytes = 0;
    for (int node = 1; node <= cluster.nodes().nodes(); node++) {
      maxBytes = Math.max(maxBytes, cluster.tables(node).bytes());
    }
    return maxBytes;
  }
}
