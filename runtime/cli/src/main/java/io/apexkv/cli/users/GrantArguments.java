package io.apexkv.cli.users;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Permission;
import io.apexkv.server.access.UserFormatter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command-line arguments that name a role and a permission to grant or revoke. */
final class GrantArguments {

  @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
  private String role = "";

  @Parameters(
      index = "1",
      paramLabel = "PERMISSION",
      description = "The permission: read or write, for keys; or monitor, backup or admin.")
  private Permission permission = Permission.READ;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "PREFIX",
      description = "A literal key prefix. '' means all keys.")
  private @Nullable String prefix;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace of the keys, or '*' for all. Default: default.")
  private @Nullable String keyspace;

  String role() {
    return role;
  }

  /** Rejects invalid combinations of arguments. */
  void check() {
    if (permission.isForKeys() && prefix == null) {
      throw new UserMistake(
          "the permission to " + UserFormatter.label(permission) + " needs a PREFIX.",
          "Give one, such as order: or '' for all keys.");
    }
    if (!permission.isForKeys() && (prefix != null || keyspace != null)) {
      throw new UserMistake(
          "the permission " + UserFormatter.label(permission) + " is for the whole cluster.",
          "Leave PREFIX and --keyspace out.");
    }
  }

  Grant grant(KeyspaceResolver keyspaces) {
    return prefix == null
        ? Grant.of(permission)
        : new Grant(
            permission,
            keyspace == null ? Grant.DEFAULT_KEYSPACE : keyspaces.id(keyspace),
            new String(prefix.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
  }

  /** Such as {@code the permission to write keys that begin with 'order:'}. */
  String describe() {
    if (prefix == null) {
      return "the permission " + UserFormatter.label(permission);
    }
    return "the permission to "
        + UserFormatter.label(permission)
        + (prefix.isEmpty() ? " all keys" : " keys that begin with '" + prefix + "'")
        + (keyspace == null ? "" : " in keyspace " + keyspace);
  }

  /** A warning if the prefix looks like a Redis glob pattern; else empty. */
  String globWarning() {
    return prefix != null && prefix.endsWith("*")
        ? " The * is part of the prefix, and no pattern."
        : "";
  }
}
