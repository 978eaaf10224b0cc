package io.apexkv.cli.users;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import picocli.CommandLine.Command;

/** {@code apex user}: the parent of the user subcommands. */
@Command(
    name = "user",
    description = {
      "Manages users and their authentication.",
      "Unauthenticated clients are the user 'default', which initially has all"
          + " permissions. See docs/guides/users.md."
    },
    subcommands = {
      UserListCommand.class,
      UserAddCommand.class,
      UserGrantCommand.class,
      UserRevokeCommand.class,
      UserSecretCommand.class,
      UserRemoveCommand.class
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
    footer = {"  ./apex user add shop --role writer > shop.token", "  ./apex user list"})
public final class UserCommand extends ApexCommand {

  @Override
  public Integer call() {
    throw new UserMistake(
        "'apex user' needs a command: list, add, grant, revoke, secret or remove.",
        "To see what there is: ./apex user list");
  }
}
