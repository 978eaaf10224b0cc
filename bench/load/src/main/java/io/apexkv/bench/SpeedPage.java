package io.apexkv.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A page of the manual with figures. Each table of figures follows the indented command that
 * measures it, and a picture may follow the table. So the page itself tells what has to be run. The
 * command may also stand in a comment.
 */
record SpeedPage(Path file) {
  private static final Pattern BLOCK =
      Pattern.compile(
          "^(?: {4}|<!-- )\\./apex (?<command>bench (?:.*\\\\\n)*.*)\n\n(?<table>(?:\\|.*\n)+)"
              + "(?:\n!\\[.*]\\((?<picture>.+)\\))?",
          Pattern.MULTILINE);

  /** The arguments of {@code ./apex} for each table, with one space between them. */
  List<String> commands() throws IOException {
    return BLOCK.matcher(text()).results().map(SpeedPage::command).toList();
  }

  /** Replaces the table of a command, and its picture. */
  void update(String command, List<Figure> figures) throws IOException {
    replace(command, figures, (_, _) -> true);
  }

  /** The same for a page that shows only some rows. It keeps those that it has. */
  void updateExcerpt(String command, List<Figure> figures) throws IOException {
    replace(command, figures, (table, figure) -> table.contains("| " + figure.name() + " |"));
  }

  private void replace(String command, List<Figure> figures, BiPredicate<String, Figure> isShown)
      throws IOException {
    String text = text();
    Matcher block = BLOCK.matcher(text);
    while (block.find()) {
      if (command(block).equals(command)) {
        String old = block.group("table");
        List<Figure> shown = figures.stream().filter(one -> isShown.test(old, one)).toList();
        String table = String.join("\n", FigureTable.of(shown)) + "\n";
        Files.writeString(
            file,
            text.substring(0, block.start("table")) + table + text.substring(block.end("table")));
        if (block.group("picture") != null) {
          ReportPng.write(file.resolveSibling(block.group("picture")), shown);
        }
        return;
      }
    }
  }

  private String text() throws IOException {
    return Files.readString(file).replace("\r\n", "\n");
  }

  private static String command(MatchResult block) {
    return block.group("command").replace("-->", "").replaceAll("[\\s\\\\]+", " ").strip();
  }
}
