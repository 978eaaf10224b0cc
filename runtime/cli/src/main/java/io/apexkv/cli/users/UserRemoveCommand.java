package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.users.UserTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code apex user remove}. */
@Command(
    name = "remove",
    description = {"Removes a user, and closes its connections and watches. Its keys are kept."},
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex user remove shop"})
final class UserRemoveCommand extends AuthSubcommand {

  @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
  private String name = "";

  @Override
  void checkOptions() {
    if (name.equals(UserTable.DEFAULT_NAME)) {
      throw new UserMistake(
          "the user 'default' always exists.",
          "To require a login of everybody: ./apex user revoke default admin");
    }
  }

  @Override
  void run(UserClient cluster) {
    change(
        cluster,
        table -> table.without(user(table, name)),
        new Facts().add("user", name).add("removed", true),
        "User " + name + " is gone.",
        "");
  }
}
