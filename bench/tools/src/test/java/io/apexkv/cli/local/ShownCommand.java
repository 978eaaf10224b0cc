package io.apexkv.cli.local;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A command on a page of the manual, and the output that the page shows below it.
 *
 * <p>In the output, {@code ...} stands for any text. Numbers, times and roles may differ too,
 * except in the answers to requests. A page can leave all output out by omitting the prompt.
 *
 * @param line the command, without prompt and comment
 * @param shown its standard output
 */
record ShownCommand(String line, String shown) {

  private static final String INDENT = "    ";
  private static final String PROMPT = INDENT + "$ ";
  private static final String ANYTHING = "...";

  /**
   * The commands of a page, in their order.
   *
   * @param withBare also those of {@code ./apex} that have no prompt
   */
  static List<ShownCommand> on(List<String> page, boolean withBare) {
    List<ShownCommand> commands = new ArrayList<>();
    for (int at = 0; at < page.size(); at++) {
      String line = page.get(at);
      if (line.startsWith(PROMPT)) {
        List<String> output =
            page.stream()
                .skip(at + 1L)
                .takeWhile(next -> next.startsWith(INDENT) && !next.startsWith(PROMPT))
                .toList();
        commands.add(new ShownCommand(line.substring(PROMPT.length()), String.join("\n", output)));
      } else if (withBare && line.startsWith(INDENT + "./apex ")) {
        commands.add(new ShownCommand(line.replaceFirst("#.*", "").strip(), ANYTHING));
      }
    }
    return commands;
  }

  int exitCode() {
    return shown.contains("FAILED") ? 1 : 0;
  }

  boolean isShown(String printed) {
    List<String> parts = new ArrayList<>();
    for (String part : plain(shown).split(Pattern.quote(ANYTHING), -1)) {
      parts.add(Pattern.quote(part.strip()));
    }
    return plain(printed).matches(String.join(".*", parts));
  }

  /** In one line, and without what may differ. */
  private String plain(String text) {
    String words = text.strip().replaceAll("\\s+", " ");
    boolean isRequest = line.startsWith("./apex cli ") || !line.startsWith("./apex ");
    return isRequest
        ? words
        : words.replaceAll("\\d+([.,]\\d+)*( ?(ms|s|m)\\b)?", "0").replace("follower", "leader");
  }
}
