package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apexkv.sim.scenario.Scenario;
import io.apexkv.sim.scenario.ScenarioReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Plans that once showed a bug. They are files, since what a seed draws changes. A comment in each
 * file lists the marks that its bug needs, so that a plan cannot drift away from them unnoticed.
 */
public final class SavedPlans {

  private static final String REACHES = "# Reaches: ";

  /** For a bug whose path has no mark. */
  private static final String NO_MARK = "no mark";

  private SavedPlans() {}

  /** Runs the plan of this name, which must pass and hit its marks. */
  public static RunResult assertPasses(String name) {
    String file = "/regressions/" + name + Scenario.ENDING;
    String text = read(file);
    String marks =
        text.lines()
            .filter(line -> line.startsWith(REACHES))
            .findFirst()
            .orElseThrow(
                () -> new AssertionError(file + " needs a line '" + REACHES + "MARK, ...'"))
            .substring(REACHES.length());
    RunResult result = PathSearch.passing(ScenarioReader.read(file, text).plan());
    for (String mark : marks.split(", ", -1)) {
      assertTrue(
          mark.equals(NO_MARK) || result.marks().containsKey(mark),
          file + " no longer reaches '" + mark + "'. Change its seed or faults until it does.");
    }
    return result;
  }

  private static String read(String file) {
    try (InputStream in =
        Objects.requireNonNull(SavedPlans.class.getResourceAsStream(file), file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
