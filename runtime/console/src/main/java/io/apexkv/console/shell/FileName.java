package io.apexkv.console.shell;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * Converts {@link ByteText} to paths and back. Java encodes paths by the locale, so it can't
 * express many names, or names another file. But in a URI it accepts any bytes.
 */
public final class FileName {

  private static final boolean SPEAKS_UTF_8 =
      "UTF-8".equals(System.getProperty("sun.jnu.encoding"));

  /** What Java writes for bytes that it can't read. */
  private static final char LOST = '\uFFFD';

  private FileName() {}

  /**
   * The path of a text.
   *
   * @throws InvalidPathException if it has a zero in it
   */
  public static Path of(String text) {
    boolean known = text.startsWith("/") || canSay(System.getProperty("user.dir"));
    if (known && canSay(text)) {
      return Path.of(text);
    }
    if (text.indexOf('\0') >= 0) {
      throw new InvalidPathException(text, "a name has no zero in it");
    }
    StringBuilder uri = new StringBuilder("file://");
    if (!text.startsWith("/")) {
      uri.append(here().toUri().getRawPath());
    }
    for (byte b : ByteText.bytes(text)) {
      uri.append(b == '/' ? "/" : "%" + HexFormat.of().toHexDigits(b));
    }
    return Path.of(URI.create(uri.toString()));
  }

  /**
   * The path of a text in which a leading {@code ~} is the home directory. A shell does not expand
   * {@code --dir=~/data}. If the literal path exists, it wins, because it may hold data.
   */
  public static Path expanded(String text) {
    Path literal = of(text);
    if (!(text.equals("~") || text.startsWith("~/")) || mayExist(literal)) {
      return literal;
    }
    String home = System.getenv().getOrDefault("HOME", "");
    return of((home.isEmpty() ? System.getProperty("user.home") : home) + text.substring(1));
  }

  /** Also true for a link to an unmounted disk, and for a path that this user may not look at. */
  public static boolean mayExist(Path path) {
    return !Files.notExists(path, LinkOption.NOFOLLOW_LINKS);
  }

  /** Whether Java can tell a path to another program: it would pass on another name. */
  public static boolean isSayable(Path path) {
    return canSay(path.toString());
  }

  private static boolean canSay(String name) {
    return Arguments.isAscii(name)
        || (SPEAKS_UTF_8 && ByteText.isUnicode(name) && name.indexOf(LOST) < 0);
  }

  /** The directory that this process is in, whose name Java may have misread too. */
  private static Path here() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/cwd"));
    } catch (IOException notLinux) {
      return Path.of("").toAbsolutePath();
    }
  }

  /** The text of a path: as it is if Java can say it, else absolute. */
  public static String text(Path path) {
    String said = path.toString();
    if (canSay(said)) {
      return said;
    }
    String uri = path.toUri().getRawPath();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int i = 0; i < uri.length(); i++) {
      if (uri.charAt(i) == '%') {
        bytes.write(HexFormat.fromHexDigits(uri, i + 1, i + 3));
        i += 2;
      } else {
        bytes.write(uri.charAt(i));
      }
    }
    String text = ByteText.of(bytes.toByteArray());
    // The URI of a directory ends in a slash.
    return text.endsWith("/") && text.length() > 1 ? text.substring(0, text.length() - 1) : text;
  }
}
