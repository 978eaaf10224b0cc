package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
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
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {
      "  ./apex user add shop --role writer > shop.token",
      "  ./apex user add anna --role monitor --password"
    })
final class UserAddCommand extends AuthSubcommand {

  @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
  private String name = "";

  @Option(
      names = "--role",
      split = ",",
      paramLabel = "ROLE",
      description = "The user's roles. Default: none.")
  private List<String> roles = List.of();

  @Mixin private SecretOptions secrets;

  private SecretOptions.@Nullable NewSecret newSecret;

  @Override
  void checkOptions() throws IOException {
    newSecret = secrets.create();
  }

  @Override
  void run(UserClient cluster) {
    SecretOptions.NewSecret first = Objects.requireNonNull(newSecret);
    String permissionHint =
        roles.isEmpty()
            ? " It has no rights yet: " + ShellLine.apex() + " user grant " + name + " ROLE"
            : "";
    change(
        cluster,
        table -> add(table, first.secret()),
        new Facts().add("user", name).add("roles", roles),
        "User " + name + " is added." + permissionHint,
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
