package io.apexkv.cli.server;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.OptionRange;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex server set}. */
@Command(
    name = "set",
    description = {
      "Changes a server's zone or weight.",
      "The cluster then rebalances; 'apex ring' shows the progress."
    },
    exitCodeList = {
      ExitCodes.OK_TEXT,
      MapCommand.NOT_CHANGED_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {"  ./apex server set 1 --zone rack-a", "  ./apex server set 4 --virtual-nodes 300"})
final class ServerSetCommand extends MapCommand {

  @Parameters(paramLabel = "SERVER", description = "The server's id.")
  private int server;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description =
          "The server's zone (failure domain), such as a rack; '' for none."
              + " Default: unchanged.")
  private @Nullable String zone;

  @Option(
      names = "--virtual-nodes",
      paramLabel = "N",
      description =
          "The server's weight, as virtual nodes on the hash ring, 1 to 1500. Default: unchanged.")
  private @Nullable Integer virtualNodes;

  @Override
  void checkOptions() {
    if (virtualNodes != null) {
      OptionRange.require("--virtual-nodes", virtualNodes, 1, ServerRow.MAX_VIRTUAL_NODES);
    } else if (zone == null) {
      throw new UserMistake("there is nothing to set.", "Give --zone, --virtual-nodes or both.");
    }
  }

  @Override
  void run(Census census) {
    ClusterMap map = census.map();
    ServerRow old = map.server(server);
    if (old == null) {
      List<Integer> ids = map.servers().stream().map(ServerRow::id).toList();
      throw new UserMistake(
          "there is no server "
              + server
              + "; the cluster has "
              + Amounts.numbered("server", ids)
              + ".",
          "Give one of these.");
    }
    MapChange.Relabel change =
        new MapChange.Relabel(
            server,
            zone == null ? old.zone() : zone,
            virtualNodes == null ? old.virtualNodes() : virtualNodes);
    change(census, change, now -> shows(now.server(server), change));
    say(
        new Facts()
            .add("server", server)
            .add("zone", change.zone())
            .add("virtualNodes", change.virtualNodes()),
        List.of(
            "Server "
                + server
                + (change.zone().isEmpty() ? " has no zone" : " is in zone " + change.zone())
                + ", and has "
                + Amounts.count(change.virtualNodes(), "virtual node")
                + "."));
  }

  private static boolean shows(@Nullable ServerRow row, MapChange.Relabel change) {
    return row == null
        || (row.zone().equals(change.zone()) && row.virtualNodes() == change.virtualNodes());
  }
}
