package io.apexkv.cli.repl;

import io.apexkv.client.HistoryKeyspace;
import io.apexkv.kernel.base.Nullable;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Parses {@code apex cli} input lines into statements, and refuses ambiguous ones. */
final class StatementReader {

  private final Function<String, Optional<HistoryKeyspace>> histories;

  /** The selected keyspace, until its kind has been looked up. */
  private @Nullable ChosenKeyspace unresolved;

  private Optional<HistoryKeyspace> history = Optional.empty();

  /**
   * @param first the keyspace of the lines before a USE
   * @param histories see {@link Interpreter.Target#history}
   */
  StatementReader(ChosenKeyspace first, Function<String, Optional<HistoryKeyspace>> histories) {
    this.histories = histories;
    unresolved = first;
  }

  /**
   * @throws BadLine including each {@link Ambiguity}, since it may be the cause
   */
  Statement parse(CommandWords words) throws BadLine {
    Statement statement;
    try {
      statement = Statement.parse(words, this::history);
    } catch (BadLine bad) {
      throw new BadLine(
          words.doubts().isEmpty()
              ? bad.sentence()
              : bad.sentence() + " Note that " + doubts(words));
    }
    if (!words.doubts().isEmpty() && !(statement instanceof Statement.Nothing)) {
      throw new BadLine(doubts(words));
    }
    if (statement instanceof Statement.Use(ChosenKeyspace chosen)) {
      unresolved = chosen;
    }
    return statement;
  }

  private static String doubts(CommandWords words) {
    return words.doubts().stream().map(Ambiguity::message).collect(Collectors.joining(" Also, "));
  }

  private Optional<HistoryKeyspace> history() {
    if (unresolved != null) {
      history = unresolved.isDefault() ? Optional.empty() : histories.apply(unresolved.name());
      unresolved = null;
    }
    return history;
  }
}
