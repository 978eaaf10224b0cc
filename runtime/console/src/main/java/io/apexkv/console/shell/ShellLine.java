package io.apexkv.console.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Command lines that a user can paste into a shell. All commands that are printed come from here.
 * So a directory called {@code my cluster} is one word, and the line starts the same {@code apex}.
 */
public final class ShellLine {

  /** Set by the launcher: {@code ./apex} if that is where the user is, else its absolute path. */
  private static final String PROGRAM = "apex.program";

  private static final String HERE = "./apex";
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:=,@%+-]+");

  private ShellLine() {}

  /** The line that runs {@code apex} with these words, each of them quoted where that is needed. */
  public static String apex(String... words) {
    StringBuilder line = new StringBuilder(quoted(program()));
    for (String word : words) {
      line.append(' ').append(quoted(word));
    }
    return line.toString();
  }

  private static String program() {
    return System.getProperty(PROGRAM, HERE);
  }

  /**
   * A file or directory as a word, not quoted yet. A line that begins with {@code ./apex} means
   * something here only, so the name is short; any other works everywhere, and its names do too.
   */
  public static String file(Path path) {
    Path whole = path.toAbsolutePath().normalize();
    Path here = Path.of("").toAbsolutePath();
    boolean near = program().equals(HERE) && whole.startsWith(here) && !whole.equals(here);
    return (near ? here.relativize(whole) : whole).toString();
  }

  /** A word in the form that a shell reads as this very word. */
  public static String quoted(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    if (word.chars().noneMatch(Character::isISOControl)) {
      return "'" + word.replace("'", "'\\''") + "'";
    }
    StringBuilder escaped = new StringBuilder("$'");
    for (byte b : word.getBytes(UTF_8)) {
      if (b == '\'' || b == '\\') {
        escaped.append('\\').append((char) b);
      } else if (b >= ' ' && b <= '~') {
        escaped.append((char) b);
      } else {
        escaped.append("\\x").append(HexFormat.of().toHexDigits(b));
      }
    }
    return escaped.append('\'').toString();
  }
}
