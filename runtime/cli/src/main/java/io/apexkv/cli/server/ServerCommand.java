package io.apexkv.cli.server;

import io.apexkv.cli.command.ExitCodes;
import io.apexkv.cli.command.UserMistake;
import io.apexkv.cli.command.Version;
import io.apexkv.cli.text.HelpText;
import picocli.CommandLine.Command;

/** {@code apex server}: only holds its commands. */
@Command(
    name = "server",
    description = {
      "Lists, removes and replaces the servers of a cluster.",
      "To add one, use 'apex up --add' or 'apex format --join'."
    },
    subcommands = {
      ServerListCommand.class,
      ServerLeaveCommand.class,
      ServerReplaceCommand.class,
      ServerSetCommand.class,
      ServerPolicyCommand.class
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
    footer = {"  ./apex server list", "  ./apex server leave 4", "  ./apex server leave --help"})
public final class ServerCommand implements Runnable {

  @Override
  public void run() {
    throw new UserMistake(
        "'apex server' needs a command: list, leave, replace, set or policy.",
        "To run a server, use 'apex up' or 'apex node'.");
  }
}
