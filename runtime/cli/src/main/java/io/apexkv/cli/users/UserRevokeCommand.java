package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code apex user revoke}. */
@Command(
    name = "revoke",
    description = {
      "Revokes roles from a user, and closes its connections and watches.",
      "To require authentication, revoke admin from the user default."
    },
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex user revoke shop monitor", "  ./apex user revoke default admin"})
final class UserRevokeCommand extends AuthSubcommand {

  @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
  private String name = "";

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE", description = "The roles.")
  private List<String> roles = List.of();

  @Override
  void run(UserClient cluster) {
    change(
        cluster,
        this::revoke,
        new Facts().add("user", name).add("revoked", roles),
        "User " + name + " does not have " + String.join(", ", roles) + ".",
        "");
  }

  private UserTable revoke(UserTable table) {
    roles.forEach(one -> role(table, one));
    UserRow user = user(table, name);
    return table.with(
        user.withRoles(user.roles().stream().filter(one -> !roles.contains(one)).toList()));
  }
}
