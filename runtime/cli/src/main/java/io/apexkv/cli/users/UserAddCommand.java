package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserTable;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex user add}. */
@Command(
    name = "add",
    description = {"Adds a user, and prints its token."},
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      UsersTask.NOT_CHANGED_TEXT,
      UsersTask.LAGS_TEXT,
      UsersTask.NO_ANSWER_TEXT,
      UsersTask.REFUSED_TEXT
    },
    footer = {
      "  ./apex user add shop --role writer > shop.token",
      "  ./apex user add anna --role monitor --password"
    })
final class UserAddCommand extends UsersTask {

  @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
  private String name = "";

  @Option(
      names = "--role",
      split = ",",
      paramLabel = "ROLE",
      description = "The user's roles. Default: none.")
  private List<String> roles = List.of();

  @Mixin private SecretOptions secrets;

  private SecretOptions.@Nullable Made made;

  @Override
  void checkOptions() throws IOException {
    made = secrets.make();
  }

  @Override
  void run(UserClient cluster) {
    SecretOptions.Made first = Objects.requireNonNull(made);
    String rights =
        roles.isEmpty() ? " It has no rights yet: ./apex user grant " + name + " ROLE" : "";
    change(
        cluster,
        table -> add(table, first.secret()),
        new Facts().add("user", name).add("roles", roles),
        "User " + name + " is added." + rights,
        first.token());
  }

  private UserTable add(UserTable table, Secret secret) {
    if (table.userNamed(name) != null) {
      throw new UserMistake(
          "there is a user '" + name + "' already.",
          "To give it another token: ./apex user secret " + name);
    }
    roles.forEach(one -> role(table, one));
    return table.with(
        table.newUser(name).withRoles(union(List.of(), roles)).withSecrets(List.of(secret)));
  }
}
