package io.apexkv.cli.tls;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.FileProblem;
import io.apexkv.console.shell.TextInput;
import io.apexkv.server.access.Secrets;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads tokens and passwords. No error message contains a secret. */
public final class SecretInput {

  private static final int MAX_CHARS = 4096;
  private static final Pattern TOKEN = Pattern.compile(Secrets.TOKEN_PREFIX + "[0-9a-f]{64}");

  private SecretInput() {}

  /**
   * The token in a file, however an editor has saved it.
   *
   * @throws UserMistake if the file has none
   */
  public static String token(Path file) {
    try {
      return token("'" + file + "'", TextInput.read(file, MAX_CHARS));
    } catch (IOException failed) {
      throw new UserMistake(
          "can't read the token in '" + file + "': " + FileProblem.of(failed) + ".",
          "Check the path, and that you may read it.");
    }
  }

  static String tokenOrNothing(String where, String text) {
    return text.isBlank() ? "" : token(where, text);
  }

  private static String token(String where, String text) {
    if (!TOKEN.matcher(text.strip()).matches()) {
      throw new UserMistake(
          where + " has no token: expected only '" + Secrets.TOKEN_PREFIX + "' and 64 hex digits.",
          "An admin makes one with: ./apex user secret NAME");
    }
    return text.strip();
  }

  /**
   * The password in APEX_PASSWORD, or else one that is typed.
   *
   * @throws UserMistake if there is neither
   */
  public static String password(String prompt, Map<String, String> environment) {
    String given = environment.getOrDefault("APEX_PASSWORD", "");
    return given.isEmpty() ? typed(prompt, "Put it into APEX_PASSWORD.") : given;
  }

  /**
   * Reads a password from the terminal, without echo.
   *
   * @throws UserMistake if there is no terminal, or nothing was typed
   */
  public static String typed(String prompt, String remedy) {
    Console terminal = System.console();
    char[] typed = terminal == null ? null : terminal.readPassword("%s", prompt);
    if (typed == null || typed.length == 0) {
      throw new UserMistake(
          terminal == null
              ? "there is no terminal to ask for the password on."
              : "no password was typed.",
          remedy);
    }
    return new String(typed);
  }
}
