package io.apexkv.bench;

import io.apexkv.bench.load.BlockingLoadRun;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.rivals.ApexEtcdEndpoint;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.client.ApexClient;
import io.apexkv.kernel.wire.Placement;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Measures the goodput of five workloads under overload. */
public final class ContentionBenchmark {

  private static final int NODES = 3;
  private static final Placement PLACEMENT = Placement.dealt(4);
  private static final long MEMORY_BYTES = 1L << 30;
  private static final int SHARED_CONNECTIONS = 64;
  private static final int OVERLOAD = 10;

  /** The search for the peak doubles the clients four times. */
  private static final int SEARCH_RANGE = 16;

  private static final Phase WARM_UP = new Phase(0, 8_000);
  private static final Phase SEARCH = new Phase(200, 800);
  private static final Phase ROUND = new Phase(700, 1_500);

  /** The durations of one run of a workload. */
  record Phase(long warmUpMillis, long millis) {

    Load of(int connections, int depth) {
      Load load = Preset.Shape.of(connections, depth, 0).during(0, 0);
      return load.during(warmUpMillis * 1_000_000, millis * 1_000_000);
    }
  }

  /** A closed-loop load, in which each client has one request in flight. */
  @FunctionalInterface
  interface Workload {
    Measurement run(int clients, Phase phase) throws IOException;
  }

  private final BenchmarkCluster cluster;
  private final Consumer<String> progress;

  ContentionBenchmark(BenchmarkCluster cluster, Consumer<String> progress) {
    this.cluster = cluster;
    this.progress = progress;
  }

  public static List<Figure> measure(Path dataDir, int rounds, Consumer<String> progress)
      throws IOException {
    List<Figure> figures = new ArrayList<>();
    try (BenchmarkCluster cluster = start(dataDir, progress)) {
      List<String> addresses = cluster.nodes().addresses();
      ContentionBenchmark on = new ContentionBenchmark(cluster, progress);
      figures.add(overload("plain writes", on.pipelined("writes", cluster.target()), 256, rounds));
      figures.add(overload("hot transactions", on.hotTransactions(), 4, rounds));
      figures.add(overload("one lock", on::lock, 1, rounds));
      figures.add(overload("quorum keyspace", on.quorumWrites(), 256, rounds));
      try (Rival endpoint = new ApexEtcdEndpoint(cluster.directory(), addresses)) {
        figures.add(overload("etcd endpoint", on.pipelined("etcd", endpoint), 128, rounds));
      }
      cluster.requireRunning();
    }
    return figures;
  }

  static BenchmarkCluster start(Path dataDir, Consumer<String> progress) throws IOException {
    return new BenchmarkCluster(dataDir, NODES, PLACEMENT.partitions(), MEMORY_BYTES, progress);
  }

  /** Finds the clients that give the peak rate, and compares ten times as many with them. */
  static Figure overload(String name, Workload workload, int minClients, int rounds)
      throws IOException {
    workload.run(4 * minClients, WARM_UP);
    Measurement peak = workload.run(minClients, SEARCH);
    for (int clients = 2 * minClients; clients <= SEARCH_RANGE * minClients; clients *= 2) {
      Measurement step = workload.run(clients, SEARCH);
      peak = step.perSecond() > peak.perSecond() ? step : peak;
    }
    int saturating = peak.load().inFlight();
    List<Measurement> overloaded = new ArrayList<>();
    Figure.Pair rates =
        Figure.Pair.alternate(
            rounds,
            () -> {
              overloaded.add(workload.run(OVERLOAD * saturating, ROUND));
              return overloaded.getLast().perSecond();
            },
            () -> workload.run(saturating, ROUND).requireClean().perSecond());
    double errors = overloaded.stream().mapToDouble(Measurement::errors).sum();
    double answers = overloaded.stream().mapToDouble(Measurement::answers).sum();
    String title =
        String.format(
            Locale.ROOT,
            "%s, %,d clients, %.1f %% failed",
            name,
            OVERLOAD * saturating,
            100 * errors / Math.max(1, answers));
    return rates.higherIsBetter(
        title, String.format(Locale.ROOT, "peak, at %,d", saturating), "/s");
  }

  /** Writes uniformly drawn keys. The clients share connections. */
  Workload pipelined(String name, Target target) {
    return (clients, phase) ->
        LoadRun.measure(
            target, name, phase.of(SHARED_CONNECTIONS, clients / SHARED_CONNECTIONS), progress);
  }

  Workload quorumWrites() {
    List<String> addresses = cluster.nodes().addresses();
    BenchRun.prepareKeyspace(addresses, ApexTarget.KEYSPACE);
    return pipelined("quorum", ApexTarget.await(addresses, null, LoadProtocol.QUORUM, null));
  }

  /** Writes three of eight keys, each of another partition, in every combination and order. */
  Workload hotTransactions() {
    List<List<String>> commands = new ArrayList<>();
    for (int choice = 0; choice < 8 * 8 * 8; choice++) {
      int[] keys = {choice % 8, choice / 8 % 8, choice / 64};
      if (IntStream.of(keys).map(key -> key % PLACEMENT.partitions()).distinct().count() == 3) {
        List<String> command = new ArrayList<>(List.of("MSET"));
        IntStream.of(keys).forEach(index -> command.addAll(List.of(key("hot:", index), "v")));
        commands.add(command);
      }
    }
    return redis("hot transactions", commands, "+OK\r\n");
  }

  private Workload redis(String name, List<List<String>> commands, String reply) {
    Target target = new RedisCommands(cluster.forwarding(), commands, reply);
    return (clients, phase) -> LoadRun.measure(target, name, phase.of(clients, 1), progress);
  }

  /** Consecutive indexes give keys of consecutive partitions. */
  private static String key(String prefix, int index) {
    for (int suffix = 0; true; suffix++) {
      String key = prefix + index + ":" + suffix;
      ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(StandardCharsets.US_ASCII));
      if (PLACEMENT.groupOf(bytes, 0, bytes.limit()) == 1 + index % PLACEMENT.partitions()) {
        return key;
      }
    }
  }

  /** Java clients, each with its own connections, acquire one lock and release it at once. */
  Measurement lock(int count, Phase phase) throws IOException {
    List<ApexClient> clients = new ArrayList<>();
    try {
      List<Runnable> calls = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ApexClient client = cluster.connect();
        clients.add(client);
        calls.add(() -> client.lock("lock").close());
        calls.getLast().run(); // connects, and opens a session
      }
      return BlockingLoadRun.measure(calls, List.of(), "one lock", phase.of(count, 1), progress);
    } finally {
      clients.forEach(ApexClient::close);
    }
  }
}
