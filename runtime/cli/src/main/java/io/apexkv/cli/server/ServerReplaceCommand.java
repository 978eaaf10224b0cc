package io.apexkv.cli.server;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import picocli.CommandLine.Command;

/** {@code apex server replace}. */
@Command(
    name = "replace",
    description = {
      "Declares a dead server permanently lost.",
      "Its replicas are rebuilt on the others at once, or as soon as a new server has joined. The"
          + " new server may take its address. This can't be undone."
    },
    exitCodeList = {
      "0:The server is gone, or waits for a new one; with --no-wait, it is declared lost.",
      RemovalCommand.TIMEOUT_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {"  ./apex server replace 2", "  ./apex server replace 2 --no-wait"})
final class ServerReplaceCommand extends RemovalCommand {

  @Override
  void run(Census census) {
    follow(change(census, new MapChange.Replace(server), this::isLostOrGone));
  }

  private boolean isLostOrGone(ClusterMap map) {
    ServerRow row = map.server(server);
    return row == null || row.state() == ServerRow.State.LOST;
  }
}
