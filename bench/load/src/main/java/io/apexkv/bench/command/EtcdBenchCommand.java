package io.apexkv.bench.command;

import io.apexkv.bench.BenchmarkCluster;
import io.apexkv.bench.EtcdComparison;
import io.apexkv.bench.HistoryBenchmark;
import io.apexkv.bench.StartupComparison;
import io.apexkv.bench.etcd.ConfigMaps;
import io.apexkv.bench.etcd.GoClient;
import io.apexkv.bench.rivals.EtcdFloor;
import io.apexkv.bench.rivals.KubeApiServer;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.bench.rivals.SoleMember;
import io.apexkv.console.command.ByteSize;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.Durations;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench etcd}: runs {@link EtcdComparison} and {@link HistoryBenchmark}. */
@Command(
    name = "etcd",
    description = {
      "Compares three members of 'apex as-etcd' with three members of etcd,"
          + " through the same clients. The part 'start' compares single new members.",
      "It starts its own servers and removes them afterwards. The part 'history' needs no etcd: it"
          + " writes a history beyond memory, kills all nodes, reads the past, and compacts it."
    },
    footer = {
      "  ./apex bench etcd",
      "  ./apex bench etcd put txn --rounds 5 --json",
      "  ./apex bench etcd history --history 4g"
    })
final class EtcdBenchCommand extends FigureCommand {

  private static final String KUBERNETES = "kubernetes";
  private static final String TXN = "txn";
  private static final String HISTORY = "history";
  private static final String START = "start";

  /** The length of the light load and of the idle time, in multiples of --seconds. */
  private static final int LIGHT_TURNS = 7;

  /** The parts, in execution order. Puts come late, because they leave a long history. */
  private static final List<String> COMPARED =
      List.of(START, "idle", "get", "watch", "list", KUBERNETES, "put", TXN);

