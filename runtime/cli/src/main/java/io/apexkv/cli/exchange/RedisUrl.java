package io.apexkv.cli.exchange;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.TextInput;
import io.apexkv.kernel.base.Nullable;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed {@code redis://} URL. No message echoes the URL, because it may contain a password.
 *
 * @param database null if the URL names none
 * @param user empty for the default user
 * @param password null if there is none
 */
record RedisUrl(
    boolean hasTls,
    String host,
    int port,
    @Nullable Integer database,
    String user,
    @Nullable String password) {

  private static final int DEFAULT_PORT = 6379;
  private static final int MAX_PASSWORD_CHARS = 64 << 10;

  /** The login ends at the last at sign, so most passwords need no escapes. */
  private static final Pattern FORM =
      Pattern.compile(
          "(?is)redis(?<tls>s)?://((?<login>.*)@)?(?<host>[\\w.-]+|\\[[\\w:.%]+])"
              + "(:(?<port>\\d{1,5}))?(/(?<database>\\d{1,9})?)?");

  /**
   * A password in the address comes first, then the file, then the variable. A login without a
   * colon is the user if one of the others has the password, and else the password, as in
   * redis-cli.
   */
  static RedisUrl parse(String text, @Nullable Path passwordFile, @Nullable String variable)
      throws IOException {
    Matcher url = FORM.matcher(text);
    int port = !url.matches() ? 0 : url.group("port") == null ? DEFAULT_PORT : number(url, "port");
    if (port < 1 || port > 65_535) {
      throw new UserMistake(
          "the source is not an address of Redis.",
          "Expected redis://[USER:PASSWORD@]HOST[:PORT][/DB], or the same with rediss://.");
    }
    String password = passwordFile == null ? variable : read(passwordFile);
    password = password == null || password.isEmpty() ? null : password;
    String user = "";
    String login = url.group("login");
    if (login != null) {
      String[] parts = login.split(":", 2);
      boolean hasUser = parts.length == 2 || password != null;
      user = hasUser ? decoded(parts[0]) : "";
      String given = parts.length == 2 ? parts[1] : hasUser ? "" : parts[0];
      password = given.isEmpty() ? password : decoded(given);
    }
    Integer database = url.group("database") == null ? null : number(url, "database");
    return new RedisUrl(
        url.group("tls") != null, url.group("host"), port, database, user, password);
  }

  private static int number(Matcher url, String group) {
    return Integer.parseInt(url.group(group));
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException invalid) {
      throw new UserMistake(
          "the user or password in the address has a percent sign without two hex digits.",
          "Write it as %25, or use --password-file.");
    }
  }

  /** Reads a password file, without the trailing newline that editors add. */
  private static String read(Path file) throws IOException {
    try {
      return TextInput.requireValid(TextInput.read(file, MAX_PASSWORD_CHARS))
          .replaceFirst("[\r\n]+\\z", "");
    } catch (TextInput.NotText other) {
      throw new UserMistake(
          "--password-file can't be read: " + other.getMessage() + ".",
          "Give a text file with only the password.");
    }
  }

  /** The host and port, without credentials. */
  @Override
  public String toString() {
    return host + ":" + port;
  }
}
