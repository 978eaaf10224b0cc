package io.apexkv.bench.command;

import io.apexkv.bench.ApexBaseline;
import io.apexkv.bench.BenchResult;
import io.apexkv.bench.BenchRun;
import io.apexkv.bench.ComparedSystems;
import io.apexkv.bench.LoadProtocol;
import io.apexkv.bench.Machine;
import io.apexkv.bench.Preparation;
import io.apexkv.bench.Preset;
import io.apexkv.bench.SecureBench;
import io.apexkv.bench.load.Load;
import io.apexkv.bench.load.LoadRun;
import io.apexkv.bench.report.ReportOptions;
import io.apexkv.bench.rivals.ReplicationFloor;
import io.apexkv.bench.rivals.Rival;
import io.apexkv.bench.rivals.SingleNodeRival;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ByteSize;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex bench compare}: the same load on other systems, in one run. */
@Command(
    name = "compare",
    description = {
      "Puts the same load on ApexKV and on other installed systems. Runs alternate"
          + " between the systems, with the same disk and load generator.",
      "Known systems: etcd (three nodes), redis and valkey (one process without consensus,"
          + " appendfsync always), sofajraft and ratis (three JVMs each, built by './mvnw -f"
          + " bench/rivals/pom.xml -Dfast package'). Missing systems are skipped with a message. A"
          + " system that fails drops out of the rest.",
      "Also known: redis-waitaof (two replicas, and a majority syncs each write), redis-async (no"
          + " client waits for these replicas), one-node (ApexKV without replication), three-copies"
          + " (three such nodes at once), and floor (three processes that only forward and sync)."
    },
    exitCodeList = {
      "0:Every request was answered correctly.",
      "1:A request failed, a system dropped out, or one of --systems is missing.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    footer = {
      "  ./apex bench compare",
      "  ./apex bench compare put-32 get-32 --systems etcd --png compare.png",
      "  ./apex bench compare put-1 --rounds 5 --json",
      "  ./apex bench compare get-32 --systems rocksdb --nodes 1 \\",
      "      --memory 256m --keys 8000000"
    })
final class CompareCommand extends ApexCommand {

  @Parameters(
      paramLabel = "LOAD",
      arity = "0..*",
      description = "Named loads. Default: all but put-many and get-many.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      converter = ByteSize.class,
      description =
          "Memory of each ApexKV node and of rocksdb, which runs only with this option."
              + " With enough --keys, most reads go to disk. Default: enough for all keys.")
  private long memoryBytes;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes of ApexKV, 1 or 3. Default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--secure",
      description =
          "Uses TLS everywhere and a user with a token. The others are then etcd with TLS, and"
              + " plain, which is ApexKV without either.")
  private boolean isSecure;

  @Option(names = "--lease-reads", description = "Enables lease reads on the ApexKV nodes.")
  private boolean usesLeases;

  @Mixin private ComparedSystems others;
  @Mixin private LoadOptions options;
  @Mixin private ReportOptions report;

  @Override
  public Integer call() throws IOException {
    Screen screen = Screen.of(spec);
    Map<String, Load> loads = options.loads(names, Preset.usual(), false);
    report.check(spec);
    if (nodes != 1 && nodes != 3) {
      throw new UserMistake(
          "--nodes is " + nodes + ", expected 1 or 3.",
          "Other systems run on one node or on three.");
    }
    if (usesLeases && isSecure) {
      throw new UserMistake("--lease-reads does not go with --secure.", "Leave one out.");
    }
    long memory = memoryBytes > 0 ? memoryBytes : BenchRun.memory(loads.values());
    List<Rival.Kind> known =
        new ArrayList<>(
            isSecure
                ? List.of(ApexBaseline.plaintext(nodes, memory), Rival.etcdWithTls())
                : Rival.all());
    if (memoryBytes > 0 && !isSecure) {
      known.add(SingleNodeRival.rocksDb(memoryBytes));
    }
    if (nodes == 3 && !isSecure) {
      known.add(ApexBaseline.oneNode(memory));
      known.add(ApexBaseline.threeCopies(memory));
      known.add(ReplicationFloor.kind(loads.values()));
    }
    others.choose(screen, known, loads.values());
    Path directory = options.directory();
    Machine machine = Machine.now();
    List<BenchResult> results;
    try (ProgressLine progress = new ProgressLine(screen)) {
      results = measure(progress, directory, loads, memory);
    }
    int code =
        report.printComparison(
            screen, machine, "APEXKV", results, others.absent(), others.guarantees(nodes));
    return others.hasDropout() ? ExitCodes.FAILED : code;
  }

  private List<BenchResult> measure(
      ProgressLine progress, Path directory, Map<String, Load> loads, long memory)
      throws IOException {
    Consumer<String> said = new BenchCommand.Said(progress);
    try (BenchRun apex =
        isSecure
            ? SecureBench.start(directory, nodes, memory, said)
            : BenchRun.onNewCluster(
                directory,
                nodes,
                Map.of(
                    "memory", Long.toString(memory), "lease-reads", Boolean.toString(usesLeases)),
                LoadProtocol.BINARY,
                said)) {
      return others.run(
          progress,
          directory,
          loads,
          apex::run,
          (system, rival) -> {
            Preparation preparation = new Preparation();
            prepare(rival, preparation, loads.values().iterator().next(), said);
            return (name, load) -> {
              prepare(rival, preparation, load, said);
              Consumer<String> named = text -> said.accept(system + " " + text);
              return BenchResult.of(system, LoadRun.measure(rival, name, load, named));
            };
          });
    }
  }

  private static void prepare(
      Rival rival, Preparation preparation, Load load, Consumer<String> said) throws IOException {
    String failed = preparation.before(load, () -> rival, said);
    if (failed != null) {
      throw new IOException("it did not take the keys: " + failed);
    }
  }
}
