package io.apexkv.bench.command;

import io.apexkv.bench.BenchRun;
import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.bench.Figure;
import io.apexkv.bench.growth.CostMeter;
import io.apexkv.bench.growth.CostMeter.Cost;
import io.apexkv.bench.growth.DataSet;
import io.apexkv.bench.growth.DefaultDataSet;
import io.apexkv.bench.growth.EtcdDataSet;
import io.apexkv.bench.growth.QuorumDataSet;
import io.apexkv.bench.growth.RequestKind;
import io.apexkv.bench.growth.RequestKind.Scope;
import io.apexkv.bench.report.GrowthChart;
import io.apexkv.bench.rivals.ApexEtcdEndpoint;
import io.apexkv.bench.rivals.Programs;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.client.ApexException;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.sim.cli.OutputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench growth}: checks that a request's cost does not follow the store's size. */
@Command(
    name = "growth",
    description = {
      "Runs each kind of request on a small and a large data set, and compares the servers' CPU"
          + " time and disk reads. It also reports the longest wait of a bystander that writes"
          + " one key.",
      "It starts its own nodes and removes them afterwards. It needs Linux."
    },
    footer = {
      "  ./apex bench growth --png growth.png",
      "  ./apex bench growth redis queue-head --modes cold --keys 300000",
      "  ./apex bench growth --modes etcd --json"
    })
final class GrowthBenchCommand extends FigureCommand {

  /** A single node's memory for its log, messages and reserve. */
  private static final int FIXED_MIB = 48;

  /** The small cold node's memtable, and its block cache, which --spill-at limits to one chunk. */
  private static final int SMALL_MIB = 4;

  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
  private static final long BACKGROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final double MAX_GROWTH = 2;
  private static final double MAX_WAIT_RATIO = 5;
  private static final double BLOCK_KIB = 4;
  private static final String ETCD = "etcd";
  private static final String COLD = "cold";
  private static final List<String> MODES = List.of("hot", COLD, ETCD);

