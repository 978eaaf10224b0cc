package io.apexkv.bench.command;

import io.apexkv.bench.BackgroundTask;
import io.apexkv.bench.BenchResult;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.bench.FeatureBenchmark;
import io.apexkv.bench.Figure;
import io.apexkv.bench.FloorRatios;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.Machine;
import io.apexkv.bench.MultiRaftBenchmark;
import io.apexkv.bench.Preset;
import io.apexkv.bench.ServerAddress;
import io.apexkv.bench.load.AcknowledgedWrites;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.report.ReportOptions;
import io.apexkv.console.command.AddressConverter;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench}: measures a cluster, and compares it with the limits of the machine. */
@Command(
    name = "bench",
    description = {
      "Benchmarks a cluster. After each load it measures two baselines (floors) for"
          + " this machine: a server that does no work, and a loop of synced writes.",
      "It starts three nodes and removes them afterwards. With --servers it uses a running"
          + " cluster.",
      "Loads: put-32 and put-64 (8 connections with 32 or 64 in-flight requests each),"
          + " get-32, put-1 and get-1 (one request at a time). Run it on an idle machine.",
      "put-many and get-many use 5,000,000 keys, which do not fit the processor's cache. They run"
          + " only if you name them."
    },
    subcommands = {
      VerifyWritesCommand.class,
      AllBenchCommand.class,
      CompareCommand.class,
      ColdBenchCommand.class,
      EtcdBenchCommand.class,
      FeaturesBenchCommand.class,
      GroupsBenchCommand.class,
      GrowthBenchCommand.class,
      RecoveryBenchCommand.class,
      RedisBenchCommand.class,
      RestartBenchCommand.class,
      ScaleBenchCommand.class,
      QuorumBenchCommand.class,
      PartsCommand.class,
      WatchBenchCommand.class,
      YcsbCommand.class,
      ZooKeeperBenchCommand.class
    },
    synopsisSubcommandLabel = "[COMMAND]",
    commandListHeading = "%nCommands:%n",
    exitCodeList = {
      "0:Every request was answered correctly.",
      "1:A request failed, or --verify found a lost write. Or --smoke or --calibrate found a ratio"
          + " below half of the old one.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {
      "  ./apex bench",
      "  ./apex bench put-32 get-32 --seconds 60 --png bench.png",
      "  ./apex bench --connections 4 --depth 16 --read-share 90 --zipf 0.99",
      "  ./apex bench put-many get-many",
      "  ./apex bench put-32 get-32 --resp",
      "  ./apex bench put-32 --rate 50000",
      "  ./apex bench put-32 --keys 1000000 --scan --no-floors",
      "  ./apex bench put-32 --scrub --repair --no-floors",
      "  ./apex bench --servers 127.0.0.1:7001 --json",
      "  ./apex bench put-64 --seconds 60 --verify",
      "  ./apex bench all",
      "  ./apex bench compare",
      "  ./apex bench cold",
      "  ./apex bench groups",
      "  ./apex bench recovery",
      "  ./apex bench restart",
      "  ./apex bench quorum",
      "  ./apex bench parts",
      "  ./apex bench watch",
      "  ./apex bench ycsb"
    })
public final class BenchCommand extends ApexCommand {

  private static final int USUAL_NODES = 3;
  private static final int MOST_NODES = 9;

  /** Options that do not change the loads of {@code --smoke}. */
  private static final Set<String> BESIDE_SMOKE =
      Set.of("--smoke", "--calibrate", "--dir", "--json", "--png");

  private static final List<Preset> SMOKE =
      List.of(Preset.PUT_32, Preset.GET_32, Preset.PUT_1, Preset.GET_1, Preset.PUT_MANY);

  /** With their values 100 MB: more than a processor's cache holds, and quickly written. */
  private static final int SMOKE_KEYS = 1_000_000;

  private static final long SMOKE_WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long SMOKE_NANOS = TimeUnit.SECONDS.toNanos(3);

  @Parameters(
      paramLabel = "LOAD",
      arity = "0..*",
      description = "Named loads. Default: all but put-many and get-many.")
  private List<String> names = new ArrayList<>();

  @Mixin private LoadOptions options;

  @Option(
      names = "--sessions",
      description = "Send PUTs under sessions, exactly once, as the Java client does.")
  private boolean sessions;

  @Option(
      names = "--ordered",
      description =
          "Send requests without flags, so that the answers come in the order of the requests.")
  private boolean ordered;

  @Option(
      names = "--resp",
      description =
          "Send SET and GET in the protocol of Redis. The floors stay those of the binary"
              + " protocol.")
  private boolean resp;

  @Option(
      names = "--quorum",
      description =
          "Use the quorum keyspace 'bench'. If the cluster has none, it is created with N = 3 and"
              + " R = W = 2.")
  private boolean quorum;

  @Option(
      names = "--transactions",
      description =
          "Make each write a transaction that sets four keys. It counts as one operation.")
  private boolean transactions;

