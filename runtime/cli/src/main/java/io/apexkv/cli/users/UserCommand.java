package io.apexkv.cli.users;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import picocli.CommandLine.Command;

/** {@code apex user}: only holds its commands. */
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
      UsersTask.NOT_CHANGED_TEXT,
      UsersTask.LAGS_TEXT,
      UsersTask.NO_ANSWER_TEXT,
      UsersTask.REFUSED_TEXT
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