  @Parameters(
      paramLabel = "KIND",
      arity = "0..*",
      description =
          "Runs the kinds whose names begin with these words, such as get, lease, redis, http,"
              + " quorum or etcd. Default: all.")
  private List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Keys of the large data set. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--factor",
      paramLabel = "N",
      defaultValue = "10",
      description = "How many times smaller the small data set is. Default: ${DEFAULT-VALUE}.")
  private int factor;

  @Option(
      names = "--modes",
      split = ",",
      paramLabel = "MODE",
      description =
          "hot: the data is in memory. cold: most of it is on disk. etcd: counts, lists and a large"
              + " deletion, side by side with etcd. Default: all; etcd only if it is on the PATH.")
  private List<String> modes = new ArrayList<>();

  @Option(names = "--png", paramLabel = "FILE", description = "Plot each ratio against its target.")
  private @Nullable Path png;

  private final GrowthChart chart = new GrowthChart();
  private Path dataDir = Path.of("");
  private Consumer<String> progress = _ -> {};

  /** Connects to a cluster that is to hold so many keys. */
  private interface Connector<D extends DataSet> {
    CostMeter<D> connect(BenchmarkCluster cluster, int httpPort, int keys) throws IOException;
  }

  /** The rounds of one kind of request on two stores. */
  private record Samples(List<Cost> ours, List<Cost> other) {
    Figure.Pair medians(ToDoubleFunction<Cost> metric) {
      return new Figure.Pair(
          Figure.Pair.median(ours.stream().mapToDouble(metric).toArray()),
          Figure.Pair.median(other.stream().mapToDouble(metric).toArray()));
    }
  }

  @Override
  void measure(Path directory, Consumer<String> onProgress) throws IOException {
    dataDir = directory;
    progress = onProgress;
    checkOptions();
    for (String mode : modes.isEmpty() ? MODES : modes) {
      if (!mode.equals(ETCD)) {
        grow(mode, chosen(DefaultDataSet.KINDS), GrowthBenchCommand::connectDefault);
        grow(mode, chosen(QuorumDataSet.KINDS), (cluster, _, size) -> connectQuorum(cluster, size));
        grow(
            mode,
            chosen(EtcdDataSet.KINDS),
            (cluster, _, size) -> connectEtcd(cluster, size, size / 5));
      } else if (Rival.etcd().missing() == null) {
        compareWithEtcd();
      } else if (!modes.isEmpty()) {
        throw new UserMistake(ExitCodes.FAILED, "this machine has no etcd.", "Put it on the PATH.");
      } else {
        spec.commandLine().getErr().println("This machine has no etcd, so that mode is skipped.");
      }
    }
    if (png != null) {
      chart.write(png);
    }
  }

  private void checkOptions() {
    OptionRange.require("--factor", factor, 4, 100);
    OptionRange.require("--keys", keys, 1000 * factor, 10_000_000);
    List<String> names =
        Stream.of(DefaultDataSet.KINDS, QuorumDataSet.KINDS, EtcdDataSet.KINDS)
            .flatMap(kinds -> kinds.stream().map(RequestKind::name))
            .toList();
    for (String prefix : prefixes) {
      if (names.stream().noneMatch(name -> name.startsWith(prefix))) {
        throw new UserMistake(
            "no kind begins with '" + prefix + "'.",
            "Give some of " + String.join(", ", names) + ".");
      }
    }
    if (!MODES.containsAll(modes)) {
      throw new UserMistake(
          "--modes is '" + String.join(",", modes) + "'.", "Give some of hot, cold and etcd.");
    }
    if (modes.contains(ETCD) && Rival.etcd().missing() != null) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "this machine has no " + Rival.etcd().missing() + ".",
          "Put it on the PATH.");
    }
    if (!CostMeter.isSupported()) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "/proc has no CPU and I/O counters here.",
          "Run this command on Linux.");
    }
    if (png != null) {
      OutputFile.require(spec.commandLine(), "--png", png);
    }
  }

  private <D extends DataSet> List<RequestKind<D>> chosen(List<RequestKind<D>> kinds) {
    return kinds.stream()
        .filter(kind -> prefixes.isEmpty() || prefixes.stream().anyMatch(kind.name()::startsWith))
        .toList();
  }

  private <D extends DataSet> void grow(
      String mode, List<RequestKind<D>> kinds, Connector<D> connector) throws IOException {
    if (kinds.isEmpty()) {
      return;
    }
    List<Integer> ports = Programs.freePorts(2);
    try (BenchmarkCluster largeNode = start(mode, false, ports.get(0));
        BenchmarkCluster smallNode = start(mode, true, ports.get(1));
        CostMeter<D> large = connector.connect(largeNode, ports.get(0), keys);
        CostMeter<D> small = connector.connect(smallNode, ports.get(1), keys / factor)) {
      fill(large, small);
      double usualWait =
          sample(RequestKind.<D>ordinaryLoad(), large, small).medians(Cost::waitMillis).ours();
      for (RequestKind<D> kind : kinds) {
        Samples samples = sample(kind, large, small);
        double growth = MAX_GROWTH * (kind.scope() == Scope.FIXED ? 1 : factor);
        add(kind, mode, samples.medians(Cost::cpuMillis).atMost(growth, "CPU", "small", "ms"));
        if (mode.equals(COLD)) {
          Figure.Pair read = samples.medians(cost -> Math.max(BLOCK_KIB, cost.readKib()));
          add(kind, mode, read.atMost(growth, "read", "small", "KiB"));
        }
        double maxWait = kind.scope() == Scope.ATOMIC ? Figure.NO_TARGET : MAX_WAIT_RATIO;
        double baseline = usualWait;
        if (kind.scope() == Scope.STEPWISE) { // a maximum grows with the duration of its sample
          long nanos = samples.ours().getFirst().elapsedNanos();
          baseline = large.repeat(DataSet::ordinaryLoadAfterDeletion, nanos).waitMillis();
        }
        Figure.Pair wait = new Figure.Pair(samples.medians(Cost::waitMillis).ours(), baseline);
        add(kind, mode, wait.atMost(maxWait, "wait", "usual", "ms"));
      }
    }
  }

  /** Both stores have three nodes and a quarter of the keys; the deletion keeps its size. */
  private void compareWithEtcd() throws IOException {
    List<RequestKind<EtcdDataSet>> kinds = new ArrayList<>(chosen(EtcdDataSet.KINDS));
    kinds.removeIf(kind -> kind.scope() != Scope.LINEAR && kind.scope() != Scope.ATOMIC);
    if (kinds.isEmpty()) {
      return;
    }
    try (BenchmarkCluster cluster = new BenchmarkCluster(dataDir, 3, hotMemoryBytes(), progress);
        CostMeter<EtcdDataSet> ours = connectEtcd(cluster, keys / 4, keys / 5);
        CostMeter<EtcdDataSet> etcd =
            connectEtcd(Rival.etcd().start(dataDir), List.of(), keys / 4, keys / 5)) {
      fill(ours, etcd);
      for (RequestKind<EtcdDataSet> kind : kinds) {
        Samples samples = sample(kind, ours, etcd);
        add(
            kind,
            ETCD,
            kind.scope() == Scope.ATOMIC
                ? samples.medians(Cost::waitMillis).atMost(1, "wait", ETCD, "ms")
                : samples.medians(Cost::cpuMillis).atMost(1, "CPU", ETCD, "ms"));
      }
    }
  }

  private void fill(CostMeter<?> first, CostMeter<?> second) throws IOException {
    progress.accept("writing the keys");
    first.data().fill();
    second.data().fill();
  }

  private <D extends DataSet> Samples sample(
      RequestKind<D> kind, CostMeter<D> ours, CostMeter<D> other) throws IOException {
    progress.accept(kind.name());
    try {
      Cost first = firstRound(kind, ours);
      Cost second = firstRound(kind, other);
      if (!kind.scope().isRepeatable()) {
        return new Samples(List.of(first), List.of(second));
      }
      Samples samples = new Samples(new ArrayList<>(), new ArrayList<>());
      for (int round = 0; round < rounds; round++) {
        samples.ours().add(ours.repeat(kind.request(), ROUND_NANOS));
        samples.other().add(other.repeat(kind.request(), ROUND_NANOS));
      }
      return samples;
    } catch (IOException | ApexException failed) {
      throw new IOException(kind.name() + " failed: " + failed.getMessage(), failed);
    }
  }

  /** The warm-up of a repeatable kind, and the only round of any other. */
  private static <D extends DataSet> Cost firstRound(RequestKind<D> kind, CostMeter<D> meter)
      throws IOException {
    kind.setUp().run(meter.data());
    Cost cost =
        kind.scope().isRepeatable()
            ? meter.repeat(kind.request(), ROUND_NANOS)
            : meter.once(kind.request(), BACKGROUND_NANOS);
    meter.awaitIdleDisk();
    return cost;
  }

  /** Adds a figure that is named after its metric. */
  private void add(RequestKind<?> kind, String mode, Figure figure) {
    chart.add(kind.name(), mode, figure);
    String name = kind.name() + (mode.equals(ETCD) ? "" : " " + mode) + ", " + figure.name();
    progress.accept(
        String.format(
            Locale.ROOT,
            "%s %s: %.2f %s (%s %.2f)",
            kind.name(),
            figure.name(),
            figure.ours(),
            figure.unit(),
            figure.against(),
            figure.other()));
    figures.add(
        new Figure.Pair(figure.ours(), figure.other())
            .atMost(figure.target(), name, figure.against(), figure.unit()));
  }

  private long hotMemoryBytes() {
    return (512L + keys / 1000) << 20;
  }

  /** Cold nodes keep equal shares of their data in memory, so that their hit rates are equal. */
  private BenchmarkCluster start(String mode, boolean isSmall, int httpPort) throws IOException {
    Map<String, String> options =
        new HashMap<>(Map.of("memory", "" + hotMemoryBytes(), "http", "" + httpPort));
    if (mode.equals(COLD)) {
      options.put("memory", (FIXED_MIB + 2 * SMALL_MIB * factor) + "m");
      options.put("spill-at", isSmall ? SMALL_MIB + "m" : "0");
    }
    return new BenchmarkCluster(dataDir, 1, 1, options, progress);
  }

  private static CostMeter<DefaultDataSet> connectDefault(
      BenchmarkCluster node, int httpPort, int size) throws IOException {
    return new CostMeter<>(
        new DefaultDataSet(size, node::connect, node.forwarding().address(0), httpPort),
        node.pids());
  }

  private static CostMeter<QuorumDataSet> connectQuorum(BenchmarkCluster node, int size) {
    KeyspaceSettings settings =
        new KeyspaceSettings("bench", 1, 1, 1, false, KeyspaceSettings.DEFAULT_GRACE_MILLIS);
    BenchRun.prepareKeyspace(node.nodes().addresses(), settings);
    return new CostMeter<>(new QuorumDataSet(size, node::connect, settings.name()), node.pids());
  }

  private CostMeter<EtcdDataSet> connectEtcd(BenchmarkCluster cluster, int size, int deleted)
      throws IOException {
    return connectEtcd(
        new ApexEtcdEndpoint(dataDir, cluster.nodes().addresses()), cluster.pids(), size, deleted);
  }

  private static CostMeter<EtcdDataSet> connectEtcd(
      Rival server, List<Long> nodes, int size, int deleted) throws IOException {
    List<Long> pids = new ArrayList<>(nodes);
    server.servers().forEach(process -> pids.add(process.pid()));
    return new CostMeter<>(new EtcdDataSet(size, deleted, server), pids);
  }
}
