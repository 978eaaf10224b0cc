package io.apexkv.cli.node;

import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.Config;
import picocli.CommandLine.Option;

/** The options of {@code node} for a start on an empty directory. */
final class BootstrapOptions {

  @Option(
      names = "--bootstrap",
      arity = "0..1",
      defaultValue = "false",
      fallbackValue = "true",
      paramLabel = "BOOL",
      description =
          "Formats an empty --data-dir. For a new cluster, the node waits until all founders run"
              + " with empty directories. In a running cluster, it waits for 'apex server replace',"
              + " and joins under a new id. Default: ${DEFAULT-VALUE}.")
  private boolean isOn;

  @Option(
      names = "--groups",
      paramLabel = "G",
      defaultValue = "1",
      description =
          "Raft groups of a cluster that --bootstrap creates. The same for all founders,"
              + " and can't change later. Default: ${DEFAULT-VALUE}.")
  private int groups;

  boolean isOn() {
    return isOn;
  }

  /**
   * The groups of a new cluster.
   *
   * @throws UserMistake if the number is out of range
   */
  int groups() {
    OptionRange.require("--groups", groups, 1, Config.MAX_GROUPS);
    return groups;
  }
}
