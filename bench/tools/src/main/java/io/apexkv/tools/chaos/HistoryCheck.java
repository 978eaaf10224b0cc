package io.apexkv.tools.chaos;

import io.apexkv.checker.history.History;
import io.apexkv.checker.history.HistoryReader;
import io.apexkv.checker.history.Model;
import io.apexkv.checker.history.UnreadableHistoryException;
import io.apexkv.checker.linearizability.CheckResult;
import io.apexkv.checker.linearizability.Explanation;
import io.apexkv.checker.linearizability.LinearizabilityChecker;
import io.apexkv.checker.linearizability.Verdict;
import io.apexkv.cli.process.ClusterFiles;
import io.apexkv.console.text.Amounts;
import io.apexkv.console.text.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether a recorded history is linearizable: the file is read again and checked as {@code ./apex
 * check} does, so that both say the same, with the same line numbers.
 *
 * @param keys keys that have operations
 * @param tookNanos how long reading and checking took
 * @param explanation why it is not linearizable, or which keys could not be decided; empty if it is
 *     linearizable
 */
record HistoryCheck(
    Verdict verdict, int operations, int keys, long tookNanos, List<String> explanation) {

  /** How long {@code chaos} checks. */
  static final Duration LIMIT = Duration.ofMinutes(2);

  private static final int STEPS_BETWEEN_CLOCK_READINGS = 1 << 12;

  /** Reads and checks a history; after {@code limit} the verdict is UNKNOWN. */
  static HistoryCheck of(Path file, Duration limit) throws IOException {
    long beganNanos = System.nanoTime();
    History history;
    try {
      history =
          HistoryReader.of(Files.readString(file)).read(Optional.of(Model.REGISTER)).history();
    } catch (UnreadableHistoryException ours) {
      throw new IllegalStateException("the history that was just written", ours);
    }
    CheckResult result =
        LinearizabilityChecker.check(
            history,
            Model.REGISTER,
            steps ->
                steps % STEPS_BETWEEN_CLOCK_READINGS == 0
                    && System.nanoTime() - beganNanos > limit.toNanos());
    return new HistoryCheck(
        result.verdict(),
        history.size(),
        result.keyCount(),
        System.nanoTime() - beganNanos,
        explain(history, result));
  }

  private static List<String> explain(History history, CheckResult result) {
    return switch (result.verdict()) {
      case LINEARIZABLE -> List.of();
      case UNKNOWN ->
          List.of(
              "not decided in time: keys "
                  + String.join(
                      ", ", result.undecidedKeys().stream().map(history::keyName).toList()));
      case NOT_LINEARIZABLE ->
          result
              .violation()
              .map(violation -> new Explanation(history, Model.REGISTER, "line").lines(violation))
              .orElse(List.of("no time was left to find out where"));
    };
  }

  /** Says where the history is, how much was checked, and what is wrong with it. */
  void tell(Path history, Screen screen) {
    screen.say("history: " + ClusterFiles.shown(history));
    screen.say(
        String.format(
            Locale.ROOT,
            "%,d operations on %,d keys, checked in %s",
            operations,
            keys,
            Amounts.took(tookNanos)));
    explanation.forEach(line -> screen.say("  " + line));
  }

  /** As {@code ./apex check} says it. */
  String verdictWords() {
    return switch (verdict) {
      case LINEARIZABLE -> "linearizable";
      case NOT_LINEARIZABLE -> "not linearizable";
      case UNKNOWN -> "unknown";
    };
  }
}
