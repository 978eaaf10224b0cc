package io.apexkv.sim.cli;

import io.apexkv.sim.mutants.Mutant;
import io.apexkv.sim.search.TimedHunt;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code apex mutants --compare-search}: times a guided search against plain seeds. */
final class SearchComparison {
  private static final String OPTION = "--compare-search";
  private static final String SECONDS = "--hunt-seconds";
  private static final String HEADER = "method,mutant,range,limit_s,cpu_ms,runs,killed";
  private static final Pattern ROW =
      Pattern.compile("((?:search|seeds)(?:,[0-9]+){3}),([0-9]{1,15}),([0-9]{1,15}),(true|false)");
  private static final String COLUMNS = "%-42s %16s %16s%n";

  private static final long SEEDS_PER_RANGE = 1_000_000;

  @Option(
      names = OPTION,
      paramLabel = "FILE",
      description =
          "Measures the CPU time that a guided search and plain seeds need to kill the named"
              + " mutants, which are planted together. Appends each hunt to this CSV file, and"
              + " skips the hunts that it has.")
  private Optional<Path> file = Optional.empty();

  @Option(
      names = SECONDS,
      paramLabel = "N",
      description =
          "Stops each hunt of --compare-search after N seconds of CPU time. Default:"
              + " ${DEFAULT-VALUE}.")
  private int seconds = 60;

  /** By the first four columns. */
  private final Map<String, TimedHunt.Result> results = new HashMap<>();

  /** Validates the options, and returns whether the comparison is requested. */
  boolean isWanted(CommandLine line) {
    WrongUse.needs(line, SECONDS, OPTION);
    WrongUse.atLeastOne(line, SECONDS, seconds);
    line.getParseResult().matchedOptions().stream()
        .map(option -> option.longestName())
        .filter(name -> !List.of(OPTION, SECONDS, "--ranges").contains(name))
        .forEach(name -> WrongUse.alone(line, OPTION, name));
    return file.isPresent();
  }

  void run(CommandLine line, List<Mutant> mutants, int ranges) throws IOException {
    WrongUse.atLeastOne(line, "--ranges", ranges);
    if (mutants.size() > 1 && !TimedHunt.canCombine(mutants)) {
      throw WrongUse.found(
          line, "mutants that edit the same code", "names of mutants that can be planted together");
    }
    load(line, file.orElseThrow());
    hunt(line, true, mutants, ranges);
    hunt(line, false, mutants, ranges);
    PrintWriter out = line.getOut();
    out.printf(Locale.ROOT, COLUMNS, "CPU TIME (KILLS/HUNTS)", "SEARCH", "SEEDS");
    for (Mutant mutant : mutants) {
      out.printf(
          Locale.ROOT,
          COLUMNS,
          mutant.number() + " " + mutant.name(),
          sum(true, List.of(mutant), ranges),
          sum(false, List.of(mutant), ranges));
    }
    out.printf(
        Locale.ROOT, COLUMNS, "total", sum(true, mutants, ranges), sum(false, mutants, ranges));
    out.println("A hunt without a kill counts as " + seconds + " s.");
    out.flush();
  }

  private void load(CommandLine line, Path csv) throws IOException {
    OutputFile.require(line, OPTION, csv);
    if (!Files.exists(csv) || Files.size(csv) == 0) {
      Files.writeString(csv, HEADER + "\n");
    }
    String text = Files.readString(csv, StandardCharsets.ISO_8859_1);
    for (String row : text.lines().toList()) {
      Matcher fields = ROW.matcher(row);
      if (fields.matches()) {
        results.put(
            fields.group(1),
            new TimedHunt.Result(
                Long.parseLong(fields.group(2)),
                Long.parseLong(fields.group(3)),
                Boolean.parseBoolean(fields.group(4))));
      } else if (!row.equals(HEADER)) {
        throw WrongUse.found(
            line, "other lines in " + csv, "a new file, or one that " + OPTION + " wrote");
      }
    }
    if (!text.endsWith("\n")) {
      Files.writeString(csv, "\n", StandardOpenOption.APPEND);
    }
  }

  private void hunt(CommandLine line, boolean isGuided, List<Mutant> mutants, int ranges)
      throws IOException {
    TimedHunt hunt = null;
    for (int range : IntStream.rangeClosed(1, ranges).toArray()) {
      if (mutants.stream().allMatch(each -> results.containsKey(key(isGuided, each, range)))) {
        continue;
      }
      PrintWriter err = line.getErr();
      err.println("hunting by " + (isGuided ? "search" : "seeds") + ", range " + range);
      err.flush();
      hunt = hunt == null ? new TimedHunt(isGuided, seconds * 1000L) : hunt;
      List<String> rows = new ArrayList<>();
      hunt.hunt(
          mutants,
          range * SEEDS_PER_RANGE,
          (mutant, result) -> {
            String key = key(isGuided, mutant, range);
            results.put(key, result);
            rows.add(key + "," + result.cpuMillis() + "," + result.runs() + "," + result.isKill());
            err.println(
                mutant
                    + (result.isKill() ? " killed by plan " : " survived plan ")
                    + result.runs());
            err.flush();
          });
      Files.write(file.orElseThrow(), rows, StandardOpenOption.APPEND);
    }
  }

  private String key(boolean isGuided, Mutant mutant, int range) {
    return (isGuided ? "search," : "seeds,") + mutant.number() + "," + range + "," + seconds;
  }

  private String sum(boolean isGuided, List<Mutant> mutants, int ranges) {
    long millis = 0;
    int kills = 0;
    for (Mutant mutant : mutants) {
      for (int range = 1; range <= ranges; range++) {
        TimedHunt.Result result = Objects.requireNonNull(results.get(key(isGuided, mutant, range)));
        millis += result.cpuMillis();
        kills += result.isKill() ? 1 : 0;
      }
    }
    return String.format(
        Locale.ROOT, "%.1f s (%d/%d)", millis / 1000.0, kills, mutants.size() * ranges);
  }
}
