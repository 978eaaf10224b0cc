package io.apexkv.cli.tls;

import io.apexkv.admin.NodeDialer;
import io.apexkv.client.credentials.Reloading;
import io.apexkv.console.command.UserMistake;
import io.apexkv.kernel.base.Nullable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Option;

/** A command's login options. None takes a secret, because other users can see command lines. */
public final class LoginOptions {

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Authenticates with the token in this file. Default: the token in APEX_TOKEN.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "Authenticates as this user, with the password from APEX_PASSWORD or a prompt.")
  private @Nullable String user;

  /** Whether the command line has any login option. */
  public boolean areGiven() {
    return tokenFile != null || user != null;
  }

  /**
   * Adds the login to a dialer, if options or variables give one.
   *
   * @throws UserMistake if the secret can't be had
   */
  public UnaryOperator<NodeDialer> login(Map<String, String> environment) {
    if (tokenFile != null && user != null) {
      throw new UserMistake(
          "--token-file does not go with --user.", "A token names its user, so leave --user out.");
    }
    Path file = tokenFile;
    if (file != null) {
      var token =
          new Reloading<>(List.of(file), SecretInput.token(file), () -> SecretInput.token(file));
      return dialer -> dialer.as("", token);
    }
    String name = user == null ? "" : user;
    String secret =
        user != null
            ? SecretInput.password("Password of " + user + ": ", environment)
            : SecretInput.tokenOrNothing("APEX_TOKEN", environment.getOrDefault("APEX_TOKEN", ""));
    return dialer -> dialer.as(name, secret);
  }
}
