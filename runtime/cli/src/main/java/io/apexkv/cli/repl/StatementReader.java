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

/** Turns lines into statements, and tells on standard error what is doubtful in them. */
final class StatementReader {

  /** Of each kind, since a long script may have the same in each line. */
  private static final int MOST_WARNINGS = 5;

  private final Screen screen;
  private final Map<LineDoubt, Integer> warnings = new EnumMap<>(LineDoubt.class);

  private final Function<String, Optional<HistoryKeyspace>> histories;

  /** Chosen, but its kind was not looked up yet. */
  private @Nullable ChosenKeyspace unresolved;

  private Optional<HistoryKeyspace> history = Optional.empty();

  /** For lines that use no keyspace with history. */
  StatementReader(Screen screen) {
    this(screen, ChosenKeyspace.DEFAULT, _ -> Optional.empty());
  }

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
   * @param place such as "line 3 of the input: ", or empty
   * @throws BadLine with the doubts, since they may be the cause
   */
  Statement parse(CommandWords words, String place) throws BadLine {
    try {
      Statement statement = Statement.parse(words, this::history);
      if (statement instanceof Statement.Use(ChosenKeyspace chosen)) {
        unresolved = chosen;
      }
      if (!(statement instanceof Statement.Nothing)) {
        words.doubts().forEach(doubt -> warn(place, doubt));
      }
      return statement;
    } catch (BadLine bad) {
      throw new BadLine(
          bad.sentence()
              + words.doubts().stream()
                  .map(doubt -> " Note that " + doubt.sentence())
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

  private void warn(String place, LineDoubt doubt) {
    int count = warnings.getOrDefault(doubt, 0) + 1;
    if (count <= MOST_WARNINGS) {
      warnings.put(doubt, count);
      String last = count < MOST_WARNINGS ? "" : " More lines of this kind get no warning.";
      Paragraph.warn(screen.err(), place + doubt.sentence() + last);
    }
  }
}
