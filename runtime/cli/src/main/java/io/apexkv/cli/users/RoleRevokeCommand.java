package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserTable;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code apex role revoke}. */
@Command(
    name = "revoke",
    description = {
      "Revokes a permission from a role. Connections and watches that lose it are closed."
    },
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex role revoke orders write order:"})
final class RoleRevokeCommand extends AuthSubcommand {

  @Mixin private GrantArguments arguments;

  @Override
  void checkOptions() {
    arguments.check();
  }

  @Override
  void run(UserClient cluster) {
    Grant grant = arguments.grant(keyspaces());
    change(
        cluster,
        table -> without(table, grant),
        new Facts().add("role", arguments.role()).add("revoked", true),
        "Role " + arguments.role() + " has lost " + arguments.describe() + ".",
        "");
  }

  private UserTable without(UserTable table, Grant grant) {
    List<Grant> grants = new ArrayList<>(role(table, arguments.role()).grants());
    if (!grants.remove(grant)) {
      throw new UserMistake(
          "the role '" + arguments.role() + "' was not given " + arguments.describe() + ".",
          "Name a grant exactly as 'apex role list' shows it.");
    }
    return table.with(new RoleRow(arguments.role(), grants));
  }
}
