package io.apexkv.cli.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.client.ApexException;
import io.apexkv.client.core.Scan;
import io.apexkv.client.history.HistoryName;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.PathConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.Keyspace;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.server.node.StartRefused;
import io.apexkv.server.offline.StoppedFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex export}: writes the keys of a running cluster as JSON lines. */
@Command(
    name = "export",
    description = {
      "Writes the keys of a running cluster as JSON lines.",
      "Each line has a key with its value, expiry and keyspace. 'apex import' reads them.",
      "The default keyspace is exported as it was at one moment. Quorum keyspaces are scanned,"
          + " and may miss concurrent writes. Leased keys become plain keys with a TTL. Locks and"
          + " history keyspaces are skipped."
    },
    sortOptions = false,
    exitCodeList = {
      "0:The export is complete.",
      "1:The export failed. No file was made; standard output lacks the end line.",
      "2:The export finished, but skipped a history keyspace or may lack writes or users; see"
          + " its warnings.",
      "3:No node is reachable.",
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {
      "  ./apex export keys.jsonl",
      "  ./apex export --keyspace default --prefix user: users.jsonl.gz",
      "  ./apex export --etcd-snapshot --keyspace etcd back.db",
      "  ./apex export | ./apex import --servers 10.0.0.1:7001"
    })
public final class ExportCommand extends ApexCommand {

  private static final int MAYBE_INCOMPLETE = 2;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description =
          "The file to create. It must not exist. A name that ends with .gz gives a gzip"
              + " file. Default: -, which is standard output.")
  private String target = "-";

  @Option(
      names = "--keyspace",
      split = ",",
      paramLabel = "NAME",
      description = "Only these keyspaces; 'default' is the linearizable one. Default: all.")
  private List<String> chosen = List.of();

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "Only keys that begin with this text. Default: all.")
  private String prefix = "";

  @Option(
      names = "--etcd-snapshot",
      description =
          "Writes one revision of a history keyspace, by default 'etcd', as a file for 'etcdutl"
              + " snapshot restore', with etcd's users. Keys keep their revisions and leases.")
  private boolean isForEtcd;

  @Option(
      names = "--allow-missing-users",
      description = "With --etcd-snapshot, exits with 0 even if the file lacks users or passwords.")
  private boolean allowsMissingUsers;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Disaster recovery: exports the readable keys of --partition from a stopped node or"
              + " a checkpoint, even if its snapshot is corrupt. Values may be outdated.")
  private @Nullable Path dataDirectory;

  @Option(
      names = "--partition",
      paramLabel = "NUMBER",
      description = "The partition for --data-dir.")
  private int partition;

  @Option(
      names = "--json",
      description =
          "Writes the summary as one JSON object. Without FILE, it goes to standard error.")
  private boolean json;

  @Mixin private ClusterOptions cluster;

  @Mixin private DirOption dir;

  private final List<String> warnings = new ArrayList<>();

  @Override
  public Integer call() throws IOException, StartRefused {
    long beganNanos = System.nanoTime();
    Path file = target.equals("-") ? null : PathConverter.of(target);
    if (file != null) {
      ExportOutput.requireNew(file);
    }
    Screen screen = Screen.of(spec);
    if (dataDirectory != null || partition != 0) {
      return exportOffline(file, screen);
    }
    if (isForEtcd) {
      return saveForEtcd(file, screen);
    }
    Exporter run;
    try {
      run = export(scan(), file, screen);
    } catch (ApexException failed) {
      throw new UserMistake(
          ExitCodes.FAILED,
          (file == null ? "the export is not complete: " : "no file was made: ")
              + failed.getMessage()
              + ".",
          "Check the cluster with './apex status', then export again.");
    }
    PrintWriter summary = file == null ? screen.err() : screen.out();
    if (json) {
      summary.println(facts(run).json());
    } else {
      summaryLines(run, System.nanoTime() - beganNanos).forEach(summary::println);
    }
    return warnings.isEmpty() ? ExitCodes.OK : MAYBE_INCOMPLETE;
  }

  private int exportOffline(@Nullable Path file, Screen screen) throws IOException, StartRefused {
    boolean isFiltered = isForEtcd || !chosen.isEmpty() || !prefix.isEmpty();
    if (dataDirectory == null
        || file == null
        || partition < 1
        || !Config.isPartition(partition)
        || isFiltered) {
      throw new UserMistake(
          "--data-dir and --partition write one whole partition into a file.",
          "Use them like this: apex export --data-dir DIR --partition 1 keys.jsonl");
    }
    try (StoppedFiles files = StoppedFiles.open(dataDirectory);
        ExportOutput output = ExportOutput.to(file)) {
      long keys =
          new OfflineExporter(files, partition, output)
              .run(Objects.requireNonNull(file.toAbsolutePath().getParent()));
      warnings.add(
          "Keys may be missing, outdated or already deleted. Review them before an import.");
      warnings.add(
          "Left out: writes after the snapshot, locks, leased keys and history keyspaces.");
      if (json) {
        screen.say(
            new Facts().add("file", target).add("keys", keys).add("doubts", warnings).json());
      } else {
        screen.say("exported " + Amounts.count(keys, "key") + " to " + target);
        warnings.forEach(screen::say);
      }
    }
    return MAYBE_INCOMPLETE;
  }

  private int saveForEtcd(@Nullable Path file, Screen screen) throws IOException {
    if (file == null || target.endsWith(".gz") || chosen.size() > 1 || !prefix.isEmpty()) {
      throw new UserMistake(
          "--etcd-snapshot writes one whole keyspace into a file, without gzip.",
          "Use it like this: apex export --etcd-snapshot --keyspace etcd back.db");
    }
    String keyspace = chosen.isEmpty() ? EtcdCopyRunner.DEFAULT_KEYSPACE : chosen.getFirst();
    try (ClusterConnection access = cluster.connect(dir)) {
      return new EtcdCopyRunner(screen, json, keyspace, allowsMissingUsers).save(access, file);
    }
  }

  private Scan scan() {
    try {
      return Scan.prefix(prefix.getBytes(UTF_8));
    } catch (IllegalArgumentException tooLong) {
      throw new UserMistake("--prefix is longer than any key.", "Give a shorter one.");
    }
  }

  private Exporter export(Scan scan, @Nullable Path file, Screen screen) throws IOException {
    try (ClusterConnection access = cluster.connect(dir)) {
      ClusterMap map = access.map();
      Map<String, KeyspaceSettings> settings = ClusterConnection.keyspaces(map);
      List<String> keyspaces = choose(settings, access);
      if (chosen.isEmpty()) {
        warnSkipped(access.histories());
      }
      // A bar would mix with lines that go to the same terminal.
      boolean hasBar = file != null || !screen.terminal();
      Screen silent = new Screen(screen.out(), new PrintWriter(Writer.nullWriter()), false, false);
      try (ExportOutput output = file == null ? ExportOutput.to(screen) : ExportOutput.to(file);
          ProgressLine line = new ProgressLine(hasBar ? screen : silent)) {
        for (Keyspace keyspace : map.keyspaces().rows()) {
          if (keyspaces.contains(keyspace.name())) {
            prepare(keyspace, map, access, line);
          }
        }
        Path spool = file != null ? file : Path.of(System.getProperty("java.io.tmpdir"), "export");
        Exporter run = new Exporter(access.client(), scan, output, spool, new KeyProgress(line));
        if (hasBar && line.moves()) {
          run.beginCounting(keyspaces);
        }
        run.run(keyspaces, map.keyspaces());
        return run;
      }
    }
  }

  /** Makes sure that a scan of a quorum keyspace works, and sees all acknowledged writes. */
  private void prepare(
      Keyspace keyspace, ClusterMap map, ClusterConnection access, ProgressLine line)
      throws IOException {
    String doubt = access.awaitSloppyWrites(map, keyspace, line);
    if (doubt != null) {
      warnings.add("Sloppy writes to " + keyspace.name() + " may be missing: " + doubt + ".");
    }
  }

  /** Keyspaces with history are skipped, because the export format has no revisions. */
  private void warnSkipped(HistoryCatalog histories) {
    for (HistoryName each : histories.names()) {
      warnings.add(
          "Left out: " + each.name() + ", a keyspace with history. Use 'apex backup' for it.");
    }
    if (!histories.isKnown()) {
      warnings.add(histories.unavailableMessage() + " An export has none of them.");
    }
  }

  private List<String> choose(Map<String, KeyspaceSettings> settings, ClusterConnection access) {
    List<String> all = new ArrayList<>(List.of(KeyspaceSettings.DEFAULT_NAME));
    all.addAll(settings.keySet());
    for (String name : chosen) {
      if (!all.contains(name)) {
        access
            .histories()
            .refuse(name, "An export can't hold revisions. Use 'apex backup', or --etcd-snapshot.");
        throw new UserMistake(
            "there is no keyspace '" + name + "'.",
            "Give one of these: " + String.join(", ", all) + ".");
      }
    }
    return chosen.isEmpty() ? all : all.stream().filter(chosen::contains).toList();
  }

  private Facts facts(Exporter run) {
    List<Facts> keyspaces = new ArrayList<>();
    run.keysByKeyspace()
        .forEach((name, keys) -> keyspaces.add(new Facts().add("name", name).add("keys", keys)));
    return new Facts()
        .add("file", target)
        .add("keys", run.keys())
        .add("expiringKeys", run.expiring())
        .add("locksLeftOut", run.locks())
        .add("keyspaces", keyspaces)
        .add("atomic", run.isAtomic())
        .add("doubts", warnings);
  }

  private List<String> summaryLines(Exporter run, long tookNanos) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "exported %s%s in %s"
            .formatted(
                Amounts.count(run.keys(), "key"),
                target.equals("-") ? "" : " to " + target,
                Amounts.took(tookNanos)));
    if (run.keysByKeyspace().size() > 1) {
      run.keysByKeyspace()
          .forEach((name, keys) -> lines.add("  " + name + ": " + Amounts.count(keys, "key")));
    }
    if (!run.isAtomic()) {
      lines.add(
          "It shows no single moment, because the cluster is at level 4: writes during the export"
              + " may or may not be in it.");
    } else if (!Set.of(KeyspaceSettings.DEFAULT_NAME).containsAll(run.keysByKeyspace().keySet())) {
      lines.add("Writes to quorum keyspaces during the export may or may not be in it.");
    }
    if (run.expiring() > 0) {
      lines.add(
          "With an expiry: " + Amounts.count(run.expiring(), "key") + ". No key keeps its lease.");
    }
    if (run.locks() > 0) {
      lines.add(
          "Left out: " + Amounts.count(run.locks(), "lock") + ". Locks belong to running clients.");
    }
    lines.addAll(warnings);
    return lines;
  }
}
