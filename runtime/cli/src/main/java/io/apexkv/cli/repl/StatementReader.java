package io.apexkv.cli.repl;

import io.apexkv.client.HistoryKeyspace;
import io.apexkv.console.text.Paragraph;
import io.apexkv.console.text.Screen;
import io.apexkv.kernel.base.Nullable;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Parses {@code apex cli} input lines into statements, and prints warnings to standard error. */
final class StatementReader {

  /** The limit per warning kind, since a long script may repeat a mistake on every line. */
  private static final int MAX_WARNINGS = 5;

  private final Screen screen;
  private final Map<SyntaxWarning, Integer> warnings = new EnumMap<>(SyntaxWarning.class);

  private final Function<String, Optional<HistoryKeyspace>> histories;

  /** The selected keyspace, until its kind has been looked up. */
  private @Nullable ChosenKeyspace unresolved;

  private Optional<HistoryKeyspace> history = Optional.empty();

  /**
   * @param first the keyspace of the lines before a USE
   * @param histories see {@link Interpreter.Target#history}
   */
  StatementReader(
      Screen screen, ChosenKeyspace first, Function<String, Optional<HistoryKeyspace>> histories) {
    this.screen = screen;
    this.histories = histories;
    unresolved = first;
  }

  /**
   * @param location such as "line 3 of the input: ", or empty
   * @throws BadLine including the warnings, since they may be the cause
   */
  Statement parse(CommandWords words, String location) throws BadLine {
    try {
      Statement statement = Statement.parse(words, this::history);
      if (statement instanceof Statement.Use(ChosenKeyspace chosen)) {
        unresolved = chosen;
      }
      if (!(statement instanceof Statement.Nothing)) {
        words.doubts().forEach(warning -> warn(location, warning));
      }
      return statement;
    } catch (BadLine bad) {
      throw new BadLine(
          bad.sentence()
              + words.doubts().stream()
                  .map(warning -> " Note that " + warning.message())
                  .collect(Collectors.joining()));
    }
  }

  private Optional<HistoryKeyspace> history() {
    if (unresolved != null) {
      history = unresolved.isDefault() ? Optional.empty() : histories.apply(unresolved.name());
      unresolved = null;
    }
    return history;
  }

  private void warn(String location, SyntaxWarning warning) {
    int count = warnings.getOrDefault(warning, 0) + 1;
    if (count <= MAX_WARNINGS) {
      warnings.put(warning, count);
      String last = count < MAX_WARNINGS ? "" : " More lines of this kind get no warning.";
      Paragraph.warn(screen.err(), location + warning.message() + last);
    }
  }
}
