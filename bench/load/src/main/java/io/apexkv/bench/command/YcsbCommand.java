package io.apexkv.bench.command;

import io.apexkv.bench.BenchModule;
import io.apexkv.bench.BenchResult;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.ComparedSystems;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.Machine;
import io.apexkv.bench.Turns;
import io.apexkv.bench.YcsbRunner;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.report.ReportOptions;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.bench.ycsb.YcsbWorkload;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ByteSize;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.shell.Installation;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench ycsb}: YCSB's workloads through the client library of each system. */
@Command(
    name = "ycsb",
    description = {
      "Runs YCSB's core workloads through the Java client, and on installed etcd and Redis"
          + " through jetcd and Jedis. redis-async has two replicas, for which no client waits."
          + " The systems take turns.",
      "It builds the module bench/ycsb first, which downloads YCSB and these libraries.",
      "A: half reads, half updates. B: 5 %% updates. C: only reads. D: reads of new records, and"
          + " inserts. E: short scans, and inserts. F: half reads, half reads with an update."
    },
    exitCodeList = {
      "0:Every operation succeeded.",
      "1:The build or an operation failed, a system dropped out, or one of --systems is missing.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {"  ./apex bench ycsb", "  ./apex bench ycsb a c --systems redis --threads 8 --json"})
final class YcsbCommand extends ApexCommand {

  private static final int NODES = 3;
  private static final Set<String> SYSTEMS = Set.of("etcd", "redis", "redis-async");

  /** Memory headroom, because each field is a key and two workloads insert records. */
  private static final int CAPACITY_FACTOR = 3;

  @Parameters(paramLabel = "WORKLOAD", arity = "0..*", description = "A to F. Default: all.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--records",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Records of ten fields with 100 bytes each. Default: ${DEFAULT-VALUE}.")
  private int records;

  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "32",
      description = "Threads, each with one operation at a time. Default: ${DEFAULT-VALUE}.")
  private int threads;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      converter = Durations.InSeconds.class,
      defaultValue = "5",
      description = "Length of each measurement. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "3",
      description = "Length of the warm-up before each measurement. Default: ${DEFAULT-VALUE}.")
  private int warmUpSeconds;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      converter = ByteSize.class,
      description =
          "Memory of each node of ApexKV. With enough --records, most are read from the"
              + " disk. Default: enough for all records.")
  private long memoryBytes;

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      converter = Durations.InSeconds.class,
      defaultValue = "0",
      description =
          "How long ApexKV runs workload C after loading, so that scans trigger compaction"
              + " before the measurement. Default: ${DEFAULT-VALUE}.")
  private int settleSeconds;

  @Mixin private ComparedSystems others;
  @Mixin private ServerDirectory directory;
  @Mixin private ReportOptions report;

  @Override
  public Integer call() throws IOException {
    Screen screen = Screen.of(spec);
    Map<String, Load> loads = loads();
    report.check(spec);
    others.choose(
        screen,
        Rival.all().stream().filter(kind -> SYSTEMS.contains(kind.name())).toList(),
        loads.values());
    BenchModule module = new BenchModule(Installation.current().root(), "ycsb");
    module.require();
    Path dataDir = directory.create();
    Machine machine = Machine.now();
    screen.err().println("building bench/ycsb");
    if (!module.build()) {
      return ExitCodes.FAILED;
    }
    List<BenchResult> results;
    try (ProgressLine progress = new ProgressLine(screen)) {
      results = measure(progress, module, dataDir, loads);
    }
    int code =
        report.printComparison(screen, machine, "APEXKV", results, others.absent(), Map.of());
    return others.hasDropout() ? ExitCodes.FAILED : code;
  }

  private Map<String, Load> loads() {
    OptionRange.require("--records", records, 100, 10_000_000);
    OptionRange.require("--threads", threads, 1, 1000);
    OptionRange.require("--seconds", seconds, 1, 600);
    OptionRange.require("--warm-up", warmUpSeconds, 0, 600);
    OptionRange.require("--settle", settleSeconds, 0, 600);
    List<YcsbWorkload> named = names.stream().map(YcsbCommand::workload).toList();
    Map<String, Load> loads = new LinkedHashMap<>();
    for (YcsbWorkload workload : YcsbWorkload.values()) {
      if (named.isEmpty() || named.contains(workload)) {
        loads.put(workload.name(), load(workload));
      }
    }
    return loads;
  }

  private static YcsbWorkload workload(String name) {
    return Arrays.stream(YcsbWorkload.values())
        .filter(workload -> workload.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                new UserMistake(
                    "there is no workload '" + name + "'.", "Expected some of A, B, C, D, E, F."));
  }

  /** A workload as reports describe it. */
  private Load load(YcsbWorkload workload) {
    return new Load(
        threads,
        1,
        records,
        YcsbWorkload.FIELDS * YcsbWorkload.FIELD_BYTES,
        workload.readPercent(),
        YcsbWorkload.ZIPF,
        true,
        0,
        threads,
        TimeUnit.SECONDS.toNanos(warmUpSeconds),
        TimeUnit.SECONDS.toNanos(seconds));
  }

  private List<BenchResult> measure(
      ProgressLine progress, BenchModule module, Path dataDir, Map<String, Load> loads)
      throws IOException {
    Consumer<String> onProgress = new BenchCommand.Said(progress);
    Load first = loads.values().iterator().next();
    long memory =
        memoryBytes > 0
            ? memoryBytes
            : BenchRun.memory(List.of(first.on(CAPACITY_FACTOR * records)));
    try (BenchRun apex =
            BenchRun.onNewCluster(dataDir, NODES, memory, LoadProtocol.BINARY, onProgress);
        YcsbRunner ycsb = new YcsbRunner(module, first, onProgress)) {
      Turns.Contender ours =
          ycsb.connectAndLoad(BenchRun.NAME, String.join(",", apex.servers()), apex::target);
      if (settleSeconds > 0) {
        Load reads = load(YcsbWorkload.C).during(0, TimeUnit.SECONDS.toNanos(settleSeconds));
        ours.run(YcsbWorkload.C.name(), reads).measured().requireClean();
      }
      return others.run(
          progress,
          dataDir,
          loads,
          ours,
          (system, rival) -> {
            InetSocketAddress leader = rival.address(0);
            return ycsb.connectAndLoad(
                system, leader.getHostString() + ":" + leader.getPort(), () -> rival);
          });
    }
  }
}
