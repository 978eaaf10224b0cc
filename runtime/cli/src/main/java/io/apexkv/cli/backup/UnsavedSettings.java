package io.apexkv.cli.backup;

import io.apexkv.console.shell.ShellLine;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.ServerRow;
import java.util.ArrayList;
import java.util.List;

/** The settings that a backup does not contain, as commands that set them. */
final class UnsavedSettings {

  /** Backups before format 4 lack these. */
  static final List<String> POLICY = List.of("server policy --copies N --dead-after TIME");

  /** Zones and weights describe machines, and those of a restored cluster may be others. */
  static final String LABELS = "server set ID --zone ZONE --virtual-nodes N";

  private UnsavedSettings() {}

  /** The commands for the labels of the map's servers. */
  static List<String> of(ClusterMap map) {
    List<String> commands = new ArrayList<>();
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
