package io.apexkv.cli.backup;

import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.DirOption;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.cli.process.NewCluster;
import io.apexkv.cli.process.PortList;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ClusterIdConverter;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.PathOrDashConverter;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.ProgressLine;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Mix;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.KeyspaceSettings;
import io.apexkv.server.backup.BackupFile;
import io.apexkv.server.backup.PartitionSplit;
import io.apexkv.server.backup.Restore;
import io.apexkv.server.backup.SavedKeyspace;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex restore}: makes a new local cluster, or one node's directory, from a backup. */
@Command(
    name = "restore",
    description = {
      "Restores a backup into a new cluster.",
      "The cluster gets a new id, and the groups, keyspaces, users and policy of the backup."
          + " With --groups it gets more groups. No data is overwritten.",
      "",
      "With FILE alone it creates a local cluster, which 'apex up' starts. With"
          + " --cluster, --id and DATA it creates the data directory of one node, in place of"
          + " 'apex format'. Then restore every node of the new cluster from the same file."
    },
    sortOptions = false,
    exitCodeList = {ExitCodes.OK_TEXT, ExitCodes.FAILED_TEXT, ExitCodes.WRONG_USE_TEXT},
    footer = {
      "  ./apex restore monday.backup && ./apex up",
      "  gunzip < monday.backup.gz | ./apex restore -",
      "  ./apex restore monday.backup --groups 16 --dir larger",
      "  ./apex restore monday.backup --cluster 5eed2 --id 1 /var/lib/apexkv/node1"
    })
