package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code apex role remove}. */
@Command(
    name = "remove",
    description = {"Removes a role that no user has."},
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex role remove orders"})
final class RoleRemoveCommand extends AuthSubcommand {

  @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
  private String name = "";

  @Override
  void run(UserClient cluster) {
    change(
        cluster,
        this::remove,
        new Facts().add("role", name).add("removed", true),
        "Role " + name + " is gone.",
        "");
  }

  private UserTable remove(UserTable table) {
    for (UserRow user : table.users()) {
      if (user.roles().contains(name)) {
        throw new UserMistake(
            "the user '" + user.name() + "' has this role.",
            "Take it away first: ./apex user revoke " + user.name() + " " + name);
      }
    }
    return table.without(role(table, name));
  }
}