  @Option(
      names = "--verify",
      description =
          "Read every key after each load, and fail if one is older than its last acknowledged"
              + " write. With --servers you can check again after a crash: 'apex bench verify'.")
  private boolean verify;

  @Mixin private BackgroundOptions besides;

  @Option(
      names = "--servers",
      split = ",",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description =
          "Use this running cluster. The load writes its keys there and leaves them: 8-byte"
              + " integers from 0 on.")
  private List<String> servers = new ArrayList<>();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of the cluster that it starts. Default: " + USUAL_NODES + ".")
  private @Nullable Integer nodes;

  @Option(
      names = "--no-floors",
      description = "Do not measure the floors. The run then takes about half the time.")
  private boolean noFloors;

  @Option(
      names = "--smoke",
      description =
          "Run five loads, and parts of 'features' and 'groups'. Compare their ratios with"
              + " bench/floor-ratios.properties. Fail if one is below half of the value there.")
  private boolean smoke;

  @Option(
      names = "--calibrate",
      description =
          "Run the loads of --smoke, and write their ratios to bench/floor-ratios.properties. Fail"
              + " on a busy machine, or if a ratio is below half of the old one.")
  private boolean calibrate;

  @Mixin private ReportOptions report;

  private final Supplier<Machine> machineNow;

  // What the loads beside other work found:
  private final List<String> besideWords = new ArrayList<>();
  private boolean besideFailed;

  /** For this machine. */
  public BenchCommand() {
    this(Machine::now);
  }

