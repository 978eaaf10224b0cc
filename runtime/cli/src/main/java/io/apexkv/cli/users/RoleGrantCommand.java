package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserTable;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code apex role grant}. */
@Command(
    name = "grant",
    description = {"Grants a permission to a role, and creates the role if needed."},
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {
      "  ./apex role grant orders write order:",
      "  ./apex role grant carts read '' --keyspace carts"
    })
final class RoleGrantCommand extends AuthSubcommand {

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
        table -> with(table, grant),
        new Facts().add("role", arguments.role()).add("granted", true),
        "Role " + arguments.role() + " has " + arguments.describe() + "." + arguments.globWarning(),
        "");
  }

  private UserTable with(UserTable table, Grant grant) {
    RoleRow role = table.roleNamed(arguments.role());
    return table.with(
        new RoleRow(
            arguments.role(), union(role == null ? List.of() : role.grants(), List.of(grant))));
  }
}