public final class RestoreCommand extends ApexCommand {

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      converter = PathOrDashConverter.class,
      description =
          "A file that 'apex backup' wrote, or a pipe. - is standard input. A pipe is first copied"
              + " to the temporary directory.")
  private Path file;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "DATA",
      description = "The data directory to create for one node. If it exists, it must be empty.")
  private @Nullable Path data;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      converter = ClusterIdConverter.class,
      description =
          "The same for all nodes of the new cluster: 1 to 24 hex digits. The cluster's id is"
              + " derived from them and from the file.")
  private @Nullable ClusterId cluster;

  @Option(names = "--id", paramLabel = "N", description = "The node's id, 1 to 65535.")
  private @Nullable Integer node;

  @Option(
      names = "--groups",
      paramLabel = "G",
      description =
          "Raft groups (partitions) of the new cluster: a multiple of the backup's number, up to"
              + " 1024. The same for all nodes. Default: unchanged.")
  private @Nullable Integer groups;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of the local cluster, 1 to 9. Default: the number of ports, or 3.")
  private @Nullable Integer nodes;

  @Option(
      names = "--ports",
      paramLabel = "PORT,...",
      converter = PortList.Converter.class,
      description = "One port for each node of the local cluster. Default: 7001, 7002 and so on.")
  private @Nullable PortList ports;

  @Option(
      names = "--copies",
      paramLabel = "N",
      description =
          "For a local cluster: lowers N, R and W of the quorum keyspaces to at most this"
              + " number. Default: unchanged.")
  private @Nullable Integer copies;

  @Option(names = "--json", description = "Writes one JSON object.")
  private boolean json;

  @Mixin private DirOption dir;

  private long doneBytes;

  @Override
  public Integer call() throws IOException, StartRefused {
    if (groups != null) {
      OptionRange.require("--groups", groups, 1, Config.MAX_GROUPS);
    }
    Screen screen = Screen.of(spec);
    List<String> report;
    try (BackupFile backup = BackupFacts.open(file);
        ProgressLine progress = new ProgressLine(screen)) {
      boolean isLocal = data == null && cluster == null && node == null;
      report = isLocal ? restoreCluster(backup, progress) : restoreNode(backup, progress);
    }
    report.forEach(screen::say);
    return ExitCodes.OK;
  }

  private List<String> restoreCluster(BackupFile backup, ProgressLine progress)
      throws IOException, StartRefused {
    ClusterFiles files = dir.files();
    LocalCluster local = NewCluster.plan(nodes, ports, groups(backup), backup.header().cluster());
    if (backup
        .users()
        .filter(users -> !users.permissionsOf(Principal.UNKNOWN).isUnlimited())
        .isPresent()) {
      local = local.secured(); // its commands need the cluster key
    }
    requireNodes(backup, local.nodes());
    NewCluster.make(files, local, restore(backup, local.nodes(), progress)::into);
    return json
        ? List.of(facts(backup, local.id(), files.root()).add("nodes", local.nodes()).json())
        : report(
            backup,
            files.root(),
            "The new cluster " + local.id() + " has " + Amounts.count(local.nodes(), "node") + ".",
            "To start it: " + ShellLine.apex() + " up" + dir.toPaste());
  }

  private List<String> restoreNode(BackupFile backup, ProgressLine progress)
      throws IOException, StartRefused {
    if (data == null || cluster == null || node == null) {
      throw new UserMistake(
          "the directory of one node needs --cluster, --id and DATA.",
          "Give all three, or none of them for a local cluster.");
    }
    if (nodes != null || ports != null || copies != null || !dir.toPaste().isEmpty()) {
      throw new UserMistake(
          "--nodes, --ports, --copies and --dir are for a local cluster, but DATA is for one node.",
          "Leave them out.");
    }
    if (cluster.high() >>> 32 != 0) {
      throw new UserMistake(
          "--cluster has more than 24 hex digits, but the first 8 of 32 are for the file's"
              + " checksum.",
          "Give a shorter id.");
    }
    OptionRange.require("--id", node, 1, OptionRange.MAX_NODE);
    // So nodes from different files, or with another number of groups, refuse each other.
    long checksum = Long.parseLong(backup.checksum(), 16);
    long splitBits = isSplit(backup) ? (long) groups(backup) << 32 : 0;
    ClusterId id =
        new ClusterId(checksum << 32 | 1, cluster.low() ^ Mix.mix64(cluster.high() | splitBits))
            .restoredFrom(backup.header().cluster());
    restore(backup, 1, progress).into(data, id, node);
    return json
        ? List.of(facts(backup, id.toString(), data).add("node", node).json())
        : report(
            backup,
            data,
            "It is for node " + node + " of cluster " + id + ".",
            isSplit(backup)
                ? "Restore all other nodes from the same file, with --groups " + groups + "."
                : "Restore all other nodes from the same file: the id begins with its checksum.");
  }

  private int groups(BackupFile backup) {
    return groups == null ? backup.header().groups() : groups;
  }

  private boolean isSplit(BackupFile backup) {
    return groups(backup) != backup.header().groups();
  }

  /** The quorum keyspaces as the new cluster gets them. */
  private List<SavedKeyspace> keyspaces(BackupFile backup) {
    int most = copies == null ? Integer.MAX_VALUE : copies;
    return backup.keyspaces().stream().map(keyspace -> keyspace.withAtMost(most)).toList();
  }

  private int leastNodes(BackupFile backup) {
    return keyspaces(backup).stream().mapToInt(one -> one.settings().copies()).max().orElse(1);
  }

  private void requireNodes(BackupFile backup, int planned) {
    if (copies != null) {
      OptionRange.require("--copies", copies, 1, ClusterMap.Policy.MAX_COPIES);
    }
    for (SavedKeyspace keyspace : keyspaces(backup)) {
      KeyspaceSettings settings = keyspace.settings();
      if (settings.copies() > planned) {
        throw new UserMistake(
            "keyspace '%s' has %d copies, but the new cluster would have %s."
                .formatted(settings.name(), settings.copies(), Amounts.count(planned, "node")),
            "Restore it with --nodes %d, or with fewer copies: --copies %d"
                .formatted(leastNodes(backup), planned));
      }
    }
  }

  private Restore restore(BackupFile backup, int directories, ProgressLine progress)
      throws IOException, StartRefused {
    long allBytes = (isSplit(backup) ? directories + 1L : directories) * backup.bytes();
    LongConsumer onRead =
        bytes -> {
          doneBytes += bytes;
          progress.showBar(
              doneBytes, allBytes, Amounts.bytes(doneBytes) + " of " + Amounts.bytes(allBytes));
        };
    PartitionSplit split =
        isSplit(backup) ? PartitionSplit.plan(backup, groups(backup), onRead) : null;
    return new Restore(
        backup, keyspaces(backup).stream().map(SavedKeyspace::settings).toList(), split, onRead);
  }

  private List<String> report(BackupFile backup, Path directory, String... lastLines)
      throws IOException {
    List<String> lines = new ArrayList<>();
    String summary = BackupFacts.summary(backup, groups(backup));
    lines.add("restored " + summary + " to " + ClusterFiles.shown(directory));
    BackupFacts.historyLine(backup).ifPresent(lines::add);
    lines.addAll(BackupFacts.keyspaceLines(keyspaces(backup)));
    BackupFacts.userLine(backup).ifPresent(lines::add);
    BackupFacts.policyLine(backup, groups(backup)).ifPresent(lines::add);
    if (isSplit(backup)) {
      lines.add(
          "The backup had "
              + Amounts.count(backup.header().groups(), "group")
              + ". Keys without a common hash tag may be separated.");
    }
    String whichCluster = data == null ? dir.toPaste() : " --servers ADDRESS";
    if (backup.header().policy() == null) {
      lines.add(
          "The saved cluster's policy is unknown: backup format "
              + backup.header().version()
              + " lacks it. Cross-partition transactions, copies and dead-after have"
              + " a new cluster's defaults. If you had changed them, set them after the start:");
      lines.addAll(UnsavedSettings.lines(UnsavedSettings.POLICY, whichCluster));
    }
    lines.add("The servers are new, without zones and weights. To set them after the start:");
    lines.addAll(UnsavedSettings.lines(List.of(UnsavedSettings.LABELS), whichCluster));
    lines.addAll(List.of(lastLines));
    if (data != null && leastNodes(backup) > 1) {
      lines.add("Its keyspaces need at least " + leastNodes(backup) + " nodes in --peers.");
    }
    return lines;
  }

  private Facts facts(BackupFile backup, String newCluster, Path directory) throws IOException {
    List<String> unsaved =
        new ArrayList<>(backup.header().policy() == null ? UnsavedSettings.POLICY : List.of());
    unsaved.add(UnsavedSettings.LABELS);
    return new Facts()
        .add("cluster", newCluster)
        .add("directory", directory)
        .add("keys", BackupFacts.keys(backup))
        .add("groups", groups(backup))
        .add("checksum", backup.checksum())
        .add("keyspaces", BackupFacts.keyspaces(keyspaces(backup)))
        .add("historyRecords", backup.historyItems())
        .add("policy", BackupFacts.policy(backup.header().policyFor(groups(backup))))
        .add("unsavedSettings", unsaved);
  }
}