  /** For tests: a machine that is as busy as they like. */
  BenchCommand(Supplier<Machine> machineNow) {
    this.machineNow = machineNow;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Screen screen = Screen.of(spec);
    Map<String, Load> loads = loads();
    if (transactions && (resp || ordered || verify)) {
      throw new UserMistake(
          "--transactions does not go with --resp, --ordered or --verify.", "Leave them out.");
    }
    if (quorum && (resp || transactions || sessions || ordered || verify || besides.scans())) {
      throw new UserMistake(
          "--quorum does not go with --resp, --transactions, --sessions, --ordered, --verify or"
              + " --scan.",
          "Leave them out.");
    }
    if (resp && (sessions || ordered || verify)) {
      throw new UserMistake(
          "--sessions, --ordered and --verify are for the binary protocol.",
          "Leave them out, or leave out --resp.");
    }
    if (verify) {
      loads.values().forEach(BenchCommand::checkVerified);
    }
    besides.check(servers);
    int ownNodes = ownNodes();
    servers.forEach(ServerAddress::resolve);
    report.check(spec);
    Machine machine = machineNow.get();
    Path file = FloorRatios.usualFile();
    Calibration calibration = calibrate ? Calibration.on(machine, file) : null;
    FloorRatios expected = calibration != null ? calibration.before() : null;
    if (smoke) {
      expected = FloorRatios.read(file);
    }
    Path directory = servers.isEmpty() ? options.directory() : null;
    List<BenchResult> results = new ArrayList<>();
    FloorRatios ratios;
    try (ProgressLine progress = new ProgressLine(screen)) {
      Said said = new Said(progress);
      try (BenchRun run = start(directory, ownNodes, loads.values(), said)) {
        run.prepareKeyspace();
        if (verify) {
          int keys = loads.values().stream().mapToInt(Load::keys).max().orElse(0);
          run.verify(keys, directory != null ? null : VerifyWritesCommand.file(options));
        }
        results.addAll(measure(run, loads));
        ratios = ratios(run, loads, expected, results, said);
      }
    }
    report.print(screen, machine, results);
    besideWords.forEach(screen.err()::println);
    boolean good = isClean(results) && !besideFailed;
    if (calibration != null) {
      good = calibration.write(ratios, good, machine, screen.err());
    } else if (expected != null) {
      good = isAsExpected(screen, expected, ratios) && good;
    }
    return good ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private LoadProtocol protocol() {
    if (quorum) {
      return LoadProtocol.QUORUM;
    }
    if (resp) {
      return LoadProtocol.RESP;
    }
    if (transactions) {
      return LoadProtocol.TRANSACTIONS;
    }
    return ordered ? LoadProtocol.ORDERED : LoadProtocol.BINARY;
  }

  private Map<String, Load> loads() {
    if (!smoke && !calibrate) {
      return options.loads(names, Preset.usual(), sessions);
    }
    if (smoke && calibrate) {
      throw new UserMistake(
          "--smoke compares with bench/floor-ratios.properties, and --calibrate writes that file.",
          "Give one of them.");
    }
    for (ArgSpec given : spec.commandLine().getParseResult().matchedArgs()) {
      String name = given instanceof OptionSpec option ? option.longestName() : "names of loads";
      if (!BESIDE_SMOKE.contains(name)) {
        throw new UserMistake(
            "--smoke and --calibrate always run the same loads.", "Leave out " + name + ".");
      }
    }
    Map<String, Load> loads = options.loads(names, SMOKE, sessions);
    loads.replaceAll(
        (name, load) ->
            load.on(Math.min(load.keys(), SMOKE_KEYS)).during(SMOKE_WARM_UP_NANOS, SMOKE_NANOS));
    return loads;
  }

  /** Each key belongs to one connection, and its values have room for a time. */
  private static void checkVerified(Load load) {
    int connections = load.filling(0).connections();
    if (load.keys() < connections) {
      throw new UserMistake(
          "--verify needs a key for each connection, but there are "
              + load.keys()
              + " keys and "
              + connections
              + " connections.",
          "Use more --keys.");
    }
    if (load.valueBytes() < AcknowledgedWrites.LEAST_VALUE_BYTES) {
      throw new UserMistake(
          "--verify needs values of at least " + AcknowledgedWrites.LEAST_VALUE_BYTES + " bytes.",
          "Use larger --value-bytes.");
    }
  }

  private int ownNodes() {
    if (nodes != null && !servers.isEmpty()) {
      throw new UserMistake(
          "--nodes is for a cluster that this command starts, but --servers names a running one.",
          "Leave out --nodes.");
    }
    if (options.hasDirectory() && !servers.isEmpty()) {
      throw new UserMistake(
          "--dir is for a cluster that this command starts, but --servers names a running one.",
          "Leave out --dir.");
    }
    int count = nodes == null ? USUAL_NODES : nodes;
    OptionRange.require("--nodes", count, 1, MOST_NODES);
    return count;
  }

  /**
   * @param directory where its own cluster is to be; null for one that runs already
   */
  private BenchRun start(
      @Nullable Path directory, int ownNodes, Collection<Load> loads, Consumer<String> said)
      throws IOException {
    return directory == null
        ? BenchRun.onServers(servers, protocol(), said)
        : BenchRun.onNewCluster(directory, ownNodes, loads, protocol(), said);
  }

  private List<BenchResult> measure(BenchRun run, Map<String, Load> loads) throws IOException {
    List<BenchResult> results = new ArrayList<>();
    for (Map.Entry<String, Load> load : loads.entrySet()) {
      String name = load.getKey() + protocol().suffix;
      results.add(
          noFloors ? run.run(name, load.getValue()) : run.runWithFloors(name, load.getValue()));
      BenchResult alone = results.getLast();
      for (Supplier<BackgroundTask.Work> work : besides.works(run, load.getValue())) {
        var again = run.runBeside(name, load.getValue(), work.get());
        besideWords.add(again.beside().describe(alone.measured(), again.result().measured()));
        besideFailed |= again.beside().error() != null;
        results.add(again.result());
      }
    }
    return results;
  }

  /**
   * The ratios of this run. If one fell, or a request failed, all loads are measured once more:
   * another program may have disturbed them. The second results then replace the first.
   *
   * @param expected null if there is nothing to compare with
   */
  private FloorRatios ratios(
      BenchRun run,
      Map<String, Load> loads,
      @Nullable FloorRatios expected,
      List<BenchResult> results,
      Said said)
      throws IOException, InterruptedException {
    FloorRatios first = FloorRatios.of(results).and(guardedFigures(run, said));
    boolean clean = isClean(results);
    if (expected == null) {
      return first;
    }
    List<String> reasons =
        clean ? expected.fallen(first.knownTo(expected)) : List.of("a request failed");
    if (reasons.isEmpty()) {
      return first;
    }
    reasons.forEach(reason -> said.progress().say("measuring again: " + reason));
    results.clear();
    results.addAll(measure(run, loads));
    FloorRatios second = FloorRatios.of(results).and(guardedFigures(run, said));
    return clean ? first.better(second) : second;
  }

  /** What {@code --smoke} guards besides its loads. */
  private List<Figure> guardedFigures(BenchRun run, Consumer<String> said)
      throws IOException, InterruptedException {
    if (!smoke && !calibrate) {
      return List.of();
    }
    List<Figure> figures = new ArrayList<>(new FeatureBenchmark(run, 1).rates());
    MultiRaftBenchmark groups = new MultiRaftBenchmark(options.directory(), 1, said);
    try (BenchmarkCluster one = groups.warm(1);
        BenchmarkCluster many = groups.warm(64)) {
      figures.add(groups.puts(one, many, 64));
      figures.add(groups.restart(one, many, 64));
    }
    figures.add(groups.idle());
    return figures;
  }

  private static boolean isClean(List<BenchResult> results) {
    return results.stream().allMatch(BenchResult::isClean);
  }

  private static boolean isAsExpected(Screen screen, FloorRatios expected, FloorRatios ratios) {
    List<String> fallen = expected.fallen(ratios);
    fallen.forEach(sentence -> screen.err().println("apex: " + sentence + "."));
    return fallen.isEmpty();
  }

  /** Progress in words; where the line can't move only what changes, not how fast. */
  record Said(ProgressLine progress) implements Consumer<String> {

    @Override
    public synchronized void accept(String text) {
      int comma = text.indexOf(", ");
      @Nullable String cut = progress.moves() || comma < 0 ? text : text.substring(0, comma);
      progress.show(cut);
    }
  }
}
