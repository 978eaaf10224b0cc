package io.apexkv.sim.cli;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;

import io.apexkv.sim.mutants.HuntResult;
import io.apexkv.sim.mutants.Mutant;
import io.apexkv.sim.mutants.Mutants;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Updates the manual's mutation testing table: each check's mutants, and what killed them. */
final class KillMatrixDoc {

  static final String BEGIN = "<!-- mutants: begin -->";
  static final String END = "<!-- mutants: end -->";

  /** Stands for a mutant that was never tested, or had an unexpected result. */
  static final String UNPROVEN = "?";

  private static final Pattern ENTRY = Pattern.compile("(\\d+ [a-z0-9-]+) \\(([^)]+)\\)");

  private KillMatrixDoc() {}

  /** Rejects a page without the table, before the long mutation run starts. */
  static void require(CommandLine line, Path page) throws IOException {
    OutputFile.require(line, "--manual", page);
    String expected;
    try {
      if (Files.exists(page) && hasTable(Files.readString(page))) {
        return;
      }
      expected = "a page with the lines " + BEGIN + " and " + END;
    } catch (CharacterCodingException e) {
      expected = "a page in UTF-8";
    }
    throw new ParameterException(line, "found --manual " + page + ", expected " + expected);
  }

  private static boolean hasTable(String page) {
    return page.contains(BEGIN) && page.indexOf(BEGIN) < page.indexOf(END);
  }

  static String updated(Path page, List<HuntResult> verdicts) throws IOException {
    return updated(Files.readString(page), verdicts);
  }

  /** The page with these results in its table. Other mutants keep theirs. */
  static String updated(String page, List<HuntResult> verdicts) {
    int from = page.indexOf(BEGIN) + BEGIN.length();
    int to = page.indexOf(END);
    Map<String, String> results = new HashMap<>();
    for (Matcher entry = ENTRY.matcher(page).region(from, to); entry.find(); ) {
      results.put(entry.group(1), entry.group(2));
    }
    verdicts.forEach(verdict -> results.put(label(verdict.mutant()), result(verdict)));
    return page.substring(0, from) + "\n\n" + table(results) + "\n" + page.substring(to);
  }

  private static String table(Map<String, String> results) {
    Map<String, String> byCheck =
        Mutants.ALL.stream()
            .collect(
                groupingBy(
                    mutant -> mutant.checker().check(),
                    TreeMap::new,
                    mapping(mutant -> entry(label(mutant), results), joining(", "))));
    StringBuilder table = new StringBuilder("| check | kills |\n|---|---|\n");
    byCheck.forEach((check, mutants) -> table.append("| `" + check + "` | " + mutants + " |\n"));
    return table.toString();
  }

  private static String entry(String label, Map<String, String> results) {
    return label + " (" + results.getOrDefault(label, UNPROVEN) + ")";
  }

  private static String label(Mutant mutant) {
    return mutant.number() + " " + mutant.name();
  }

  private static String result(HuntResult verdict) {
    if (!verdict.isAsExpected()) {
      return UNPROVEN;
    }
    return verdict.isKilledBySeeds() ? "seeds" : "scenario";
  }
}
