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
      UsersTask.NOT_CHANGED_TEXT,
      UsersTask.LAGS_TEXT,
      UsersTask.NO_ANSWER_TEXT,
      UsersTask.REFUSED_TEXT
    },
    footer = {
      "  ./apex role grant orders write order:",
      "  ./apex role grant carts read '' --keyspace carts"
    })
final class RoleGrantCommand extends UsersTask {

  @Mixin private GrantWords words;

  @Override
  void checkOptions() {
    words.check();
  }

  @Override
  void run(UserClient cluster) {
    Grant grant = words.grant(keyspaces());
    change(
        cluster,
        table -> with(table, grant),
        new Facts().add("role", words.role()).add("granted", true),
        "Role " + words.role() + " has " + words.words() + "." + words.remark(),
        "");
  }

  private UserTable with(UserTable table, Grant grant) {
    RoleRow role = table.roleNamed(words.role());
    return table.with(
        new RoleRow(words.role(), union(role == null ? List.of() : role.grants(), List.of(grant))));
  }
}
