package io.apexkv.cli.users;

import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Grant;
import io.apexkv.kernel.users.Right;
import io.apexkv.server.access.UserWords;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The words that name a role and one grant. */
final class GrantWords {

  @Parameters(index = "0", paramLabel = "ROLE", description = "The role.")
  private String role = "";

  @Parameters(
      index = "1",
      paramLabel = "RIGHT",
      description = "The permission: read or write, for keys; or monitor, backup or admin.")
  private Right right = Right.READ;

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

  /** Refuses words that do not go together. */
  void check() {
    if (right.isForKeys() && prefix == null) {
      throw new UserMistake(
          "the right to " + UserWords.word(right) + " needs a PREFIX.",
          "Give one, such as order: or '' for all keys.");
    }
    if (!right.isForKeys() && (prefix != null || keyspace != null)) {
      throw new UserMistake(
          "the right " + UserWords.word(right) + " is for the whole cluster.",
          "Leave PREFIX and --keyspace out.");
    }
  }

  Grant grant(GrantedKeyspaces keyspaces) {
    return prefix == null
        ? Grant.of(right)
        : new Grant(
            right,
            keyspace == null ? Grant.DEFAULT_KEYSPACE : keyspaces.id(keyspace),
            new String(prefix.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
  }

  /** Such as {@code the right to write keys that begin with 'order:'}. */
  String words() {
    if (prefix == null) {
      return "the right " + UserWords.word(right);
    }
    return "the right to "
        + UserWords.word(right)
        + (prefix.isEmpty() ? " all keys" : " keys that begin with '" + prefix + "'")
        + (keyspace == null ? "" : " in keyspace " + keyspace);
  }

  /** A warning for those who know Redis' patterns; mostly empty. */
  String remark() {
    return prefix != null && prefix.endsWith("*")
        ? " The * is part of the prefix, and no pattern."
        : "";
  }
}
