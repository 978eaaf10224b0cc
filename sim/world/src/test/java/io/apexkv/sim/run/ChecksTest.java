package io.apexkv.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apexkv.sim.plan.FaultKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("check")
class ChecksTest {

  private static final Pattern NAME =
      Pattern.compile(
          "(?:String (?:NAME|VALIDATION|AUTHORIZED|REVOKED|NO_LEAK|NEVER_EARLY|NO_ORPHANS) ="
              + " |super\\(|(?:REVISIONS|PAST_READS|DURABLE_WATCHES|PROGRESS|LEASE_ENDS)\\()\"([a-z-]+)\"");
  private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

  @Test
  void everyCheckInTheSourcesIsNamedByAFeature() throws IOException {
    SortedSet<String> checks = new TreeSet<>(List.of("determinism", "false-death", "death-seen"));
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        NAME.matcher(Files.readString(file)).results().forEach(each -> checks.add(each.group(1)));
      }
    }
    assertEquals(List.copyOf(checks), Features.CHECKS);
  }

  @Test
  void theManualListsExactlyTheChecks() throws IOException {
    assertEquals(Features.CHECKS, namesInTable("Checks", 1));
  }

  @Test
  void theManualListsExactlyTheKindsOfFaults() throws IOException {
    assertEquals(
        Stream.of(FaultKind.values()).map(FaultKind::label).sorted().toList(),
        namesInTable("Faults", 2));
  }

  @Test
  void eachPromiseNamesChecksThatExist() throws IOException {
    List<String> named = namesInTable("evidence.md", "Promises and their checks", 3);
    assertFalse(named.isEmpty());
    assertEquals(
        List.of(), named.stream().filter(name -> !Features.CHECKS.contains(name)).toList());
  }

  private static List<String> namesInTable(String section, int column) throws IOException {
    return namesInTable("simulation.md", section, column);
  }

  /** What stands in backticks in a column of a section's table, sorted. Columns count from 1. */
  private static List<String> namesInTable(String page, String section, int column)
      throws IOException {
    return Files.readAllLines(Path.of("..", "..", "docs", "internals", page)).stream()
        .dropWhile(line -> !line.equals("## " + section))
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .flatMap(row -> QUOTED.matcher(row.split("\\|", -1)[column]).results())
        .map(name -> name.group(1))
        .sorted()
        .toList();
  }
}
