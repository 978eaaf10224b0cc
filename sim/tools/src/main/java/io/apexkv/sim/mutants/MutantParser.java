package io.apexkv.sim.mutants;

import io.apexkv.console.command.UserMistake;
import io.apexkv.console.shell.TextInput;
import io.apexkv.sim.run.Features;
import io.apexkv.sim.scenario.Scenario;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Parses a mutant's file, and checks that its edits apply to the sources. {@code
 * docs/reference/mutants.md} describes the format. Each error is a {@link UserMistake} that names
 * the file and line.
 */
final class MutantParser {

  private static final List<String> FIELDS =
      List.of("bug", "rule", "check", "faults", "scenario", "rare");

  private record Line(int number, String text) {}

  private final String file;
  private final Sources sources;
  private final List<Line> unread = new ArrayList<>();
  private final Map<String, Line> fields = new HashMap<>();
  private final Map<String, String> editedSources = new HashMap<>();

  MutantParser(String file, String text, Sources sources) {
    this.file = file;
    this.sources = sources;
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      if (!line.isBlank() && !line.startsWith("#")) {
        if (!TextInput.isValid(line)) {
          throw error(number, "found invalid UTF-8", TextInput.SAVE_AS_UTF_8);
        }
        unread.add(new Line(number, line));
      }
    }
    unread.add(new Line(Math.max(1, number), "")); // the end of the file
  }

  Mutant parse(int number, String name) {
    while (!next().text().isEmpty() && !nextIs("ground ") && !nextIs("edit ")) {
      readField();
    }
    String bug = required("bug").text();
    String rule = required("rule").text();
    Checker checker = checker(required("check"));
    Set<FaultFamily> families = families(required("faults"));
    Optional<String> scenario = optional("scenario").map(this::scenario);
    Optional<Line> rare = optional("rare");
    if (rare.isPresent() && scenario.isEmpty()) {
      throw error(rare.get().number(), "a rare mutant needs a scenario", "Add 'scenario: NAME'.");
    }
    List<Edit> ground = readEdits("ground ");
    List<Edit> edits = readEdits("edit ");
    if (edits.isEmpty() || !next().text().isEmpty()) {
      throw unexpected("'edit CLASS'");
    }
    return new Mutant(
        number, name, bug, rule, edits, families, checker, ground, scenario, rare.map(Line::text));
  }

  private void readField() {
    String key =
        FIELDS.stream()
            .filter(field -> nextIs(field + ":"))
            .findFirst()
            .orElseThrow(
                () -> unexpected("'" + String.join(":', '", FIELDS) + ":' or 'edit CLASS'"));
    Line first = unread.removeFirst();
    StringBuilder value = new StringBuilder(first.text().substring(key.length() + 1).strip());
    while (nextIs(" ") || nextIs("\t")) {
      value.append(' ').append(unread.removeFirst().text().strip());
    }
    if (value.isEmpty()) {
      throw error(first.number(), "'" + key + ":' is empty", "Give it a value.");
    }
    if (fields.put(key, new Line(first.number(), value.toString().strip())) != null) {
      throw error(first.number(), "'" + key + ":' occurs twice", "Remove one.");
    }
  }

  private Optional<Line> optional(String key) {
    return Optional.ofNullable(fields.get(key));
  }

  private Line required(String key) {
    return optional(key)
        .orElseThrow(
            () -> error(next().number(), "'" + key + ":' is missing", "Add it above the edits."));
  }

  private Checker checker(Line field) {
    Map<String, Checker> known = new TreeMap<>();
    for (Checker checker : Checker.values()) {
      known.put(checker.check(), checker);
    }
    if (!known.containsKey(field.text()) && Features.CHECKS.contains(field.text())) {
      throw error(
          field.number(),
          "the check '" + field.text() + "' cannot hunt a mutant alone",
          "Use one of: " + String.join(", ", known.keySet()) + ".");
    }
    return lookUp("check", field, known);
  }

  private Set<FaultFamily> families(Line field) {
    Map<String, Set<FaultFamily>> known = new TreeMap<>();
    for (FaultFamily family : FaultFamily.values()) {
      known.put(family.name().toLowerCase(Locale.ROOT).replace('_', '-'), Set.of(family));
    }
    known.put("none", Set.of());
    known.put("all", EnumSet.allOf(FaultFamily.class));
    known.put("leader-changes", FaultFamily.LEADER_CHANGES);
    Set<FaultFamily> families = EnumSet.noneOf(FaultFamily.class);
    for (String word : field.text().split("[,\\s]+", 0)) {
      families.addAll(lookUp("fault family", new Line(field.number(), word), known));
    }
    return families;
  }

  private <T> T lookUp(String kind, Line word, Map<String, T> known) {
    T found = known.get(word.text());
    if (found == null) {
      throw error(
          word.number(),
          "unknown " + kind + " '" + word.text() + "'",
          "Use one of: " + String.join(", ", known.keySet()) + ".");
    }
    return found;
  }

  private String scenario(Line field) {
    if (getClass().getResource("/scenarios/" + field.text() + Scenario.ENDING) == null) {
      throw error(
          field.number(),
          "unknown scenario '" + field.text() + "'",
          "Name a built-in scenario, without its extension. To run your own: ./apex scenario FILE"
              + " --mutant NAME");
    }
    return field.text();
  }

  private List<Edit> readEdits(String keyword) {
    List<Edit> edits = new ArrayList<>();
    while (nextIs(keyword)) {
      Line header = unread.removeFirst();
      edits.add(readEdit(header.number(), header.text().substring(keyword.length()).strip()));
    }
    return edits;
  }

  private Edit readEdit(int headerLine, String className) {
    String source =
        editedSources.computeIfAbsent(className, _ -> sources.find(className).orElse(""));
    if (source.isEmpty()) {
      throw error(
          headerLine,
          "unknown class '" + className + "'",
          "Name a top-level class of ApexKV, with its package.");
    }
    int line = next().number();
    try {
      Edit edit = new Edit(className, readBlock("-"), readBlock("+"));
      editedSources.put(className, edit.in(source));
      return edit;
    } catch (IllegalArgumentException | IllegalStateException invalid) {
      throw error(
          line,
          String.valueOf(invalid.getMessage()),
          "After '- ', quote unique text of the class with its exact whitespace; after '+ ', change"
              + " it.");
    }
  }

  private String readBlock(String sign) {
    List<String> block = new ArrayList<>();
    while (nextIs(sign + " ") || next().text().equals(sign)) {
      String text = unread.removeFirst().text();
      block.add(text.substring(Math.min(2, text.length())));
    }
    if (block.isEmpty() || nextIs(sign)) {
      throw unexpected("a line that starts with '" + sign + " '");
    }
    return String.join("\n", block);
  }

  private Line next() {
    return unread.getFirst();
  }

  private boolean nextIs(String prefix) {
    return next().text().startsWith(prefix);
  }

  private UserMistake unexpected(String expected) {
    String found =
        next().text().isEmpty()
            ? "the end of the file"
            : "'" + next().text().replace("\t", "\\t") + "'";
    return error(
        next().number(),
        "found " + found + ", expected " + expected,
        "See the format in docs/reference/mutants.md.");
  }

  private UserMistake error(int line, String problem, String remedy) {
    return new UserMistake(file + ":" + line + ": " + problem + ".", remedy);
  }
}
