package io.apexkv.cli.server;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import picocli.CommandLine.Command;

/** {@code apex keyspace}: only holds its commands. */
@Command(
    name = "keyspace",
    description = {
      "Creates, lists, checks and drops keyspaces.",
      "A quorum keyspace can stay writable during a network partition, but it is not"
          + " linearizable. A history keyspace is linearizable, and keeps old revisions. To"
          + " use one: 'apex cli --keyspace NAME'."
    },
    subcommands = {
      KeyspaceCreateCommand.class,
      KeyspaceListCommand.class,
      KeyspaceCheckCommand.class,
      KeyspaceDropCommand.class
    },
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "%nCommands:%n",
    exitCodeList = {
      ExitCodes.OK_TEXT,
      ExitCodes.FAILED_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {
      "  ./apex keyspace create carts --kind quorum",
      "  ./apex keyspace create config --kind history",
      "  ./apex keyspace list"
    })
public final class KeyspaceCommand extends ApexCommand {

  @Override
  public Integer call() {
    throw new UserMistake(
        "'apex keyspace' needs a command: create, list, check or drop.",
        "To see what there is: ./apex keyspace list");
  }
}
