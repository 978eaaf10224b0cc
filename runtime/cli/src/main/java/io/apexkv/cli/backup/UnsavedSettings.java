package io.apexkv.cli.backup;

import io.apexkv.console.shell.ShellLine;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;

/** The settings of the cluster map, which a backup does not contain, as commands that set them. */
final class UnsavedSettings {

  /** Every such setting, for {@code restore}, which does not know the saved cluster's values. */
  static final List<String> ALL =
      List.of(
          "server policy --cross-partition-transactions",
          "server policy --copies N --dead-after TIME",
          "server set ID --zone ZONE --virtual-nodes N");

  private UnsavedSettings() {}

  /** The commands for those settings in which a new cluster may differ. */
  static List<String> of(ClusterMap map) {
    List<String> commands = new ArrayList<>();
    if (map.servers().isEmpty()) {
      return commands; // the node does not know the map
    }
    ClusterMap.Policy policy = map.policy();
    if (policy.crossPartitionTransactions()) {
      commands.add("server policy --cross-partition-transactions");
    }
    // A new cluster with more founders than the default has one copy for each founder.
    if (policy.copies() != ClusterMap.Policy.DEFAULT_COPIES
        || map.servers().size() > policy.copies()) {
      commands.add("server policy --copies " + policy.copies());
    }
    if (policy.deadAfterMillis() != ClusterMap.Policy.DEFAULT_DEAD_AFTER_MILLIS) {
      commands.add("server policy --dead-after " + policy.deadAfterMillis() + "ms");
    }
    for (ServerRow server : map.servers()) {
      String options =
          (server.zone().isEmpty() ? "" : " --zone " + ShellLine.quoted(server.zone()))
              + (server.virtualNodes() == ServerRow.DEFAULT_VIRTUAL_NODES
                  ? ""
                  : " --virtual-nodes " + server.virtualNodes());
      if (!options.isEmpty()) {
        commands.add("server set " + server.id() + options);
      }
    }
    return commands;
  }

  /** Indented lines to paste, each with the options that select the cluster. */
  static List<String> lines(List<String> commands, String whichCluster) {
    return commands.stream()
        .map(words -> "  " + ShellLine.apex() + " " + words + whichCluster)
        .toList();
  }
}
