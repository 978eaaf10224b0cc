package io.apexkv.bench;

import io.apexkv.bench.load.BlockingLoadRun;
import io.apexkv.bench.load.Load;
import io.apexkv.client.ApexClient;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.Transaction;
import io.apexkv.kernel.wire.Placement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;

/**
 * Java clients whose transactions all write the same two keys of different partitions. Half of the
 * clients reverse the key order, and so use the other coordinator. Results cover all runs.
 */
final class HotKeyClients implements AutoCloseable {

  private static final int CLIENTS = 16;

  private final List<ApexClient> clients = new ArrayList<>();
  private final List<Runnable> calls = new ArrayList<>();
  private final long[] commits = new long[CLIENTS];
  private final LongSummaryStatistics waitNanos = new LongSummaryStatistics();

  HotKeyClients(List<String> addresses, Placement placement) {
    long other = 1;
    while (KeyPairTarget.groupOf(placement, other) == KeyPairTarget.groupOf(placement, 0)) {
      other++;
    }
    byte[][] keys = {KeyPairTarget.bytes(0), KeyPairTarget.bytes(other)};
    for (int i = 0; i < CLIENTS; i++) {
      int client = i;
      clients.add(ApexClient.builder(String.join(",", addresses)).build());
      calls.add(() -> transact(client, keys[client % 2], keys[1 - client % 2]));
    }
  }

  /** Runs all clients for the duration of {@code load}, whose warm-up also counts. */
  void run(Load load, Consumer<String> progress) throws IOException {
    BlockingLoadRun.measure(calls, List.of(), "hot keys", load, progress).requireClean();
  }

  private void transact(int client, byte[] first, byte[] second) {
    long startedNanos = System.nanoTime();
    try {
      clients.get(client).transact(new Transaction().put(first, first).put(second, second));
      count(client, 1, System.nanoTime() - startedNanos);
    } catch (ApexException failed) {
      count(client, 0, System.nanoTime() - startedNanos);
    }
  }

  private synchronized void count(int client, int committed, long nanos) {
    commits[client] += committed;
    waitNanos.accept(nanos);
  }

  synchronized List<Figure> figures() throws IOException {
    LongSummaryStatistics perClient = Arrays.stream(commits).summaryStatistics();
    if (perClient.getSum() == 0) {
      throw new IOException("hot keys: no transaction has committed");
    }
    double sent = (double) waitNanos.getCount();
    return List.of(
        new Figure.Pair((double) perClient.getMin(), (double) perClient.getMax())
            .higherIsBetter("hot: slowest client", "fastest", "commits"),
        new Figure.Pair(waitNanos.getMax() / 1e6, waitNanos.getAverage() / 1e6)
            .lowerIsBetter("hot: longest wait", "mean", "ms"),
        new Figure.Pair(sent - perClient.getSum(), sent)
            .lowerIsBetter("hot: failed", "all", "calls"));
  }

  @Override
  public void close() {
    clients.forEach(ApexClient::close);
  }
}