  @Parameters(
      paramLabel = "PART",
      arity = "0..*",
      description =
          "start, idle, get, watch, list, kubernetes, put, txn or history. Default: all but start"
              + " and history; kubernetes only if kube-apiserver is on the PATH.")
  private List<String> parts = new ArrayList<>();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      converter = Durations.InSeconds.class,
      defaultValue = "3",
      description = "Duration of a round of get, watch, put and txn. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "100000",
      description = "Keys of the list. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Watchers of one key. Default: ${DEFAULT-VALUE}.")
  private int watchers;

  @Option(
      names = "--objects",
      paramLabel = "N",
      defaultValue = "20000",
      description = "Objects in Kubernetes. Default: ${DEFAULT-VALUE}.")
  private int objects;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      defaultValue = "1g",
      converter = ByteSize.class,
      description = "Memory of each node of ApexKV. Default: ${DEFAULT-VALUE}.")
  private long memoryBytes;

  @Option(
      names = "--history",
      paramLabel = "SIZE",
      defaultValue = "16g",
      converter = ByteSize.class,
      description = "Data size that the part 'history' writes. Default: ${DEFAULT-VALUE}.")
  private long historyBytes;

  @Option(
      names = "--history-nodes",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Nodes for the part 'history'. Each stores all data. Default: ${DEFAULT-VALUE}.")
  private int historyNodes;

  @Option(
      names = "--go-client",
      paramLabel = "FILE",
      description =
          "Sends the load through etcd's Go client: the program that 'go build' makes in"
              + " runtime/etcd/conformance/load. Default: the built-in clients.")
  private @Nullable Path goClient;

  @Override
  void measure(Path dataDir, Consumer<String> progress) throws IOException, InterruptedException {
    OptionRange.require("--seconds", seconds, 1, 600);
    OptionRange.require("--keys", keys, 1, 5_000_000);
    OptionRange.require("--watchers", watchers, 1, 100_000);
    OptionRange.require("--objects", objects, 1, 1_000_000);
    OptionRange.require("--history-nodes", historyNodes, 1, 9);
    if (goClient != null && !Files.isExecutable(goClient)) {
      throw new UserMistake(
          "--go-client '" + goClient + "' is no program.",
          "Run 'go build' in runtime/etcd/conformance/load.");
    }
    List<String> compared = compared();
    if (parts.contains(HISTORY)) {
      requireFreeSpace(dataDir);
    }
    if (compared.remove(START)) {
      Duration period = Duration.ofSeconds((long) LIGHT_TURNS * seconds);
      figures.addAll(new StartupComparison(dataDir, rounds, period, go(), progress).measure());
    }
    // After the other parts, etcd's transactions are ten times slower than in a new store.
    boolean hasTransactions = compared.remove(TXN);
    if (!compared.isEmpty()) {
      compare(compared, dataDir, progress);
    }
    if (hasTransactions) {
      compare(List.of(TXN), dataDir, progress);
    }
    if (parts.contains(HISTORY)) {
      try (BenchmarkCluster cluster =
          new BenchmarkCluster(dataDir, historyNodes, memoryBytes, progress)) {
        figures.addAll(new HistoryBenchmark(cluster, progress).measure(historyBytes));
      }
    }
  }

  private @Nullable GoClient go() {
    return goClient == null ? null : new GoClient(goClient);
  }

  private List<String> compared() {
    for (String part : parts) {
      if (!COMPARED.contains(part) && !part.equals(HISTORY)) {
        throw new UserMistake(
            "there is no part '" + part + "'.",
            "Give some of " + String.join(", ", COMPARED) + " and history.");
      }
    }
    List<String> chosen = new ArrayList<>(COMPARED);
    chosen.removeIf(part -> parts.isEmpty() ? part.equals(START) : !parts.contains(part));
    if (!chosen.isEmpty() && Rival.etcd().missing() != null) {
      throw new UserMistake(
          ExitCodes.FAILED,
          "this machine has no " + Rival.etcd().missing() + ".",
          "Put it on the PATH.");
    }
    if (!KubeApiServer.isAvailable() && chosen.remove(KUBERNETES)) {
      String needs = "the part 'kubernetes' needs a checkout, and kube-apiserver on the PATH.";
      if (!parts.isEmpty()) {
        throw new UserMistake(ExitCodes.FAILED, needs, "See docs/guides/kubernetes.md.");
      }
      spec.commandLine().getErr().println("Skipped: " + needs);
    }
    return chosen;
  }

  private void requireFreeSpace(Path dataDir) throws IOException {
    if (historyBytes / 2 < memoryBytes || historyBytes > 1L << 40) {
      throw new UserMistake(
          "--history must be from twice --memory to 1024g.",
          "Give more --history, or less --memory.");
    }
    // Nodes refuse writes unless one more copy of their tables fits, for compaction.
    long neededBytes = (historyNodes + 1) * historyBytes * 3 / 2;
    if (Files.getFileStore(dataDir).getUsableSpace() < neededBytes) {
      throw new UserMistake(
          "'" + dataDir + "' must have " + Amounts.bytes(neededBytes) + " of free space.",
          "Give less --history, fewer --history-nodes, or another --dir.");
    }
  }

  private void compare(List<String> chosen, Path dataDir, Consumer<String> progress)
      throws IOException {
    ConfigMaps.keepConnections();
    try (Rival ours = Rival.apexAsEtcd(dataDir, memoryBytes);
        Rival etcd = Rival.etcd().start(dataDir);
        EtcdFloor floors = new EtcdFloor(dataDir);
        SoleMember floor = goClient == null ? null : floors.start()) {
      long turnNanos = TimeUnit.SECONDS.toNanos(seconds);
      EtcdComparison both =
          new EtcdComparison(ours, etcd, rounds, turnNanos, go(), floor, progress);
      for (String part : chosen) {
        figures.addAll(
            switch (part) {
              case "idle" -> both.idle();
              case "get" -> both.gets();
              case "watch" -> both.watchers(watchers);
              case "list" -> both.lists(keys);
              case "put" -> both.puts();
              case TXN -> both.transactions();
              default -> both.kubernetes(dataDir, objects);
            });
        ours.requireRunning(0);
        etcd.requireRunning(0);
      }
    }
  }
}
