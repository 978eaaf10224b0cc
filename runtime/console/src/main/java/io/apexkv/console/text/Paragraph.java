package io.apexkv.console.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Breaks text into lines that fit a terminal. */
public final class Paragraph {

  private static final Pattern ESCAPES = Pattern.compile("\u001b\\[[0-9;]*m");

  /** What a reader pastes, in quotes or up to the end of its part of the sentence. */
  private static final Pattern COMMAND =
      Pattern.compile("'\\S*/apex [^']*'|\\S*/apex .*?(?=[.,;:] |$)");

  /** Stands for a blank where no line may end. */
  private static final char GLUE = '\0';

  private Paragraph() {}

  /**
   * Breaks a text between words, but never in a command: that gets a line of its own if it does not
   * fit.
   *
   * @param columns of a line; escape sequences take none
   */
  public static List<String> lines(String text, int columns) {
    String glued =
        COMMAND
            .matcher(text)
            .replaceAll(found -> Matcher.quoteReplacement(found.group().replace(' ', GLUE)));
    String[] words = glued.split(" ", -1);
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder(words[0]);
    for (int i = 1; i < words.length; i++) {
      if (width(line) + 1 + width(words[i]) > columns) {
        lines.add(line.toString());
        line = new StringBuilder("  ");
      } else {
        line.append(' ');
      }
      line.append(words[i]);
    }
    lines.add(line.toString());
    return lines.stream().map(one -> one.replace(GLUE, ' ')).toList();
  }

  /** Breaks a text for standard error. */
  public static List<String> forErrors(String text) {
    return lines(text, TerminalWidth.ofErrors());
  }

  /** Prints a warning to standard error, wrapped to the terminal's width. */
  public static void warn(PrintWriter err, String text) {
    forErrors("warning: " + text).forEach(err::println);
  }

  private static int width(CharSequence text) {
    String shown = ESCAPES.matcher(text).replaceAll("");
    return shown.codePointCount(0, shown.length());
  }
}
