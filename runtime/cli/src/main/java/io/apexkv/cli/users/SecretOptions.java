package io.apexkv.cli.users;

import io.apexkv.cli.tls.SecretInput;
import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.TextInput;
import io.apexkv.kernel.base.Nullable;
import io.apexkv.kernel.users.Secret;
import io.apexkv.server.access.Secrets;
import java.io.IOException;
import picocli.CommandLine.Option;

/** The options that choose a user's new credential: a token (default), password or certificate. */
final class SecretOptions {

  private static final int MIN_CHARACTERS = 8;

  @Option(
      names = "--password",
      description =
          "Uses a password instead of a token, read from a prompt or one line of standard input.")
  private boolean wantsPassword;

  @Option(
      names = "--certificate",
      paramLabel = "CN",
      description =
          "Authenticates the user by client certificates with this common name, instead of"
              + " a token. Nodes need --tls-client-ca.")
  private @Nullable String commonName;

  /**
   * @param token the plaintext token; empty for a password or certificate
   */
  record NewSecret(Secret secret, String token) {}

  boolean areGiven() {
    return wantsPassword || commonName != null;
  }

  NewSecret create() throws IOException {
    if (commonName != null) {
      if (wantsPassword || !commonName.matches("[^,+\"\\\\<>;=#\\p{Cntrl}]{1,64}")) {
        throw new UserMistake(
            wantsPassword
                ? "--password does not go with --certificate."
                : "--certificate is no common name of 1 to 64 characters without , + \" \\ < > ; ="
                    + " #.",
            "Give one secret at a time, such as --certificate shop.");
      }
      return new NewSecret(Secrets.ofCertificate(commonName), "");
    }
    if (wantsPassword) {
      return new NewSecret(Secrets.ofPassword(password(), Secrets.PASSWORD_ROUNDS), "");
    }
    String token = Secrets.newToken();
    return new NewSecret(Secrets.ofToken(token), token);
  }

  private static String password() throws IOException {
    String password = System.console() == null ? piped() : typedTwice();
    if (password.length() < MIN_CHARACTERS
        || password.length() > Secrets.MAX_BYTES / 4
        || password.startsWith(Secrets.TOKEN_PREFIX)) {
      throw new UserMistake(
          "a password has "
              + MIN_CHARACTERS
              + " to "
              + Secrets.MAX_BYTES / 4
              + " characters, and does not begin with '"
              + Secrets.TOKEN_PREFIX
              + "'.",
          "Choose another one. Nothing was changed.");
    }
    return password;
  }

  private static String piped() throws IOException {
    try {
      String text = TextInput.requireValid(TextInput.read(System.in, Secrets.MAX_BYTES));
      return text.lines().findFirst().orElse("");
    } catch (TextInput.NotText other) {
      throw new UserMistake(
          "the password on standard input can't be read: " + other.getMessage() + ".",
          UserMistake.UNCHANGED);
    }
  }

  private static String typedTwice() {
    String remedy = "Nothing was changed.";
    String password = SecretInput.typed("New password: ", remedy);
    if (!password.equals(SecretInput.typed("Once more: ", remedy))) {
      throw new UserMistake("the two passwords differ.", remedy);
    }
    return password;
  }
}
