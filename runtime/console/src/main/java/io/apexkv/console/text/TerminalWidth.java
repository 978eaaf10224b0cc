package io.apexkv.console.text;

import io.apexkv.console.shell.Subprocess;
import java.io.File;
import java.io.IOException;

/** How many columns a line of output may have. */
public final class TerminalWidth {

  /** What fits everywhere, and what files and pipes get. */
  public static final int USUAL = 80;

  private static final int LEAST = 40;

  private TerminalWidth() {}

  /** Columns of the terminal that a screen is, or {@link #USUAL}. */
  public static int of(Screen screen) {
    return screen.terminal() ? of("/dev/stdout") : USUAL;
  }

  /** Columns for complaints, on standard error; a file or a pipe has no limit. */
  public static int ofErrors() {
    return StandardError.isTerminal() ? of("/dev/stderr") : Integer.MAX_VALUE;
  }

  private static int of(String stream) {
    return Math.max(LEAST, parse(sttySize(stream)));
  }

  /** Columns of the terminal that a screen is; a file or a pipe has no limit. */
  public static int limit(Screen screen) {
    return screen.terminal() ? of(screen) : Integer.MAX_VALUE;
  }

  /**
   * What {@code stty size} says of a stream, since Java does not tell; JLine's native call takes
   * four times as long to start, which every short command would pay.
   */
  private static String sttySize(String stream) {
    try {
      return Subprocess.run(
              new ProcessBuilder("stty", "size")
                  .redirectInput(new File(stream))
                  .redirectError(ProcessBuilder.Redirect.DISCARD))
          .output();
    } catch (IOException unknown) {
      return "";
    }
  }

  /** Reads {@code ROWS COLUMNS}; a terminal without a size says 0. */
  static int parse(String size) {
    String[] words = size.strip().split(" ", -1);
    return words.length == 2 && words[1].matches("[1-9]\\d{0,4}")
        ? Integer.parseInt(words[1])
        : USUAL;
  }
}
