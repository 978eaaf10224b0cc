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
      UsersTask.NOT_CHANGED_TEXT,
      UsersTask.LAGS_TEXT,
      UsersTask.NO_ANSWER_TEXT,
      UsersTask.REFUSED_TEXT
    },
    footer = {"  ./apex role revoke orders write order:"})
final class RoleRevokeCommand extends UsersTask {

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
        table -> without(table, grant),
        new Facts().add("role", words.role()).add("revoked", true),
        "Role " + words.role() + " has lost " + words.words() + ".",
        "");
  }

  private UserTable without(UserTable table, Grant grant) {
    List<Grant> grants = new ArrayList<>(role(table, words.role()).grants());
    if (!grants.remove(grant)) {
      throw new UserMistake(
          "the role '" + words.role() + "' was not given " + words.words() + ".",
          "Name a grant exactly as 'apex role list' shows it.");
    }
    return table.with(new RoleRow(words.role(), grants));
  }
}
