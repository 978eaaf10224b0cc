package io.apexkv.cli.server;

import io.apexkv.console.command.ExitCodes;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code apex server list}. */
@Command(
    name = "list",
    description = {
      "Shows the servers, their replicas, connectivity and suspected failures.",
      "MAP is a server's role in group 0, which holds the cluster's map."
    },
    exitCodeList = {ExitCodes.OK_TEXT, MapCommand.NO_ANSWER_TEXT, ExitCodes.WRONG_USE_TEXT},
    footer = {"  ./apex server list", "  ./apex server list --servers 10.0.0.1:7001 --json"})
final class ServerListCommand extends MapCommand {

  @Override
  void run(Census census) {
    ServerTable servers = new ServerTable(census);
    Outlook outlook = new Outlook(census);
    List<String> sentences = new ArrayList<>(outlook.obstacles());
    sentences.addAll(outlook.keyspaceMoves());
    sentences.addAll(outlook.remarks());
    servers.accusations().forEach(accusation -> sentences.add(accusation.sentence()));
    servers.upgrade().ifPresent(sentences::add);
    sentences.add(ServerTable.sentence(census.map().policy()));
    show(servers.table());
    say(servers.facts(), sentences);
  }
}
