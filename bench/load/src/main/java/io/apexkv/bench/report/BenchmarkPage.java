package io.apexkv.bench.report;

import io.apexkv.bench.Figure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and updates a Markdown page of benchmark results. Each table follows the command that
 * measures it, either indented or in an HTML comment, and a chart may follow the table. So the page
 * itself defines what to run.
 */
public record BenchmarkPage(Path file) {
  private static final Pattern BLOCK =
      Pattern.compile(
          "^(?: {4}|<!-- )\\./apex (?<command>bench (?:.*\\\\\n)*.*)\n\n(?<table>(?:\\|.*\n)+)"
              + "(?:\n!\\[.*]\\((?<picture>.+)\\))?",
          Pattern.MULTILINE);

  /** The arguments of {@code ./apex} for each table, with one space between them. */
  public List<String> commands() throws IOException {
    return BLOCK.matcher(text()).results().map(BenchmarkPage::command).toList();
  }

  /** Replaces the table of a command, and its picture. */
  public void update(String command, List<Figure> figures) throws IOException {
    replace(command, figures, (_, _) -> true);
  }

  /** Like {@link #update}, but only for the rows that the page already has. */
  public void updateExcerpt(String command, List<Figure> figures) throws IOException {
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
