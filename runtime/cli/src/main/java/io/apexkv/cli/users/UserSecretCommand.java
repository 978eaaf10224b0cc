package io.apexkv.cli.users;

import io.apexkv.console.command.ExitCodes;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.text.Facts;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Secret;
import io.apexkv.kernel.users.UserRow;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code apex user secret}. */
@Command(
    name = "secret",
    description = {
      "Adds or rotates a user's token, password or certificate.",
      "Existing tokens and certificates stay valid until you revoke them with"
          + " --keep-newest. A new password replaces the old one, unless you give --keep-old."
    },
    sortOptions = false,
    exitCodeList = {
      ExitCodes.OK_TEXT,
      AuthSubcommand.NOT_CHANGED_TEXT,
      AuthSubcommand.LAGS_TEXT,
      AuthSubcommand.NO_ANSWER_TEXT,
      AuthSubcommand.REFUSED_TEXT
    },
    footer = {
      "  ./apex user secret shop > new.token",
      "  ./apex user secret shop --keep-newest",
      "  ./apex user secret anna --password --keep-old"
    })
final class UserSecretCommand extends AuthSubcommand {

  @Parameters(index = "0", paramLabel = "NAME", description = "The user.")
  private String name = "";

  @Option(
      names = "--keep-newest",
      description = "Only revokes all credentials except the newest, and closes their connections.")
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
          "User " + name + " has only its newest secret.",
          "");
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
