package io.apexkv.cli.users;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import picocli.CommandLine.Command;

/** {@code apex role}: the parent of the role subcommands. */
@Command(
    name = "role",
    description = {
      "Manages roles and their permissions.",
      "A user has all permissions of its roles. See docs/guides/users.md."
    },
    subcommands = {
      RoleListCommand.class,
      RoleGrantCommand.class,
      RoleRevokeCommand.class,
      RoleRemoveCommand.class
    },
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "%nCommands:%n",
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex role grant orders write order:", "  ./apex role list"})
public final class RoleCommand extends ApexCommand {

  @Override
  public Integer call() {
    throw new UserMistake(
        "'apex role' needs a command: list, grant, revoke or remove.",
        "To see what there is: ./apex role list");
  }
}
