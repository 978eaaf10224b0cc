package io.apexkv.cli.users;

import io.apexkv.console.command.ApexCommand;
import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Facts;
import io.apexkv.console.text.Table;
import io.apexkv.console.text.ValueText;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.RoleRow;
import io.apexkv.kernel.users.UserRow;
import io.apexkv.kernel.users.UserTable;
import io.apexkv.server.access.UserFormatter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code apex role} and its subcommands. */
@Command(
    name = "role",
    description = {
      "Manages roles and their permissions.",
      "A user has all permissions of its roles. See docs/guides/users.md."
    },
    subcommands = {
      RoleCommand.ListCommand.class,
      RoleCommand.GrantCommand.class,
      RoleCommand.RevokeCommand.class,
      RoleCommand.RemoveCommand.class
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
    footer = {"  ./apex role grant orders write order:", "  ./apex role list"})
public final class RoleCommand extends ApexCommand {

  @Override
  public Integer call() {
    throw new UserMistake(
        "'apex role' needs a command: list, grant, revoke or remove.",
        "To see what there is: ./apex role list");
  }

  @Command(
      name = "list",
      description = {"Lists the roles with their permissions."},
      exitCodeList = {
        ExitCodes.OK_TEXT,
        ExitCodes.FAILED_TEXT,
        AuthSubcommand.NO_ANSWER_TEXT,
        AuthSubcommand.REFUSED_TEXT
      },
      footer = {"  ./apex role list"})
  static final class ListCommand extends AuthSubcommand {

    @Override
    void run(UserClient cluster) {
      KeyspaceResolver keyspaces = keyspaces();
      Table table = new Table().left("ROLE").left("PERMISSION").left("KEYSPACE").left("PREFIX");
      List<Facts> roles = new ArrayList<>();
      for (RoleRow role : cluster.newest().table().roles()) {
        List<Facts> grants = new ArrayList<>();
        for (Grant grant : role.grants()) {
          String permission = UserFormatter.label(grant.permission());
          boolean isForKeys = grant.permission().isForKeys();
          String keyspace = isForKeys ? keyspaces.name(grant.keyspace()) : "";
          byte[] prefix = grant.prefix().getBytes(StandardCharsets.ISO_8859_1);
          String shown =
              prefix.length > 0 ? ValueText.shown(prefix, true) : isForKeys ? "(all keys)" : "";
          table.row(role.name(), permission, keyspace, shown);
          grants.add(
              new Facts()
                  .add("right", permission)
                  .add("keyspace", keyspace)
                  .add("prefix", new String(prefix, StandardCharsets.UTF_8)));
        }
        List<String> ranges = role.ranges().stream().map(UserFormatter::describe).toList();
        ranges.forEach(
            range ->
                table.row(
                    role.name(),
                    "(etcd)",
                    "",
                    ValueText.shown(range.getBytes(StandardCharsets.ISO_8859_1), true)));
        if (grants.isEmpty() && ranges.isEmpty()) {
          table.row(role.name(), "-", "", "");
        }
        Facts facts = new Facts().add("name", role.name()).add("grants", grants);
        roles.add(ranges.isEmpty() ? facts : facts.add("ranges", ranges));
      }
      show(table, new Facts().add("roles", roles));
    }
  }

  @Command(
      name = "grant",
      description = {"Grants a permission to a role, and creates the role if needed."},
      footer = {
        "  ./apex role grant orders write order:",
        "  ./apex role grant carts read '' --keyspace carts"
      })
  static final class GrantCommand extends AuthSubcommand {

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
          "Role "
              + arguments.role()
              + " has "
              + arguments.describe()
              + "."
              + arguments.globWarning());
    }

    private UserTable with(UserTable table, Grant grant) {
      RoleRow role = table.roleNamed(arguments.role());
      return table.with(
          role == null
              ? new RoleRow(arguments.role(), List.of(grant))
              : role.withGrants(union(role.grants(), List.of(grant))));
    }
  }

  @Command(
      name = "revoke",
      description = {
        "Revokes a permission from a role. Connections and watches that lose it are closed."
      },
      footer = {"  ./apex role revoke orders write order:"})
  static final class RevokeCommand extends AuthSubcommand {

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
          "Role " + arguments.role() + " has lost " + arguments.describe() + ".");
    }

    private UserTable without(UserTable table, Grant grant) {
      List<Grant> grants = new ArrayList<>(role(table, arguments.role()).grants());
      if (!grants.remove(grant)) {
        throw new UserMistake(
            "the role '" + arguments.role() + "' was not given " + arguments.describe() + ".",
            "Name a grant exactly as 'apex role list' shows it.");
      }
      return table.with(role(table, arguments.role()).withGrants(grants));
    }
  }

  @Command(
      name = "remove",
      description = {"Removes a role that no user has."},
      footer = {"  ./apex role remove orders"})
  static final class RemoveCommand extends AuthSubcommand {

    @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
    private String name = "";

    @Override
    void run(UserClient cluster) {
      change(
          cluster,
          this::remove,
          new Facts().add("role", name).add("removed", true),
          "Role " + name + " is gone.");
    }

    private UserTable remove(UserTable table) {
      for (UserRow user : table.users()) {
        if (user.roles().contains(name)) {
          throw new UserMistake(
              "the user '" + user.name() + "' has this role.",
              "Take it away first: ./apex user revoke " + user.name() + " " + name);
        }
      }
      return table.without(role(table, name));
    }
  }
}
