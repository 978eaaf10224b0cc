package io.apexkv.sim.mutants.random;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The mutants that change no promised behaviour, each with the reason. A line of the file is a
 * mutant's id and its reason; lines that start with {@code #} are comments.
 */
public final class Labels {
  private static final String RESOURCE = "/mutant-labels.txt";
  private static final Pattern LINE = Pattern.compile("(" + Mutations.ID + ")\\s+(\\S.*)");

  private final Map<String, String> reasons = new TreeMap<>();

  /**
   * @throws IllegalArgumentException if a line lacks an id or a reason
   */
  public Labels(String text) {
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher label = LINE.matcher(lines.get(i));
      if (label.matches()) {
        reasons.put(label.group(1), label.group(2));
      } else if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
        throw new IllegalArgumentException(
            "line " + (i + 1) + ": expected a mutant's id, a space and a reason");
      }
    }
  }

  /** The project's own labels, which a language model wrote. */
  public static Labels packaged() throws IOException {
    try (InputStream file = Objects.requireNonNull(Labels.class.getResourceAsStream(RESOURCE))) {
      return new Labels(new String(file.readAllBytes(), UTF_8));
    }
  }

  /** Why a mutant is left out of the adjusted score. A kill refutes a label. */
  public Optional<String> reason(MutantResult result) {
    return Optional.ofNullable(reasons.get(result.mutation().id()))
        .filter(_ -> result.killer().isEmpty());
  }
}
