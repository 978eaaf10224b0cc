package io.apexkv.cli.server;

import io.apexkv.kernel.map.ClusterMap;
import io.apexkv.kernel.map.MapChange;
import io.apexkv.kernel.map.ServerRow;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code apex server leave}. */
@Command(
    name = "leave",
    description = {
      "Decommissions a server: moves its replicas to other servers, then removes it.",
      "The server also transfers its quorum keyspace replicas, and delivers its hints.",
      "The cluster keeps serving. The server's process exits after its removal."
    },
    exitCodeList = {
      "0:The server is gone; with --no-wait or --cancel, the change was made.",
      RemovalCommand.TIMEOUT_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {"  ./apex server leave 4", "  ./apex server leave 4 --cancel"})
final class ServerLeaveCommand extends RemovalCommand {

  @Option(names = "--cancel", description = "Cancels a removal that has not finished.")
  private boolean isCancelled;

  @Override
  void run(Census census) {
    if (isCancelled) {
      Census changed = change(census, new MapChange.Stay(server), this::isMember);
      say(changed, "Server " + server + " stays, and gets its share again.");
    } else {
      follow(change(census, new MapChange.Leave(server), map -> !isMember(map)));
    }
  }

  private boolean isMember(ClusterMap map) {
    ServerRow row = map.server(server);
    return row != null && row.isMember();
  }
}
