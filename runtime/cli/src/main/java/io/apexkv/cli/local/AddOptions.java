package io.apexkv.cli.local;

import io.apexkv.admin.health.ClusterView;
import io.apexkv.cli.config.LabelOptions;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.cli.process.LocalCluster;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Config;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options of {@code up} that add nodes to a local cluster. */
final class AddOptions {
  private static final int LAST_PORT = 65_535;

  @Option(
      names = "--add",
      arity = "0..1",
      fallbackValue = "1",
      paramLabel = "N",
      description = "Adds one node to the cluster, or N nodes.")
  private @Nullable Integer count;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "With --add: the new node's port. Default: the next free one.")
  private @Nullable Integer port;

  @Mixin private LabelOptions labels;

  /** How many nodes to add. */
  int count() {
    return count == null ? 0 : count;
  }

  /**
   * Checks what can be known before anything is started.
   *
   * @throws UserMistake if the options do not fit together
   */
  void requirePossible(CommandSpec spec) {
    if (count == null) {
      for (String option : List.of("--port", "--zone", "--virtual-nodes")) {
        if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
          throw new UserMistake(
              option + " is for a new node, but --add is missing.",
              "Give --add too. To choose the ports of a new cluster, use --ports.");
        }
      }
      return;
    }
    OptionRange.require("--add", count, 1, Config.MAX_SERVERS - 1);
    labels.requireValid();
    if (port != null) {
      OptionRange.require("--port", port, 1, LAST_PORT);
      if (count > 1) {
        throw new UserMistake(
            "--port names one port, but --add is " + count + ".", "Add one node at a time.");
      }
    }
  }

  /** Makes one node join, and answers the cluster with it. */
  LocalCluster join(ClusterFiles files, LocalCluster cluster, ClusterView view) throws IOException {
    return NewNode.join(files, cluster, view.answering(), port == null ? 0 : port, labels.labels());
  }
}
