package io.apexkv.cli.server;

import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.command.Version;
import io.apexkv.cli.text.HelpText;
import picocli.CommandLine.Command;

/** {@code apex keyspace}: only holds its commands. */
@Command(
    name = "keyspace",
    description = {
      "Creates, lists, checks and drops quorum keyspaces.",
      "A quorum keyspace can stay writable while the network is cut, but it is not linearizable. To"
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
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    exitCodeListHeading = HelpText.EXIT_CODES,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      ExitCodes.FAILED_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footerHeading = HelpText.EXAMPLES,
    footer = {"  ./apex keyspace create carts --kind quorum --sloppy", "  ./apex keyspace list"})
public final class KeyspaceCommand implements Runnable {

  @Override
  public void run() {
    throw new UserMistake(
        "'apex keyspace' needs a command: create, list, check or drop.",
        "To see what there is: ./apex keyspace list");
  }
}
