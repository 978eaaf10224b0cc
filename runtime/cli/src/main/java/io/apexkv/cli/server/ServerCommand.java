package io.apexkv.cli.server;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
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
    exitCodeList = {
      ExitCodes.OK_TEXT,
      ExitCodes.FAILED_TEXT,
      MapCommand.NO_ANSWER_TEXT,
      MapCommand.REFUSED_TEXT
    },
    footer = {"  ./apex server list", "  ./apex server leave 4", "  ./apex server leave --help"})
public final class ServerCommand extends ApexCommand {

  @Override
  public Integer call() {
    throw new UserMistake(
        "'apex server' needs a command: list, leave, replace, set or policy.",
        "To run a server, use 'apex up' or 'apex node'.");
  }
}
