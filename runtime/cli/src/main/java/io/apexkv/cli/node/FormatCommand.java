package io.apexkv.cli.node;

import io.apexkv.admin.bootstrap.Joining;
import io.apexkv.cli.config.LabelOptions;
import io.apexkv.cli.status.Reachable;
import io.apexkv.client.core.Address;
import io.apexkv.console.command.AddressConverter;
import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ClusterIdConverter;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.kernel.ClusterId;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.store.superblock.Superblock;
import io.apexkv.server.disk.MemoryFileSystem;
import io.apexkv.server.node.DataDirectory;
import io.apexkv.server.node.StartRefused;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex format}: makes a node's data directory, once. */
@Command(
    name = "format",
    description = {
      "Creates the data directory of one node. Run it once for each node.",
      "",
      "For a founder (initial member) of a new cluster, give --cluster and --id. For a"
          + " server that joins a running cluster, give --join and --address: the cluster"
          + " chooses the id. If a join is interrupted, repeat it; that adds no second"
          + " server.",
      "",
      "Never format a second directory for the same id: the node could vote twice. 'apex up' and"
          + " 'apex node --bootstrap' format by themselves, and prevent that."
    },
    exitCodeList = {
      ExitCodes.OK_TEXT,
      "1:The cluster did not confirm the join in time. Repeat the command.",
      "3:The address of --join is unreachable.",
      ExitCodes.WRONG_USE_TEXT,
      ExitCodes.BUG_TEXT
    },
    sortOptions = false,
    footer = {
      "  ./apex format --cluster 5eed --id 1 /var/lib/apexkv/node1",
      "  ./apex format --join 10.0.0.1:7001 --address 10.0.0.4:7001 /var/lib/apexkv"
    })
public final class FormatCommand extends ApexCommand {

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      converter = ClusterIdConverter.class,
      description = "The cluster's id, the same for all its nodes: 1 to 32 hex digits.")
  private @Nullable ClusterId cluster;

  @Option(
      names = "--id",
      paramLabel = "N",
      description = "The node's id, 1 to 65535. Never give it to another node.")
  private int node;

  @Option(
      names = "--groups",
      paramLabel = "G",
      defaultValue = "1",
      description =
          "Number of Raft groups (shards). The same for all nodes, and can't change later."
              + " Default: ${DEFAULT-VALUE}.")
  private int groups;

  @Option(
      names = "--join",
      split = ",",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description = "Joins the cluster of these nodes; one reachable node is enough.")
  private List<String> join = List.of();

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description = "With --join: the address that the new server advertises to clients and peers.")
  private String address = "";

  @Mixin private LabelOptions labels;

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The directory to create. If it exists, it must be empty.")
  private Path directory;

  @Override
  public Integer call() throws IOException, StartRefused {
    Superblock made = join.isEmpty() ? found() : join();
    spec.commandLine()
        .getOut()
        .println(
            "formatted "
                + directory
                + " for node "
                + made.node()
                + " of cluster "
                + made.cluster()
                + ", "
                + Amounts.count(made.groups(), "group"));
    MemoryFileSystem.of(directory)
        .map(type -> "warning: " + directory + " is on " + type + ": " + MemoryFileSystem.WARNING)
        .ifPresent(spec.commandLine().getErr()::println);
    if (!join.isEmpty()) {
      StartInstructions.of(directory, join).forEach(spec.commandLine().getOut()::println);
    }
    return ExitCodes.OK;
  }

  private Superblock found() throws StartRefused {
    refuse("is only for --join.", "--address", "--virtual-nodes");
    refuse("is only for --join. A founder gets its zone from 'apex node --zone'.", "--zone");
    if (cluster == null || !isGiven("--id")) {
      throw new UserMistake(
          "Missing required options: a founder needs --cluster and --id.",
          "Give both, or join a running cluster with --join and --address.");
    }
    OptionRange.require("--id", node, 1, OptionRange.MAX_NODE);
    OptionRange.require("--groups", groups, 1, Config.MAX_GROUPS);
    Superblock first = Superblock.ofNewCluster(cluster, node, groups);
    DataDirectory.format(directory, first, () -> {});
    return first;
  }

  private Superblock join() throws IOException {
    refuse("does not go with --join: the cluster decides it.", "--cluster", "--id", "--groups");
    String problem = address.isEmpty() ? "--join needs --address" : Address.problem(address);
    if (problem != null) {
      throw new UserMistake(
          problem + ".", "Give the new server's own address, for example --address 10.0.0.4:7001.");
    }
    labels.requireValid();
    return Joining.run(directory, Reachable.at(join).addresses(), address, labels.labels());
  }

  private void refuse(String reason, String... options) {
    for (String option : options) {
      if (isGiven(option)) {
        throw new UserMistake(option + " " + reason, "Leave it out.");
      }
    }
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }
}
