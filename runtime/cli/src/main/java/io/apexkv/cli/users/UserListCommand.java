package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.Table.Cell;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code apex user list}. */
@Command(
    name = "list",
    description = {"Lists the users, with their roles and credential types."},
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      ExitCodes.FAILED_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex user list"})
final class UserListCommand extends AuthSubcommand {

  @Override
  void run(UserClient cluster) {
    Table table = new Table().left("USER").left("ROLES").left("LOGS IN WITH");
    List<Facts> users = new ArrayList<>();
    for (UserRow user : cluster.newest().table().users()) {
      List<String> secrets = user.secrets().stream().map(UserListCommand::describe).toList();
      String logins = user.id() == Principal.DEFAULT_USER ? "nothing" : String.join(", ", secrets);
      table.row(
          List.of(
              Cell.of(user.name()),
              Cell.of(user.roles().isEmpty() ? "-" : String.join(", ", user.roles())),
              Cell.of(logins)));
      users.add(
          new Facts().add("name", user.name()).add("roles", user.roles()).add("secrets", secrets));
    }
    show(table, new Facts().add("users", users));
  }

  private static String describe(Secret secret) {
    return switch (secret.kind()) {
      case TOKEN -> "token";
      case PASSWORD -> "password";
      case CERTIFICATE -> "certificate " + secret.text();
    };
  }
}
