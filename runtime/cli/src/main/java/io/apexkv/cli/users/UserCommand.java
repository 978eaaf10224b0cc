package io.apexkv.cli.users;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.ShellLine;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.kernel.Principal;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.EtcdNames;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex user} and its subcommands. */
@Command(
    name = "user",
    description = {
      "Manages users and their authentication.",
      "Unauthenticated clients are the user 'default', which initially has all"
          + " permissions. See docs/guides/users.md."
    },
    subcommands = {
      UserCommand.ListCommand.class,
      UserCommand.AddCommand.class,
      UserCommand.GrantCommand.class,
      UserCommand.RevokeCommand.class,
      UserCommand.SecretCommand.class,
      UserCommand.RemoveCommand.class
    },
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "%nCommands:%n",
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {"  ./apex user add shop --role writer > shop.token", "  ./apex user list"})
public final class UserCommand extends ApexCommand {

  @Override
  public Integer call() {
    throw new UserMistake(
        "'apex user' needs a command: list, add, grant, revoke, secret or remove.",
        "To see what there is: ./apex user list");
  }

  abstract static class UserChange extends AuthSubcommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
    String name = "";
  }

  @Command(
      name = "list",
      description = {"Lists the users, with their roles and credential types."},
      exitCodeList = {
        ExitCodes.OK_TEXT,
        ExitCodes.FAILED_TEXT,
        AuthSubcommand.NO_ANSWER_TEXT,
        AuthSubcommand.REFUSED_TEXT
      },
      footer = {"  ./apex user list"})
  static final class ListCommand extends AuthSubcommand {

    @Override
    void run(UserClient cluster) {
      Table table = new Table().left("USER").left("ROLES").left("LOGS IN WITH");
      List<Facts> users = new ArrayList<>();
      for (UserRow user : cluster.newest().table().users()) {
        List<String> secrets = user.secrets().stream().map(ListCommand::describe).toList();
        String logins =
            user.id() == Principal.DEFAULT_USER ? "nothing" : String.join(", ", secrets);
        table.row(
            user.name(), user.roles().isEmpty() ? "-" : String.join(", ", user.roles()), logins);
        users.add(
            new Facts()
                .add("name", user.name())
                .add("roles", user.roles())
                .add("secrets", secrets));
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

  @Command(
      name = "add",
      description = {"Adds a user, and prints its token."},
      footer = {
        "  ./apex user add shop --role writer > shop.token",
        "  ./apex user add anna --role monitor --password"
      })
  static final class AddCommand extends UserChange {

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
              ? " It has no permissions yet: " + ShellLine.apex() + " user grant " + name + " ROLE"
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

  @Command(
      name = "grant",
      description = {"Grants roles to a user."},
      footer = {"  ./apex user grant shop orders monitor"})
  static final class GrantCommand extends UserChange {

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE", description = "The roles.")
    private List<String> roles = List.of();

    @Override
    void run(UserClient cluster) {
      change(
          cluster,
          this::grant,
          new Facts().add("user", name).add("granted", roles),
          "User " + name + " has " + String.join(", ", roles) + ".");
    }

    private UserTable grant(UserTable table) {
      roles.forEach(one -> role(table, one));
      UserRow user = user(table, name);
      return table.with(user.withRoles(union(user.roles(), roles)));
    }
  }

  @Command(
      name = "revoke",
      description = {
        "Revokes roles from a user, and closes its connections and watches.",
        "To require authentication, revoke admin from the user default."
      },
      footer = {"  ./apex user revoke shop monitor", "  ./apex user revoke default admin"})
  static final class RevokeCommand extends UserChange {

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "ROLE", description = "The roles.")
    private List<String> roles = List.of();

    @Override
    void run(UserClient cluster) {
      change(
          cluster,
          this::revoke,
          new Facts().add("user", name).add("revoked", roles),
          "User " + name + " does not have " + String.join(", ", roles) + ".");
    }

    private UserTable revoke(UserTable table) {
      roles.forEach(one -> role(table, one));
      UserRow user = user(table, name);
      return table.with(
          user.withRoles(user.roles().stream().filter(one -> !roles.contains(one)).toList()));
    }
  }

  @Command(
      name = "secret",
      description = {
        "Adds or rotates a user's token, password or certificate.",
        "Existing tokens and certificates stay valid until you revoke them with"
            + " --keep-newest. A new password replaces the old one, unless you give --keep-old."
      },
      footer = {
        "  ./apex user secret shop > new.token",
        "  ./apex user secret shop --keep-newest",
        "  ./apex user secret anna --password --keep-old"
      })
  static final class SecretCommand extends UserChange {

    @Option(
        names = "--keep-newest",
        description =
            "Only revokes all credentials except the newest, and closes their connections.")
    private boolean keepsNewest;

    @Option(
        names = "--keep-old",
        description = "With --password: old passwords stay valid until --keep-newest.")
    private boolean keepsOld;

    @Mixin private SecretOptions secrets;

    private SecretOptions.@Nullable NewSecret newSecret;

    @Override
    void checkOptions() throws IOException {
      if (keepsNewest && (keepsOld || secrets.areGiven())) {
        throw new UserMistake(
            "--keep-newest does not go with --password, --certificate or --keep-old.",
            "Add the new secret first.");
      }
      newSecret = keepsNewest ? null : secrets.create();
      if (newSecret != null && !newSecret.token().isEmpty() && EtcdNames.isStored(name)) {
        throw new UserMistake(
            "'" + name + "' is a user of etcd, whose tokens expire.",
            "For a permanent token, run 'apex user add NAME --role ROLE'.");
      }
    }

    @Override
    void run(UserClient cluster) {
      Facts facts = new Facts().add("user", name);
      SecretOptions.NewSecret next = newSecret;
      if (next == null) {
        change(
            cluster,
            table -> table.with(withNewest(user(table, name))),
            facts,
            "User " + name + " has only its newest secret.");
      } else {
        change(
            cluster,
            table -> table.with(with(user(table, name), next.secret())),
            facts,
            "User " + name + " has a new secret.",
            next.token());
      }
    }

    private static UserRow withNewest(UserRow user) {
      return user.withSecrets(user.secrets().reversed().stream().limit(1).toList());
    }

    private UserRow with(UserRow user, Secret secret) {
      boolean replaces = secret.kind() == Secret.Kind.PASSWORD && !keepsOld;
      List<Secret> kept =
          user.secrets().stream()
              .filter(old -> old.kind() != Secret.Kind.PASSWORD || !replaces)
              .toList();
      return user.withSecrets(union(kept, List.of(secret)));
    }
  }

  @Command(
      name = "remove",
      description = {
        "Removes a user, and closes its connections and watches. Its keys are kept.",
        "It is refused if the user's certificate would gain the permissions of 'default'."
      },
      footer = {"  ./apex user remove shop"})
  static final class RemoveCommand extends UserChange {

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
          "User " + name + " is gone.");
    }
  }
}
