package io.apexkv.bench;

import io.apexkv.bench.etcd.ConfigMaps;
import io.apexkv.bench.etcd.GoClient;
import io.apexkv.bench.etcd.PagedListWorkload;
import io.apexkv.bench.etcd.WatchFanOut;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.load.Measurement;
import io.apexkv.bench.load.Target;
import io.apexkv.bench.rivals.ConditionalWrites;
import io.apexkv.bench.rivals.KubeApiServer;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.bench.rivals.SoleMember;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * Benchmarks ApexKV's etcd endpoint against etcd, alternating the same workloads between them.
 *
 * @param turnNanos the duration of one load or watch measurement
 * @param go null for the built-in clients
 * @param floor a process that stores nothing, for the Go client; null without that
 */
public record EtcdComparison(
    Rival ours,
    Rival etcd,
    int rounds,
    long turnNanos,
    @Nullable GoClient go,
    @Nullable SoleMember floor,
    Consumer<String> progress) {

  private static final String ETCD = "etcd";

  /** The length of ApexKV's JIT warm-up, in multiples of {@code turnNanos}. */
  private static final int WARM_UP_TURNS = 5;

  private static final int LOAD_KEYS = 10_000;
  private static final int IDLE_TURNS = 10;

  /** The page sizes of kube-apiserver's cache fill and of kubectl. */
  private static final List<Integer> PAGE_KEYS = List.of(10_000, 500);

  /** The resident memory of the median member, after both new clusters have idled. */
  public List<Figure> idle() throws IOException {
    progress.accept("idling");
    ours.requireRunning(IDLE_TURNS * turnNanos);
    return List.of(
        new Figure.Pair(residentMib(ours), residentMib(etcd))
            .lowerIsBetter("idle member's RSS", ETCD, "MiB"));
  }

  private static double residentMib(Target store) throws IOException {
    DoubleStream.Builder all = DoubleStream.builder();
    for (Target.Server server : store.servers()) {
      all.add(residentMib(server.pid()));
    }
    return Figure.Pair.median(all.build().toArray());
  }

  static double residentMib(long pid) throws IOException {
    String status = Files.readString(Path.of("/proc/" + pid + "/status"));
    return Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+).*", "$1")) / 1024.0;
  }

  /** The turns of both stores with the Go client. */
  private record GoTurns(List<GoClient.Turn> ours, List<GoClient.Turn> etcd) {
    Figure.Pair medians(ToDoubleFunction<GoClient.Turn> field) {
      return new Figure.Pair(
          Figure.Pair.median(ours.stream().mapToDouble(field).toArray()),
          Figure.Pair.median(etcd.stream().mapToDouble(field).toArray()));
    }
  }

  private GoTurns goTurns(String workload, int size, int pageKeys, int warmUpTurns)
      throws IOException {
    GoClient client = Objects.requireNonNull(go);
    client.run(ours, workload, size, pageKeys, warmUpTurns * turnNanos);
    GoTurns turns = new GoTurns(new ArrayList<>(), new ArrayList<>());
    for (int round = 0; round < rounds; round++) {
      turns.ours.add(client.run(ours, workload, size, pageKeys, turnNanos));
      turns.etcd.add(client.run(etcd, workload, size, pageKeys, turnNanos));
    }
    return turns;
  }

  private List<Figure> goRates(String name, String workload) throws IOException {
    progress.accept(name);
    GoTurns turns = goTurns(workload, LOAD_KEYS, 0, 2 * WARM_UP_TURNS);
    Figure membersCpu =
        turns
            .medians(GoClient.Turn::serverMicros)
            .lowerIsBetter(name + ", members' CPU", ETCD, "us");
    return List.of(
        turns.medians(GoClient.Turn::perSecond).higherIsBetter(name, ETCD, "/s"),
        turns.medians(GoClient.Turn::p99Millis).lowerIsBetter(name + ", p99", ETCD, "ms"),
        membersCpu,
        membersCpu.floor(floorMicros(workload)),
        turns
            .medians(GoClient.Turn::clientMicros)
            .lowerIsBetter(name + ", client's CPU", ETCD, "us"));
  }

  /** The floor's median CPU time per call, after a warm-up as long as ApexKV's. */
  private double floorMicros(String workload) throws IOException {
    GoClient client = Objects.requireNonNull(go);
    SoleMember server = Objects.requireNonNull(floor);
    List<Long> pids = List.of(server.pid());
    client.run(server.port(), pids, workload, LOAD_KEYS, 0, 2 * WARM_UP_TURNS * turnNanos);
    double[] micros = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      micros[round] =
          client.run(server.port(), pids, workload, LOAD_KEYS, 0, turnNanos).serverMicros();
    }
    return Figure.Pair.median(micros);
  }

  public List<Figure> puts() throws IOException {
    if (go != null) {
      return goRates("put", "put");
    }
    return rateAndP99("put", load(256, 0), ours, etcd);
  }

  public List<Figure> transactions() throws IOException {
    if (go != null) {
      return goRates("txn of 4 KiB", "txn");
    }
    return rateAndP99(
        "txn of 4 KiB",
        load(4096, 0),
        new ConditionalWrites(ours, LOAD_KEYS),
        new ConditionalWrites(etcd, LOAD_KEYS));
  }

  public List<Figure> gets() throws IOException {
    if (go != null) {
      return goRates("get", "get");
    }
    Load gets = load(256, 100);
    for (Target store : List.of(ours, etcd)) {
      String failed = LoadRun.fill(store, gets, progress);
      if (failed != null) {
        throw new IOException("the keys could not be written: " + failed);
      }
    }
    return rateAndP99("get", gets, ours, etcd);
  }

  private Load load(int valueBytes, int readPercent) {
    return new Load(
        8, 32, LOAD_KEYS, valueBytes, readPercent, 0, false, 0, 1, turnNanos / 4, turnNanos);
  }

  private List<Figure> rateAndP99(String name, Load load, Target first, Target second)
      throws IOException {
    Turns turns =
        new Turns(
            contender(BenchRun.NAME, first),
            (_, failed) -> {
              throw failed;
            });
    turns.add(ETCD, contender(ETCD, second));
    turns.compileFirst(WARM_UP_TURNS * turnNanos);
    List<BenchResult> medians = turns.run(Map.of(name, load), rounds);
    Measurement our = medians.getFirst().measured();
    Measurement their = medians.getLast().measured();
    return List.of(
        new Figure.Pair(our.perSecond(), their.perSecond()).higherIsBetter(name, ETCD, "/s"),
        new Figure.Pair(our.p99Millis(), their.p99Millis())
            .lowerIsBetter(name + ", p99", ETCD, "ms"));
  }

  private Turns.Contender contender(String system, Target store) {
    return (name, load) ->
        BenchResult.of(
            system, LoadRun.measure(store, system + " " + name, load, progress).requireClean());
  }

  public List<Figure> lists(int keys) throws IOException {
    List<Figure> figures = new ArrayList<>();
    try (PagedListWorkload our = new PagedListWorkload(ours, keys);
        PagedListWorkload their = new PagedListWorkload(etcd, keys)) {
      progress.accept("writing the keys of the list");
      our.fill();
      their.fill();
      for (int pageKeys : PAGE_KEYS) {
        String name = "list, pages of " + Figure.amount(pageKeys);
        progress.accept(name);
        Figure.Pair millis =
            go == null
                ? afterWarmUp(() -> our.millis(pageKeys), () -> their.millis(pageKeys))
                : goTurns("list", keys, pageKeys, 2).medians(GoClient.Turn::medianMillis);
        figures.add(millis.lowerIsBetter(name, ETCD, "ms"));
      }
    }
    return figures;
  }

  public List<Figure> watchers(int count) throws IOException {
    String name = String.format(Locale.ROOT, "event to %,d watchers", count);
    progress.accept(name);
    if (go != null) {
      return List.of(
          goTurns("watch", count, 0, WARM_UP_TURNS)
              .medians(GoClient.Turn::medianMillis)
              .lowerIsBetter(name, ETCD, "ms"));
    }
    try (WatchFanOut our = new WatchFanOut(ours, count);
        WatchFanOut their = new WatchFanOut(etcd, count)) {
      return List.of(
          afterWarmUp(() -> medianMillis(our), () -> medianMillis(their))
              .lowerIsBetter(name, ETCD, "ms"));
    }
  }

  private double medianMillis(WatchFanOut fanOut) throws IOException {
    DoubleStream.Builder millis = DoubleStream.builder();
    long beganNanos = System.nanoTime();
    do {
      millis.add(fanOut.millis());
    } while (System.nanoTime() - beganNanos < turnNanos);
    return Figure.Pair.median(millis.build().toArray());
  }

  private Figure.Pair afterWarmUp(Figure.Sampler our, Figure.Sampler their) throws IOException {
    long beganNanos = System.nanoTime();
    do {
      our.take();
    } while (System.nanoTime() - beganNanos < 2 * turnNanos);
    return Figure.Pair.alternate(rounds, our, their);
  }

  /**
   * Benchmarks both stores through kube-apiserver. The objects are split evenly over the rounds.
   */
  public List<Figure> kubernetes(Path dataDir, int objects) throws IOException {
    progress.accept("starting kube-apiserver twice");
    try (KubeApiServer onOurs = new KubeApiServer(dataDir, ours.address(0).getPort());
        KubeApiServer onEtcd = new KubeApiServer(dataDir, etcd.address(0).getPort())) {
      ConfigMaps our = new ConfigMaps(onOurs);
      ConfigMaps their = new ConfigMaps(onEtcd);
      int objectsPerRound = Math.ceilDiv(objects, rounds);
      progress.accept("creating and listing objects");
      return List.of(
          Figure.Pair.alternate(
                  rounds,
                  () -> our.createdPerSecond(objectsPerRound),
                  () -> their.createdPerSecond(objectsPerRound))
              .higherIsBetter("Kubernetes creates", ETCD, "/s"),
          Figure.Pair.alternate(rounds, our::listMillis, their::listMillis)
              .lowerIsBetter("Kubernetes lists", ETCD, "ms"));
    }
  }
}
