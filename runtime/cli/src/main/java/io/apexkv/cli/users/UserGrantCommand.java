package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code apex user grant}. */
@Command(
    name = "grant",
    description = {"Grants roles to a user."},
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex user grant shop orders monitor"})
final class UserGrantCommand extends AuthSubcommand {

  @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
  private String name = "";

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE", description = "The roles.")
  private List<String> roles = List.of();

  @Override
  void run(UserClient cluster) {
    change(
        cluster,
        this::grant,
        new Facts().add("user", name).add("granted", roles),
        "User " + name + " has " + String.join(", ", roles) + ".",
        "");
  }

  private UserTable grant(UserTable table) {
    roles.forEach(one -> role(table, one));
    UserRow user = user(table, name);
    return table.with(user.withRoles(union(user.roles(), roles)));
  }
}
