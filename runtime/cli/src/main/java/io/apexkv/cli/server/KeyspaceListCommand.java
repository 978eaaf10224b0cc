package io.apexkv.cli.server;

import io.apexkv.cli.status.HistoryCatalog;
import io.apexkv.console.command.ExitCodes;
import picocli.CommandLine.Command;

/** {@code apex keyspace list}. */
@Command(
    name = "list",
    description = {
      "Shows the keyspaces, their settings, and their replication state.",
      "HINTS are writes awaiting hinted handoff. DIFFER counts the replicas that may"
          + " lack writes. TOMBSTONE is the age of the oldest deletion that is still kept."
          + " KEYS is an estimate while copies differ."
    },
    exitCodeList = {
      ExitCodes.OK_TEXT,
      "1:The list lacks the history keyspaces, because group 1 does not answer.",
      MapCommand.NO_ANSWER_TEXT,
      ExitCodes.WRONG_USE_TEXT
    },
    footer = {"  ./apex keyspace list", "  ./apex keyspace list --servers 10.0.0.1:7001 --json"})
final class KeyspaceListCommand extends MapCommand {

  @Override
  void run(Census census) {
    HistoryCatalog catalog = census.histories();
    KeyspaceList list =
        new KeyspaceList(census, catalog, new HistoryAdmin(census).list(catalog.names()));
    show(list.table());
    say(list.facts(), list.sentences());
    if (!catalog.isKnown()) {
      fail();
    }
  }
}
