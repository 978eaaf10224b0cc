package io.apexkv.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Production code asks a {@code FeatureGate} instead of comparing a level with a fixed number. Two
 * variable levels may be compared, such as the cluster's and the program's, and any level with
 * {@code ClusterLevel.OLDEST}. The compiler inlines constants, so this rule reads the sources, and
 * recognizes a level by its name.
 */
@Tag("check")
class LevelComparisonTest {

  private static final Set<String> CODECS = Set.of("SnapshotOffer", "Superblock");

  /** They choose or report a fixed level, so they may name one. */
  private static final Set<String> MAY_NAME_A_LEVEL =
      Set.of("Compatibility", "FeatureGate", "Levels", "LogEntry", "ServerFacts");

  /** Their levels are those of a tree. */
  private static final Set<String> TREES = Set.of("KeyPages", "LostKeys", "OrderedKeys");

  /** A range check. */
  private static final Set<String> NO_GATES = Set.of("Levels: level < 0");

  private static final String OPERATOR = "\\s+(?:[<>]=?|[=!]=)\\s+";
  private static final String LEVEL = "(?:[lL]evel(?:\\(\\))?|PROGRAM_LEVEL)";
  private static final String CONSTANT = "ClusterLevel\\.(?!OLDEST)[A-Z]+|\\.AT_LEVEL_\\d";
  private static final String FIXED = "(?:" + CONSTANT + ")";

  private static final Pattern COMPARISON =
      Pattern.compile(
          String.join(
              "|",
              LEVEL + OPERATOR + "\\d",
              "\\d" + OPERATOR + "[\\w.()]*" + LEVEL + "(?!\\w)",
              OPERATOR + FIXED,
              FIXED + OPERATOR));

  private static final Pattern COMPARISON_OR_CONSTANT =
      Pattern.compile(COMPARISON + "|" + CONSTANT);

  @Test
  void onlyCodecsCompareLevelNumbers() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : ProductionSources.all()) {
      String name = file.getFileName().toString().replace(".java", "");
      found.addAll(violations(name, Files.readString(file)));
    }
    assertEquals(List.of(), found, "name the feature, and ask maps.allows(gate)");
  }

  @ParameterizedTest
  @CsvSource({
    "Kernel, map.level() >= 2",
    "Kernel, 3 > notes().durableLevel()",
    "Kernel, heldLevel == 0",
    "Kernel, isBelow(ClusterLevel.TWO)",
    "Kernel, found.has(Superblock.AT_LEVEL_2)",
    "Compatibility, lowest < ClusterLevel.THREE"
  })
  void reportsAComparison(String name, String source) {
    assertEquals(1, violations(name, source).size());
  }

  private static List<String> violations(String name, String source) {
    boolean mentionsLevels = source.contains("evel") || source.contains("LEVEL");
    if (!mentionsLevels || CODECS.contains(name) || TREES.contains(name)) {
      return List.of();
    }
    return (MAY_NAME_A_LEVEL.contains(name) ? COMPARISON : COMPARISON_OR_CONSTANT)
        .matcher(source)
        .results()
        .map(match -> name + ": " + match.group().strip())
        .filter(found -> !NO_GATES.contains(found))
        .toList();
  }
}
