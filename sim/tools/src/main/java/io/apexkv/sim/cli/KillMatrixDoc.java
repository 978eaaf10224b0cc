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
import java.util.Comparator;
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

  private static final Pattern SEED = Pattern.compile("seed (\\d{1,18})");

  /** How many seeds are worth trying before the whole range. */
  private static final int MAX_LIKELY_SEEDS = 6;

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
    Map<String, String> results = results(page);
    verdicts.forEach(verdict -> results.put(label(verdict.mutant()), result(verdict)));
    return page.substring(0, from) + "\n\n" + table(results) + "\n" + page.substring(to);
  }

  /**
   * The seeds that probably kill a mutant: its own in the table, then those of the mutants with the
   * nearest numbers, which mostly need the same features.
   */
  static List<Long> likelySeeds(String page, Mutant mutant) {
    Map<String, String> results = results(page);
    return Mutants.ALL.stream()
        .sorted(Comparator.comparingInt(other -> Math.abs(other.number() - mutant.number())))
        .map(other -> SEED.matcher(results.getOrDefault(label(other), UNPROVEN)))
        .filter(Matcher::find)
        .map(seed -> Long.valueOf(seed.group(1)))
        .distinct()
        .limit(MAX_LIKELY_SEEDS)
        .toList();
  }

  private static Map<String, String> results(String page) {
    Map<String, String> results = new HashMap<>();
    Matcher entry = ENTRY.matcher(page).region(page.indexOf(BEGIN), page.indexOf(END));
    while (entry.find()) {
      results.put(entry.group(1), entry.group(2));
    }
    return results;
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
    return verdict.median().killer().map(killer -> "seed " + killer.seed()).orElse("scenario");
  }
}
