package io.apexkv.rules;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apexkv.kernel.wire.ErrorCause;
import io.apexkv.kernel.wire.ErrorWord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Production code classifies our errors with {@link ErrorWord} and {@link ErrorCause}. This rule
 * finds comparisons with a literal error word or phrase. It does not follow constants.
 */
@Tag("check")
class ErrorMatchingTest {

  private static final Pattern COMPARISON =
      Pattern.compile("\\.(?:contains|startsWith|endsWith|indexOf|equals)\\(\\s*\"([^\"]*)\"");

  private static final Pattern WORDING =
      Pattern.compile(
          Stream.concat(Stream.of(ErrorWord.values()), Stream.of(ErrorCause.values()))
              .map(Object::toString)
              .collect(joining("|", " [a-z]{3}|^(", ")")));

  /** Texts of the JDK, picocli and the operating system, which offer no types for them. */
  private static final Set<String> FOREIGN =
      Set.of(
          "Broken pipe",
          "Connection reset",
          "No name matching",
          "No space left",
          "compopt +o default",
          "ermission denied",
          "fatal alert",
          "model name",
          "quota exceeded",
          "subject alternative",
          "unrecognized SSL message");

  @Test
  void productionCodeDoesNotMatchOurWording() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : ProductionSources.all()) {
      violations(Files.readString(file)).forEach(text -> found.add(file + ": " + text));
    }
    assertEquals(List.of(), found, "use ErrorWord or ErrorCause");
  }

  @ParameterizedTest
  @ValueSource(strings = {" for values", " steps", "TOO_LARGE:", "CLOSED", "node refused it"})
  void reportsAComparisonWithOurWording(String text) {
    assertEquals(List.of(text), violations("message.contains(\n\"" + text + "\")"));
  }

  private static List<String> violations(String source) {
    return COMPARISON
        .matcher(source)
        .results()
        .map(match -> match.group(1))
        .filter(text -> WORDING.matcher(text).find() && !FOREIGN.contains(text))
        .toList();
  }
}
